package io.rankmesh.internal.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Reducer;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.MemberReply;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.MessageSplitter;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Creates the messages that carry a node's replies to the caller. */
interface ReplyParts {
  /**
   * Approximate maximum size of the replies in one message, in bytes. A message must fit into a
   * frame.
   */
  int PART_BYTES = 48 * 1024;

  /** Bytes that a run or piece needs besides its content. Limits their number in one message. */
  int RUN_BYTES = 48;

  /**
   * Returns the messages for a set of replies.
   *
   * @param replies by the caster's rank, a value or a {@link
   *     io.rankmesh.protocol.cast.MemberReply.Failure}
   */
  List<CastReply> of(SortedMap<Integer, Object> replies, CastEnvelope cast);

  /**
   * Returns the implementation that an ask requires.
   *
   * @throws IllegalArgumentException if the reducer of the ask cannot be deserialized
   */
  static ReplyParts of(CastAsk ask, ReplyCodec codec) {
    return ask.reducer()
        .<ReplyParts>map(
            reducer -> new CombinedReplies(codec, codec.codec().decode(reducer, Reducer.class)))
        .orElseGet(() -> new SingleReplies(codec));
  }

  /**
   * Serializes replies and limits their size.
   *
   * @param largest maximum size of a serialized reply, in bytes, so that it fits into a frame
   */
  record ReplyCodec(PayloadCodec codec, int largest) {
    /** Maximum length of a cause, because the message of an exception can have any length. */
    private static final int LONGEST_CAUSE = 300;

    /**
     * Serializes a reply.
     *
     * @throws IllegalArgumentException if the reply cannot be serialized or is too large
     */
    Payload encode(Object reply) {
      Payload payload = codec.encode(reply);
      if (payload.size() > largest) {
        throw new IllegalArgumentException(
            payload.size()
                + " bytes of "
                + payload.manifest()
                + ", the limit is "
                + largest);
      }
      return payload;
    }

    /** Returns the failure for a reply that cannot be used. */
    static Failure bad(CastEnvelope cast, String what) {
      String cause = cast.world() + "." + cast.actor() + ": invalid reply: " + what;
      return new Failure(
          FailureKind.INVALID_REPLY, cause.substring(0, Math.min(cause.length(), LONGEST_CAUSE)));
    }
  }

  /** Sends each member's reply. Equal replies of adjacent ranks are serialized and sent once. */
  record SingleReplies(ReplyCodec codec) implements ReplyParts {

    @Override
    public List<CastReply> of(SortedMap<Integer, Object> replies, CastEnvelope cast) {
      List<Run<MemberReply>> runs = new ArrayList<>();
      for (Run<Object> run : ValueOverlay.<Object>of(replies).runs()) { // equal neighbours merged
        runs.add(new Run<>(run.start(), run.end(), reply(run.value(), cast)));
      }
      return MessageSplitter.split(runs, PART_BYTES, run -> RUN_BYTES + size(run.value())).stream()
          .<CastReply>map(part -> new CastReply.Replies(new ValueOverlay<>(part)))
          .toList();
    }

    private MemberReply reply(Object reply, CastEnvelope cast) {
      if (reply instanceof MemberReply.Failure failure) {
        return failure;
      }
      try {
        return new MemberReply.Value(codec.encode(reply));
      } catch (IllegalArgumentException e) {
        return ReplyCodec.bad(cast, e.getMessage());
      }
    }

    private static int size(MemberReply reply) {
      if (reply instanceof MemberReply.Failure failure) {
        return failure.cause().length();
      }
      Payload payload = ((MemberReply.Value) reply).value();
      return (int) payload.size() + payload.manifest().length();
    }
  }
}
