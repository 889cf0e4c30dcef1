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
   * An ack for the sender. One with many rejects or much progress is sent in parts, because it must
   * be complete, and may exceed a frame of Artery.
   *
   * @param part counts the parts of the ack, from 0
   */
  record AckMessage(LinkAck ack, int part, boolean isLast)
      implements LinkMessage, Link.LinkSender.Command {
    /** The number of entries in a part, which then fits into the smallest frame of Artery. */
    private static final int ENTRIES = 512;

    /** An entry with a reason counts as this many. */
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

    /** Joins the parts of acks. An ack that has lost a part is lost. */
    static final class Joiner {
      private @Nullable LinkAck joined;
      private int parts;

      /** Returns the ack that this part completes. */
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
