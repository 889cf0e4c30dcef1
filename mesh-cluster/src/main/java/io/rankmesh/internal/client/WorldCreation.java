package io.rankmesh.internal.client;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.Verdict.Failed;
import io.rankmesh.internal.client.Verdict.Failing;
import io.rankmesh.internal.client.Verdict.Ignored;
import io.rankmesh.internal.client.Verdict.Outdated;
import io.rankmesh.internal.client.Verdict.Pending;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The goal of a world's creator: the world is LIVE, or all its programs have started. The state
 * decides that. Events supply the causes of a failure, because an evicted world has no state.
 */
final class WorldCreation implements Goal<Optional<WorldSnapshot>, WorldSnapshot> {
  private final WorldSpec spec;
  private final ClientSettings settings;

  private final Set<ProcId> started = new HashSet<>();
  private List<String> missing = List.of();
  private boolean wasLive;
  private boolean hasLostRank;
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
  public Verdict<WorldSnapshot> onState(Optional<WorldSnapshot> state, Instant now) {
    if (state.isEmpty()) {
      String why = wasLive ? "it was stopped as soon as it was live" : "it no longer exists";
      return new Failing<>(error(why));
    }
    WorldStatus status = state.get().status();
    if (haveProgramsStarted()
        || status instanceof WorldStatus.Live
        || status instanceof WorldStatus.Completed) {
      return new Reached<>(state.get());
    }
    List<String> before = missing;
    missing = Ranks.ALL.missing(state.get());
    if (!spec.environment().code().isEmpty() && !missing.isEmpty() && !missing.equals(before)) {
      logProgress(spec.id(), missing);
    }
    return new Pending<>(missing);
  }

  static void logProgress(WorldId world, List<String> missing) {
    CodeUpload.PROGRESS.info("world {} is not live yet:{}", world, TerminationCause.lines(missing));
  }

  @Override
  public Verdict<WorldSnapshot> onChange(WorldEvent.Change change, Instant now) {
    if (isStartOfLastProgram(change)
        || change instanceof WorldEvent.Live
        || change instanceof WorldEvent.Completed) {
      wasLive = true;
      return new Outdated<>();
    } else if (change instanceof WorldEvent.ProcLost lost && endsCreation(lost)) {
      hasLostRank = true;
    } else if (change instanceof WorldEvent.WithCauses verdict
        && hasLostRank
        && !verdict.causes().isEmpty()) {
      return onLoss(verdict.causes());
    } else if (change instanceof WorldEvent.Failed failed && !haveProgramsStarted()) {
      String causes = TerminationCause.lines(failed.causes().lines());
      return new Failed<>(error("its programs failed before it was live:" + causes));
    } else if (change instanceof WorldEvent.Stopped) {
      return new Failed<>(error("it was stopped before it was live"));
    } else if (change instanceof WorldEvent.Evicted evicted) {
      String causes = TerminationCause.lines(evicted.causes().lines());
      return new Failed<>(error("it was evicted before it was live" + causes));
    }
    return new Ignored<>();
  }

  /**
   * Counts the programs that are ready once started. Their exit does not fail the creation, however
   * early it happens: some may exit before others start, so that the world is never LIVE.
   */
  private boolean isStartOfLastProgram(WorldEvent.Change change) {
    return change instanceof WorldEvent.ProcJoined joined
        && spec.environment() instanceof Exec program
        && program.ready() instanceof Ready.Started
        && started.add(joined.proc())
        && haveProgramsStarted();
  }

  private boolean haveProgramsStarted() {
    return started.size() == spec.shape().size();
  }

  /** Without recovery, a world that has lost a rank can't become LIVE. */
  private boolean endsCreation(WorldEvent.ProcLost lost) {
    return TerminationCause.isFailure(lost.health())
        && spec.restarts(settings.restarts()).isEmpty()
        && !started.contains(lost.proc());
  }

  /** If the error of a rank refers to a peer, that peer may have failed first. */
  private Verdict<WorldSnapshot> onLoss(WorldProblems causes) {
    String error = error(causes.toString());
    return causes.first().filter(RankFailure::isAboutPeer).isPresent()
        ? new Failing<>(error)
        : new Failed<>(error);
  }

  /** The ranks may start during an outage of the control plane, so the wait outlasts it. */
  @Override
  public Verdict<WorldSnapshot> onReadFailure(
      String cause, Optional<Timeout> expired, Instant now) {
    if (expired.isPresent()) {
      hasTimedOutInSilence = true;
      return new Failed<>(error(notLive(expired.get()) + ", and " + cause));
    }
    return wasLive ? new Failed<>(error(cause)) : new Ignored<>();
  }

  /** Returns whether the control plane did not reply when the deadline had expired. */
  boolean hasTimedOutInSilence() {
    return hasTimedOutInSilence;
  }

  @Override
  public String timedOut(Timeout expired, Optional<WorldSnapshot> state) {
    String details =
        state
            .map(world -> TerminationCause.lines(world.problems().lines()))
            .map(problems -> problems + TerminationCause.lines(missing))
            .orElse(": it no longer exists");
    return error(notLive(expired) + details);
  }

  private static String notLive(Timeout expired) {
    String how = expired.isIdle() ? "not live; no progress for " : "not live after ";
    return how + expired.after().toMillis() + " ms";
  }

  private String error(String why) {
    return "world " + spec.id() + ": " + why;
  }
}
