package io.rankmesh.internal.link.core;

/** Formats a frame or an ack as one line. */
final class Texts {
  private Texts() {}

  static String of(Frame frame) {
    String echo = frame.echo() == Frame.NO_ECHO ? "none" : frame.echo() / 1000 + "";
    return "frame %d->%d epoch %d echo %s heard %d first %d parcels %d"
        .formatted(
            frame.from(),
            frame.to(),
            frame.epoch(),
            echo,
            frame.ackNumber(),
            frame.first(),
            frame.parcels().size());
  }

  static String of(LinkAck ack) {
    return "ack of %d epoch %d number %d accepted %d%s%s%s %s %s"
        .formatted(
            ack.from(),
            ack.epoch(),
            ack.number(),
            ack.accepted(),
            ack.resend() ? " resend" : "",
            ack.sealed() ? " sealed" : "",
            ack.echoRequested() ? " answer" : "",
            ack.rejects().stream().map(LinkAck.Reject::number).toList(),
            ack.progress().stream()
                .map(p -> p.destination() + ":" + p.begun() + (p.ended() ? "!" : ""))
                .toList());
  }
}
