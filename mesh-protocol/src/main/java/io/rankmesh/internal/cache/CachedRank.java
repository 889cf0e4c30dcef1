package io.rankmesh.internal.cache;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a subscriber knows of one rank. Immutable.
 *
 * <p>A proc that has stopped with its world counts as running until the world has terminated,
 * because deltas don't report such stops.
 *
 * @param proc the newest incarnation that has joined. It stays while the rank is pending, because a
 *     control plane that has just taken over does not know it.
 * @param pending the state of the rank while it has not joined; empty if {@code proc} is its
 *     current incarnation
 * @param lastEnd the newest incarnation that has ended, with or without having joined
 * @param failures the failed actors of {@code proc}, oldest first
 */
public record CachedRank(
    ProcId id,
    Optional<ProcInfo> proc,
    Optional<PendingRanks> pending,
    Optional<End> lastEnd,
    List<FailedActor> failures) {

  /**
   * The most actor failures kept per rank, which limits the memory for a proc whose actors keep
   * failing.
   */
  public static final int MAX_FAILURES = 1_000;

  /** How an incarnation has ended. */
  public record End(long incarnation, ProcHealth health) {}

  static CachedRank unknown(ProcId id) {
    return new CachedRank(id, Optional.empty(), Optional.empty(), Optional.empty(), List.of());
  }

  /** Returns the incarnation that has joined and not ended. It may be unreachable. */
  public Optional<ProcInfo> live() {
    return proc.filter(known -> endOf(known.incarnation().number()).isEmpty());
  }

  /** Returns how the rank has ended, unless a newer incarnation has joined since. */
  public Optional<ProcHealth> loss() {
    return lastEnd.filter(end -> live().isEmpty()).map(End::health);
  }

  /**
   * Returns whether a process of the rank has run. An exit is enough, because the subscriber may
   * miss the join during a takeover.
   */
  public boolean hasStarted() {
    return proc.isPresent()
        || loss().filter(end -> end.hasExited() || end instanceof ProcHealth.Completed).isPresent();
  }

  /** Returns whether the rank is alive, or its program has completed. */
  public boolean isHealthy() {
    return pending
        .map(PendingRanks::end)
        .orElseGet(() -> proc.map(ProcInfo::health))
        .filter(now -> now instanceof ProcHealth.Alive || now instanceof ProcHealth.Completed)
        .isPresent();
  }

  /** Returns how the incarnation with this number has ended; empty if it may still run. */
  public Optional<ProcHealth> endOf(long incarnation) {
    long ended = lastEnd.map(End::incarnation).orElse(-1L);
    if (ended == incarnation) {
      return lastEnd.map(End::health);
    }
    if (ended < incarnation
        && proc.filter(known -> known.incarnation().number() > incarnation).isEmpty()) {
      return Optional.empty();
    }
    long lost =
        pending
            .map(PendingRanks::lostIncarnation)
            .orElseGet(() -> proc.orElseThrow().lostIncarnation());
    return Optional.of(
        lost < incarnation ? new ProcHealth.Restarting() : new ProcHealth.Superseded());
  }

  /**
   * Returns this rank, updated with the joined proc that the control plane reports.
   *
   * @param missed the failures that may explain a loss that this subscriber has missed
   */
  CachedRank with(ProcInfo now, WorldProblems missed) {
    if (now.health() instanceof ProcHealth.Stopped) {
      return with(now.with(new ProcHealth.Alive()), missed);
    }
    long incarnation = now.incarnation().number();
    boolean isNewEnd = now.health().hasEnded() && endOf(incarnation).isEmpty();
    Optional<End> end =
        isNewEnd
            ? Optional.of(new End(incarnation, now.health()))
            : live()
                .map(known -> known.incarnation().number())
                .filter(old -> old < incarnation && old <= now.lostIncarnation())
                .map(old -> new End(old, lossIn(missed)))
                .or(() -> lastEnd);
    boolean isSame =
        proc.filter(known -> known.incarnation().equals(now.incarnation())).isPresent();
    List<FailedActor> all = new ArrayList<>(isSame ? failures : List.of());
    now.failedActors().stream().filter(one -> !isSame || !has(one)).forEach(all::add);
    List<FailedActor> latest = all.subList(Math.max(0, all.size() - MAX_FAILURES), all.size());
    return new CachedRank(id, Optional.of(now), Optional.empty(), end, List.copyOf(latest));
  }

  /**
   * Returns whether an actor's failure is already known. Compares only actors and times, because a
   * snapshot truncates the causes.
   */
  boolean has(FailedActor failure) {
    return failures.stream()
        .anyMatch(
            known -> known.at().equals(failure.at()) && known.actor().equals(failure.actor()));
  }

  /**
   * Returns this rank, updated with the control plane's report that it has not joined.
   *
   * @param missed the failures that may explain a loss that this subscriber has missed
   */
  CachedRank with(PendingRanks now, WorldProblems missed) {
    if (now.end().filter(ProcHealth.Stopped.class::isInstance).isPresent()) {
      long lost = now.lostIncarnation();
      return with(new PendingRanks(id, 1, now.activity(), Optional.empty(), lost, 0), missed);
    }
    long incarnation = Math.max(now.endedIncarnation(), now.lostIncarnation());
    long since = live().map(known -> known.incarnation().number()).orElse(incarnation);
    Optional<End> end = lastEnd;
    if (incarnation >= since && incarnation > lastEnd.map(End::incarnation).orElse(0L)) {
      ProcHealth how = now.lostIncarnation() < since ? new ProcHealth.Restarting() : lossIn(missed);
      end = Optional.of(new End(incarnation, now.end().orElse(how)));
    }
    return new CachedRank(id, proc, Optional.of(now.at(id.rank().value(), 1)), end, failures);
  }

  /**
   * Returns how this rank was lost, according to its world's problems. Returns {@code Superseded}
   * if they list no loss or several, because they don't say which was the latest.
   */
  private ProcHealth lossIn(WorldProblems problems) {
    List<ProcHealth> ends =
        problems.groups().stream()
            .filter(group -> group.ranks().contains(id.rank().value()))
            .map(group -> group.first().health())
            .filter(ProcHealth::hasEnded)
            .toList();
    return ends.size() == 1 ? ends.get(0) : new ProcHealth.Superseded();
  }
}
