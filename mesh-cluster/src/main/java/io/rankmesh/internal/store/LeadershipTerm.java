package io.rankmesh.internal.store;

import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import java.util.Optional;

/**
 * The newest epoch of the control plane, and its owner.
 *
 * @param owner ID of the takeover that started the epoch; empty if two takeovers started it at the
 *     same time, and then neither owns it
 * @param executionId ID of this run of the system, which each control plane passes to its successor
 * @param ended whether the system has been stopped, so that no control plane follows
 */
public record LeadershipTerm(Epoch epoch, String owner, String executionId, boolean ended)
    implements StoredData {
  public static final Name<LeadershipTerm> NAME = new Name<>("mesh-term", LeadershipTerm.class);

  private static final String NOBODY = "";

  /**
   * Returns the term after {@code before}, or the first one.
   *
   * @param nowMs wall clock in milliseconds; keeps the epoch larger than epochs that no node
   *     remembers
   * @param newExecution ID of this run of the system, if this is its first term
   */
  static LeadershipTerm after(
      Optional<LeadershipTerm> before, long nowMs, String owner, String newExecution) {
    long known = before.map(term -> term.epoch.value()).orElse(-1L);
    return new LeadershipTerm(
        new Epoch(Math.max(known + 1, nowMs)),
        owner,
        before.map(LeadershipTerm::executionId).orElse(newExecution),
        before.map(LeadershipTerm::ended).orElse(false));
  }

  /** Returns this term, marked as belonging to a stopped system. */
  LeadershipTerm stopped() {
    return new LeadershipTerm(epoch, owner, executionId, true);
  }

  /**
   * Returns the term from which a new system starts after this one has stopped. It is newer, so
   * that a node that has missed the stop does not bring back the old system.
   */
  LeadershipTerm ofNextSystem(String newExecution) {
    return new LeadershipTerm(new Epoch(epoch.value() + 1), NOBODY, newExecution, false);
  }

  boolean isOwnedBy(String who) {
    return owner.equals(who);
  }

  @Override
  public RecordVersion version() {
    return new RecordVersion(epoch, 0);
  }

  @Override
  public LeadershipTerm merge(StoredData that) {
    LeadershipTerm other = (LeadershipTerm) that;
    int order = epoch.compareTo(other.epoch);
    if (order != 0) {
      return order > 0 ? this : other;
    }
    return new LeadershipTerm(
        epoch,
        owner.equals(other.owner) ? owner : NOBODY,
        executionId.compareTo(other.executionId) <= 0 ? executionId : other.executionId,
        ended || other.ended);
  }
}
