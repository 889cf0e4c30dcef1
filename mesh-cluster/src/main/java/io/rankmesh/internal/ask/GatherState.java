package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNullElse;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.SessionHeader;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which receivers have replied and which have failed. The first result for each receiver
 * wins.
 */
final class GatherState<R> {
  private final Receivers receivers;
  private final ReplySink<R, ?> sink;
  private final BitSet awaited = new BitSet();
  private @Nullable String @Nullable [] members; // by position; only a session learns them

  GatherState(Receivers receivers, ReplySink<R, ?> sink) {
    this.receivers = receivers;
    this.sink = sink;
  }

  /** Records that the receiver at this position gets the request. */
  void await(int position) {
    awaited.set(position);
  }

  boolean isComplete() {
    return awaited.isEmpty();
  }

  boolean isToAgents() {
    return receivers.member(0).name().equals(ProcMessage.AGENT_NAME);
  }

  /** Returns whether a receiver at this position was asked, and has neither replied nor failed. */
  boolean awaits(int position) {
    return position >= 0 && awaited.get(position);
  }

  boolean awaitsRank(int rank) {
    return awaits(receivers.position(rank));
  }

  /** Returns the lowest position that is {@linkplain #awaits awaited}; negative if none is. */
  int firstOutstanding() {
    return awaited.nextSetBit(0);
  }

  /** Returns the positions of the receivers that are {@linkplain #awaits awaited}. */
  int[] outstanding() {
    return awaited.stream().toArray();
  }

  /** Records the reply of a rank in the world, which is awaited. */
  void onValue(int rank, R value, Labels labels) {
    int position = receivers.position(rank);
    if (!labels.isEmpty()) {
      members = members == null ? new String[receivers.size()] : members;
      members[position] = SessionHeader.memberOf(labels);
    }
    settle(position, new Reply.Value<>(value));
  }

  /** See {@link Fanout.Outlet#members}. */
  String member(int position) {
    return members == null ? "" : requireNonNullElse(members[position], "");
  }

  /** Fails a receiver, because its proc has ended. */
  void onLost(int position, ProcHealth end) {
    ActorId member = receivers.member(position);
    String effect = isToAgents() ? "" : "\n  so " + name(position) + " cannot reply";
    fail(position, end.loss(member.owner()), "proc " + member.owner() + " " + end + effect);
  }

  /** Fails all outstanding receivers, because the world has terminated. */
  void failOutstanding(TerminationCause cause) {
    for (int position : outstanding()) {
      onTerminated(position, cause);
    }
  }

  void onTerminated(int position, TerminationCause termination) {
    FailureCause cause = new FailureCause.WorldTerminated(termination.how());
    fail(position, cause, name(position) + ": " + cause);
  }

  /**
   * Records a failure for a receiver whose request was still waiting to be sent when it timed out.
   */
  void onUnsent(int position) {
    String why = receivers.directory().whyUnavailable(receivers.member(position));
    fail(AskFailure.undeliverable(receivers.ranks()[position], new MemberUnavailable(why)));
  }

  /**
   * Fails a receiver that has not replied in time. The text starts with what is known of its proc.
   */
  void onTimeout(int position, String why, CachedWorld world) {
    CachedRank rank = world.rank(receivers.ranks()[position]);
    String rootCause =
        rank.loss()
            .or(() ->
                rank.proc().map(ProcInfo::health).filter(ProcHealth.Unreachable.class::isInstance))
            .map(health -> "proc " + rank.id() + " " + health + "\n  so ")
            .orElse("");
    fail(position, new FailureCause.NoReply(why), rootCause + name(position) + ": " + why);
  }

  /** Returns the name of a receiver. An agent is named after its proc. */
  private String name(int position) {
    return isToAgents()
        ? receivers.member(position).owner().toString()
        : receivers.nameOf(position);
  }

  void fail(AskFailure failure) {
    int position = receivers.position(failure.rank());
    fail(position, failure.cause(), receivers.nameOf(position) + ": " + failure.message());
  }

  private void fail(int position, FailureCause cause, String message) {
    if (awaits(position)) {
      settle(position, new Reply.Failure<>(receivers.ranks()[position], cause, message));
    }
  }

  private void settle(int position, Reply<R> result) {
    awaited.clear(position);
    sink.onReply(position, result);
  }
}
