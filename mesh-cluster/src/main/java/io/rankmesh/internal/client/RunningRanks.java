package io.rankmesh.internal.client;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.client.Verdict.Failed;
import io.rankmesh.internal.client.Verdict.Ignored;
import io.rankmesh.internal.client.Verdict.Outdated;
import io.rankmesh.internal.client.Verdict.Pending;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The goal that ranks run, and that messages of this client reach their procs. It has no deadline,
 * and fails as soon as a rank can't return.
 */
final class RunningRanks implements Goal<Optional<WorldSnapshot>, WorldSnapshot> {
  private static final Logger LOG = LoggerFactory.getLogger(RunningRanks.class);
  private static final Duration REMINDER = Duration.ofSeconds(30);

  private final WorldId world;
  private final Ranks ranks;
  private final Supplier<Placement> placement;
  private final Supplier<TerminationCause> termination;
  private Instant remindedAt;

  /**
   * @param placement where this client sends its messages
   * @param termination why the world has terminated, as far as this client knows
   */
  RunningRanks(
      WorldId world,
      Ranks ranks,
      Supplier<Placement> placement,
      Supplier<TerminationCause> termination,
      Instant now) {
    this.world = world;
    this.ranks = ranks;
    this.placement = placement;
    this.termination = termination;
    this.remindedAt = now;
  }

  @Override
  public WaitLimits limits() {
    return WaitLimits.NONE;
  }

  @Override
  public Verdict<WorldSnapshot> onState(Optional<WorldSnapshot> state, Instant now) {
    if (state.isEmpty()) {
      return terminated();
    }
    List<String> missing = ranks.missing(state.get());
    Optional<String> obstacle = obstacle(state.get(), ranks);
    if (obstacle.isPresent()) {
      return failed(obstacle.get() + TerminationCause.lines(missing));
    }
    return missing.isEmpty() && ranks.joined(state.get()).stream().allMatch(this::isPlaced)
        ? new Reached<>(state.get())
        : await(missing, now);
  }

  @Override
  public Verdict<WorldSnapshot> onChange(WorldEvent.Change change, Instant now) {
    if (change instanceof WorldEvent.Stopped) {
      return terminated();
    }
    boolean isRelevant =
        change instanceof WorldEvent.ProcJoined joined && isAwaited(joined.proc())
            || change instanceof WorldEvent.ProcLost lost && isAwaited(lost.proc());
    return isRelevant ? new Outdated<>() : new Ignored<>();
  }

  /** Returns why a rank can't return, if that is the case. */
  static Optional<String> obstacle(WorldSnapshot now, Ranks ranks) {
    RankSet abandoned = RankSet.of(now.problems().abandoned().stream().filter(ranks::contains));
    if (!abandoned.isEmpty()) {
      return Optional.of(
          "%s[%s] has exceeded the restart limit; remove the cause, or raise the limit in the WorldSpec"
              .formatted(now.world(), abandoned));
    }
    boolean hasLost =
        ranks.joined(now).stream().map(ProcInfo::health).anyMatch(TerminationCause::isFailure);
    return hasLost && !now.restartsLostRanks()
        ? Optional.of("it does not restart lost ranks; create it with WorldSpec.respawn()")
        : Optional.empty();
  }

  private boolean isAwaited(ProcId proc) {
    return ranks.contains(proc.rank().value());
  }

  /** The snapshot may overtake the event that updates the placement. */
  private boolean isPlaced(ProcInfo proc) {
    return placement
        .get()
        .proc(proc.proc().rank().value())
        .filter(placed -> proc.incarnation().isNewerThan(placed.incarnation()))
        .isEmpty();
  }

  private Verdict<WorldSnapshot> await(List<String> missing, Instant now) {
    if (!now.isBefore(remindedAt.plus(REMINDER))) {
      remindedAt = now;
      LOG.warn("world {}: still waiting for ranks{}", world, TerminationCause.lines(missing));
    }
    return new Pending<>(missing);
  }

  private Verdict<WorldSnapshot> terminated() {
    return failed("it " + termination.get().how());
  }

  private Verdict<WorldSnapshot> failed(String why) {
    return new Failed<>("world " + world + ": " + why);
  }
}
