package io.rankmesh.internal.client;

import akka.Done;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The goal of a world's creator: the world is LIVE, or all its programs have started. */
final class WorldCreation implements Goal<CachedWorld, Done> {
  private final WorldSpec spec;
  private final ClientSettings settings;
  private List<String> logged = List.of();
  private Instant nextLog = Instant.MIN;
  private boolean hasTimedOutInSilence;

  WorldCreation(WorldSpec spec, ClientSettings settings) {
    this.spec = spec;
    this.settings = settings;
  }

  @Override
  public WaitLimits limits() {
    return WaitLimits.ofCreation(spec, settings);
  }

  @Override
  public Verdict<Done> judge(CachedWorld world, Instant now) {
    WorldStatus status = world.summary().status();
    WorldProblems causes = world.summary().causes();
    boolean isReady =
        status instanceof WorldStatus.Live
            || status instanceof WorldStatus.Completed
            || (isReadyOnceStarted() && world.haveAllStarted());
    if (world.end().isPresent()) {
      return new Verdict.Failed<>(error(describe(world.end().get(), isReady)));
    } else if (isReady) {
      return new Verdict.Reached<>(Done.getInstance());
    } else if (!causes.isEmpty() && hasLostRank(world)) {
      // If a rank's error refers to a peer, wait briefly: the peer may have failed first.
      return causes.first().filter(RankFailure::isAboutPeer).isPresent() && !status.isOver()
          ? new Verdict.Failing<>(error(causes.toString()))
          : new Verdict.Failed<>(error(causes.toString()));
    } else if (status instanceof WorldStatus.Failed) {
      return new Verdict.Failed<>(
          error("its programs failed before it was live:" + ErrorText.indented(causes.lines())));
    }
    if (!spec.environment().code().isEmpty() && !now.isBefore(nextLog)) {
      nextLog = now.plus(settings.retryInterval());
      logged = logProgress(spec.id(), logged, Ranks.ALL.missing(world.toSnapshot()));
    }
    return new Verdict.Pending<>(world);
  }

  /**
   * Returns whether the ranks are programs that count as ready once started. Creating such a world
   * succeeds when all have started, even if some have already exited.
   */
  private boolean isReadyOnceStarted() {
    return spec.environment() instanceof Exec program && program.ready() instanceof Ready.Started;
  }

  /**
   * Returns whether a rank has failed in a world that does not restart ranks, and so can't become
   * LIVE.
   */
  private boolean hasLostRank(CachedWorld world) {
    return !world.summary().restartsLostRanks()
        && world
            .notAlive()
            .filter(rank -> !isReadyOnceStarted() || !rank.hasStarted())
            .anyMatch(rank -> rank.loss().filter(RunningRanks::isFailure).isPresent());
  }

  private static String describe(TerminationCause end, boolean wasLive) {
    if (end instanceof TerminationCause.Evicted evicted) {
      return "it was evicted before it was live" + ErrorText.indented(evicted.causes().lines());
    }
    return end instanceof TerminationCause.Stopped
        ? "it was stopped " + (wasLive ? "as soon as" : "before") + " it was live"
        : "it " + end.how();
  }

  /**
   * Logs the reasons why a world is not LIVE yet, unless they equal {@code logged}. Returns {@code
   * missing}.
   */
  static List<String> logProgress(WorldId world, List<String> logged, List<String> missing) {
    if (!missing.isEmpty() && !missing.equals(logged)) {
      CodeUpload.PROGRESS.info("world {} is not live yet:{}", world, ErrorText.indented(missing));
    }
    return missing;
  }

  /**
   * Ignores a failed read of the world's state until the creation times out. The ranks may start
   * even while the control plane is unresponsive.
   */
  @Override
  public Optional<String> onReadFailure(String cause, Optional<Timeout> expired) {
    hasTimedOutInSilence = expired.isPresent();
    return expired.map(timeout -> error(notLive(timeout) + ", and " + cause));
  }

  /** Returns whether the creation timed out while the control plane was not responding. */
  boolean hasTimedOutInSilence() {
    return hasTimedOutInSilence;
  }

  @Override
  public String timedOut(Timeout expired, CachedWorld world) {
    return error(
        notLive(expired)
            + ErrorText.indented(world.summary().problems().lines())
            + ErrorText.indented(Ranks.ALL.missing(world.toSnapshot())));
  }

  private static String notLive(Timeout expired) {
    String how = expired.isIdle() ? "not live; no progress for " : "not live after ";
    return how + expired.after().toMillis() + " ms";
  }

  private String error(String why) {
    return "world " + spec.id() + ": " + why;
  }
}
