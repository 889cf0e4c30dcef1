package io.rankmesh.internal.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.topology.ValueOverlay;
import java.util.SortedMap;
import java.util.TreeMap;

/** The members that one cast cannot be delivered to, in rank order. */
final class CastFailures {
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

  /** Returns the reason for each rank of the world. */
  ValueOverlay<UndeliverableReason> reasons() {
    return ValueOverlay.of(reasons);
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
