package io.rankmesh.internal.link;

import akka.actor.DeadLetterSuppression;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.LinkAck.Progress;
import io.rankmesh.internal.link.core.LinkAck.Reject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A message between the two ends of a link, serialized by {@link LinkSerializer}. */
sealed interface LinkMessage extends DeadLetterSuppression {
  /**
   * A frame for the receiver.
   *
   * @param ackTo reference of the actor that receives the acks; empty if the receiver knows it
   */
  record FrameMessage(Frame frame, String ackTo) implements LinkMessage, LinkEndpoint.Command {}

  /**
   * An ack for the sender, or a part of one. An ack with many entries is split, because it may
   * exceed an Artery frame and no entry may be left out.
   *
   * @param part index of this part, from 0
   */
  record AckMessage(LinkAck ack, int part, boolean isLast)
      implements LinkMessage, Link.LinkSender.Command {
    /** Maximum number of entries in a part, so that the part fits into Artery's smallest frame. */
    private static final int ENTRIES = 512;

    /** The weight of an entry that has a failure reason, in plain entries. */
    private static final int WITH_REASON = 8;

    /** Returns the parts of an ack. */
    static List<AckMessage> of(LinkAck ack) {
      List<AckMessage> parts = new ArrayList<>(1);
      List<Reject> rejects = ack.rejects();
      List<Progress> progress = ack.progress();
      do {
        int rejected = Math.min(rejects.size(), ENTRIES / WITH_REASON);
        int reported = 0;
        for (int used = rejected * WITH_REASON; used < ENTRIES && reported < progress.size(); ) {
          used += progress.get(reported++).reason().isPresent() ? WITH_REASON : 1;
        }
        LinkAck part = ack.with(rejects.subList(0, rejected), progress.subList(0, reported));
        rejects = rejects.subList(rejected, rejects.size());
        progress = progress.subList(reported, progress.size());
        parts.add(new AckMessage(part, parts.size(), rejects.isEmpty() && progress.isEmpty()));
      } while (!rejects.isEmpty() || !progress.isEmpty());
      return parts;
    }

    /** Reassembles acks from their parts. Drops an ack if one of its parts is missing. */
    static final class Joiner {
      private @Nullable LinkAck joined;
      private int parts;

      /** Adds a part. Returns the whole ack if the part completes it. */
      Optional<LinkAck> add(AckMessage next) {
        if (next.part == 0) {
          joined = next.ack.with(new ArrayList<>(), new ArrayList<>());
          parts = 0;
        }
        if (joined == null || next.part != parts || next.ack.number() != joined.number()) {
          return Optional.empty();
        }
        parts++;
        joined.rejects().addAll(next.ack.rejects());
        joined.progress().addAll(next.ack.progress());
        return next.isLast ? Optional.of(joined) : Optional.empty();
      }
    }
  }
}
