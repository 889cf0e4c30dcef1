package io.rankmesh.internal.client;

import akka.Done;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Goal} of waiting until some ranks are running. It has no deadline, and fails as soon
 * as one of them has failed and will not be restarted. If the world is stopping, it waits for the
 * termination to learn the cause.
 */
public final class RunningRanks implements Goal<CachedWorld, Done> {
  private static final Logger LOG = LoggerFactory.getLogger(RunningRanks.class);
  private static final Duration LONG_WAIT = Duration.ofSeconds(30);

  private final Ranks ranks;
  private final Instant since;
  private boolean hasWarned;

  RunningRanks(Ranks ranks, Instant now) {
    this.ranks = ranks;
    this.since = now;
  }

  @Override
  public Verdict<Done> judge(CachedWorld world, Instant now) {
    String subject = "world " + world.id() + ": ";
    if (world.end().isPresent()) {
      return new Verdict.Failed<>(subject + "it " + world.end().get().how());
    }
    if (!world.summary().isStopping() && awaited(world).findAny().isEmpty()) {
      if (hasWarned) {
        LOG.warn("{}the awaited ranks are running", subject);
      }
      return new Verdict.Reached<>(Done.getInstance());
    }
    Optional<String> obstacle =
        obstacle(world.summary(), ranks, awaited(world).flatMap(rank -> rank.loss().stream()));
    if (obstacle.isPresent()) {
      return new Verdict.Failed<>(subject + obstacle.get() + missing(world));
    }
    if (!hasWarned && !now.isBefore(since.plus(LONG_WAIT))) {
      hasWarned = true;
      LOG.warn("{}still waiting for ranks{}", subject, missing(world));
    }
    return new Verdict.Pending<>(world);
  }

  private Stream<CachedRank> awaited(CachedWorld world) {
    return world
        .notAlive()
        .filter(rank -> !rank.isHealthy() && ranks.contains(rank.id().rank().value()));
  }

  private String missing(CachedWorld world) {
    return ErrorText.indented(ranks.missing(world.toSnapshot()));
  }

  /**
   * Returns why waiting for these ranks is futile, if it is: one has exceeded the restart limit, or
   * has failed in a world that does not restart ranks.
   *
   * @param healths the health of each rank that is not running
   */
  public static Optional<String> obstacle(
      WorldSnapshot world, Ranks ranks, Stream<ProcHealth> healths) {
    RankSet abandoned = RankSet.of(world.problems().abandoned().stream().filter(ranks::contains));
    if (!abandoned.isEmpty()) {
      return Optional.of(
          "%s[%s] has exceeded the restart limit; remove the cause, or raise the limit in the WorldSpec"
              .formatted(world.world(), abandoned));
    }
    return !world.restartsLostRanks() && healths.anyMatch(RunningRanks::isFailure)
        ? Optional.of("it does not restart lost ranks; create it with WorldSpec.withRespawn()")
        : Optional.empty();
  }

  /** Returns whether a proc has ended, but neither completed nor stopped on request. */
  static boolean isFailure(ProcHealth health) {
    return health.hasEnded()
        && !health.isStoppedOnRequest()
        && !(health instanceof ProcHealth.Completed);
  }
}
