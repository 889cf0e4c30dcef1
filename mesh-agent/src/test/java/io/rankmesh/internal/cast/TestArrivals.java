package io.rankmesh.internal.cast;

import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.InboundPort.Directory;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Parcel;
import io.rankmesh.internal.link.core.Parcel.Head;
import io.rankmesh.internal.link.core.Parcel.PayloadType;
import io.rankmesh.internal.link.core.ReassemblyMemory;
import io.rankmesh.internal.link.core.Receiver;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Delivers casts to this node as a link from another node does. */
final class TestArrivals {
  private static final long SENDER = 1;
  private static final long SELF = 2;
  private static final LinkSettings LIMITS =
      new LinkSettings(
          Long.MAX_VALUE / 4,
          Duration.ofHours(1).toNanos(),
          10,
          10,
          1000,
          1000,
          1000,
          1000,
          1000,
          10,
          1,
          1);

  private final Receiver receiver;
  private long epoch;
  private long first;
  private long echo = Frame.NO_ECHO;
  private long heard = Long.MIN_VALUE;

  TestArrivals(Links links) {
    this.receiver =
        new Receiver(
            new Receiver.Node(
                SELF, LIMITS, new Ports(links), new ReassemblyMemory(0), Runnable::run),
            () -> {},
            System.nanoTime());
    reopen();
  }

  /** Starts a new epoch with a valid lease. Earlier casts no longer begin in the previous one. */
  void reopen() {
    epoch++;
    first = 1;
    receiver.onFrame(frame(List.of()), System.nanoTime());
    LinkAck ack = receiver.poll(System.nanoTime());
    echo = ack.time();
    heard = ack.number();
    receiver.onFrame(frame(List.of()), System.nanoTime());
  }

  /** Delivers a cast, which may be a repetition. */
  void take(Payload cast) {
    receiver.onFrame(frame(List.of(parcel(cast))), System.nanoTime());
    first++;
  }

  /** Reports that the next cast waits for credit. */
  void block() {
    receiver.onFrame(frame(List.of(new Parcel.Blocked(0))), System.nanoTime());
    first++;
  }

  /** Returns the number of casts reported as begun in this epoch. */
  long begun() {
    LinkAck ack = receiver.poll(System.nanoTime());
    return ack == null || ack.progress().isEmpty() ? 0 : ack.progress().get(0).begun();
  }

  private Frame frame(List<Parcel> parcels) {
    return new Frame(SENDER, SELF, epoch, echo, heard, first, 1, false, parcels);
  }

  private Parcel parcel(Payload cast) {
    Target mesh = Casts.target(new WorldId("train"), "a", "train.a");
    PayloadType type = new PayloadType(cast.serializerId(), cast.manifest());
    Optional<Target> target = first == 1 ? Optional.of(mesh) : Optional.empty();
    Head head = new Head(0, target, 0, Optional.of(type), Labels.none(), false);
    return new Parcel.Whole(head, cast.bytes(), cast.attachments());
  }

  private record Ports(Links links) implements Directory {
    @Override
    public InboundPort find(Target target) {
      return links.local(target.port().owner().owner()).find(target.port()).orElseThrow();
    }
  }
}
