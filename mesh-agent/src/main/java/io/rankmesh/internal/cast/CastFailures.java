package io.rankmesh.internal.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastReturned;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.wire.MessageSplitter;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The members that one cast cannot be delivered to, in rank order. */
final class CastFailures {
  /** Maximum number of reasons that fit into one message. */
  private static final int PART = 200;

  private final CastEnvelope cast;
  private final SortedMap<Integer, UndeliverableReason> reasons = new TreeMap<>(); // by rank

  CastFailures(CastEnvelope cast) {
    this.cast = cast;
  }

  /** Returns the failures of a cast that did not reach a node. */
  static CastFailures ofAll(CastEnvelope cast, UndeliverableReason why) {
    CastFailures failures = new CastFailures(cast);
    cast.members().ranks().forEach(rank -> failures.add(rank, why));
    return failures;
  }

  void add(int rank, UndeliverableReason why) {
    reasons.put(rank, why);
  }

  int count() {
    return reasons.size();
  }

  /**
   * Returns the notifications for the caster. Members that share a message also share
   * notifications; otherwise each member has its own.
   */
  List<CastReturned> returned() {
    List<CastReturned> parts = new ArrayList<>();
    if (cast.messages().size() > 1) {
      reasons.forEach((rank, why) -> parts.add(returned(ValueOverlay.of(rank, why))));
    } else {
      MessageSplitter.split(ValueOverlay.<UndeliverableReason>of(reasons).runs(), PART, run -> 1)
          .forEach(runs -> parts.add(returned(new ValueOverlay<>(runs))));
    }
    return parts;
  }

  private CastReturned returned(ValueOverlay<UndeliverableReason> some) {
    int first = some.runs().get(0).start();
    return new CastReturned(
        cast.id(), cast.sender(), cast.world(), cast.actor(), some, cast.messageTo(first));
  }

  /** Returns the replies to an ask that these members cannot receive, by the caster's rank. */
  SortedMap<Integer, Object> replies() {
    SortedMap<Integer, Object> replies = new TreeMap<>();
    reasons.forEach((rank, why) -> replies.put(cast.position(rank), failure(cast, rank, why)));
    return replies;
  }

  /** Returns the failure for a member that cannot receive the ask. */
  static Failure failure(CastEnvelope cast, int rank, UndeliverableReason why) {
    String cause = cast.member(rank) + ": the request could not be delivered: " + why;
    return new Failure(FailureKind.UNDELIVERABLE, cause);
  }
}
