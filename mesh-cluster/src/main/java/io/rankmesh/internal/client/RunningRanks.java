package io.rankmesh.internal.client;

import io.rankmesh.admin.SystemSnapshot;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The goal that ranks run, and that messages of this client reach their procs. It has no deadline,
 * and fails as soon as a rank can't return.
 */
final class RunningRanks implements Goal<SystemSnapshot, WorldSnapshot> {
  private static final Logger LOG = LoggerFactory.getLogger(RunningRanks.class);
  private static final Duration REMINDER = Duration.ofSeconds(30);

  private final WorldId world;
  private final Ranks ranks;
  private final Supplier<Placement> placement;
  private final Function<SystemSnapshot, TerminationCause> whyMissing;
  private final Supplier<TerminationCause> watchEnd;
  private Instant remindedAt;

  /**
   * @param placement where this client sends its messages
   * @param whyMissing why the world is missing from a state
   * @param watchEnd why the watch of the world has stopped
   */
  RunningRanks(
      WorldId world,
      Ranks ranks,
      Supplier<Placement> placement,
      Function<SystemSnapshot, TerminationCause> whyMissing,
      Supplier<TerminationCause> watchEnd,
      Instant now) {
    this.world = world;
    this.ranks = ranks;
    this.placement = placement;
    this.whyMissing = whyMissing;
    this.watchEnd = watchEnd;
    this.remindedAt = now;
  }

  @Override
  public WaitLimits limits() {
    return WaitLimits.NONE;
  }

  @Override
  public Verdict<WorldSnapshot> onState(SystemSnapshot state, Instant now) {
    if (state.worlds().isEmpty()) {
      return failed("it " + whyMissing.apply(state).how());
    }
    WorldSnapshot current = state.worlds().get(0);
    List<String> missing = ranks.missing(current);
    Optional<String> obstacle = obstacle(current, ranks);
    if (obstacle.isPresent()) {
      return failed(obstacle.get() + TerminationCause.lines(missing));
    }
    return missing.isEmpty() && ranks.joined(current).stream().allMatch(this::isPlaced)
        ? new Reached<>(current)
        : await(missing, now);
  }

  @Override
  public Verdict<WorldSnapshot> onChange(WorldEvent.Change change, Instant now) {
    if (change instanceof WorldEvent.Stopped) {
      return failed("it " + watchEnd.get().how());
    }
    boolean isRelevant =
        (change instanceof WorldEvent.ProcJoined joined && isAwaited(joined.proc()))
            || (change instanceof WorldEvent.ProcLost lost && isAwaited(lost.proc()));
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
        ? Optional.of("it does not restart lost ranks; create it with WorldSpec.withRespawn()")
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

  private Verdict<WorldSnapshot> failed(String why) {
    return new Failed<>("world " + world + ": " + why);
  }
}
