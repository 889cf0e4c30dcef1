package io.rankmesh.internal.link.core;

/** Formats a frame or an ack as one line. */
final class Texts {
  private Texts() {}

  static String of(Frame frame) {
    String echo = frame.echo() == Frame.NO_ECHO ? "none" : frame.echo() / 1000 + "";
    return "frame %d->%d epoch %d echo %s heard %d number %d round %d chunks %d"
        .formatted(
            frame.from(),
            frame.to(),
            frame.epoch(),
            echo,
            frame.ackNumber(),
            frame.number(),
            frame.round(),
            frame.chunks().size());
  }

  static String of(LinkAck ack) {
    return "ack of %d epoch %d number %d accepted %d lost in %d %s grants %s %s %s"
        .formatted(
            ack.from(),
            ack.epoch(),
            ack.number(),
            ack.accepted(),
            ack.lostIn(),
            ack.echoState(),
            ack.grants(),
            ack.rejects().stream().map(LinkAck.Reject::number).toList(),
            ack.progress().stream()
                .map(p -> p.destination() + ":" + p.begun() + "+" + p.dropped())
                .toList());
  }
}
