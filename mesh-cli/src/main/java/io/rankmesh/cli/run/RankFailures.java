package io.rankmesh.cli.run;

import akka.Done;
import io.rankmesh.Restarts;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.view.ProblemsView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.protocol.time.WallClock;
import io.rankmesh.rootcause.RootCauses;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reports which ranks of a program fail, in order, and determines the exit code of the run.
 * Thread-safe.
 */
final class RankFailures {
  private static final int FAILED = 1;

  /** Ranks that fail for the same reason usually do so within this time. */
  private static final long GRACE_MS = 1000;

  /** How long a rank may take to exit after it has closed its connections, in grace periods. */
  private static final int GRACES_FOR_CAUSE = 3;

  private static final Restarts ANY = new Restarts(1, Duration.ofMinutes(1));

  private final WorldSpec spec;
  private final boolean failFast;
  private final Messages messages;
  private final Executor delayed;
  private final Set<ProcId> restarted = new HashSet<>();
  private final Set<ProcId> completed = new HashSet<>();
  private final Map<ProcId, WorldEvent.ProcJoined> joined = new HashMap<>();
  private final Map<ProcId, RankFailure> failures = new LinkedHashMap<>();
  private final CompletableFuture<Done> cause = new CompletableFuture<>();
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private boolean isTerminating;

  /**
   * @param failFast whether to stop all ranks when one fails
   */
  RankFailures(WorldSpec spec, boolean failFast, Messages messages) {
    this(
        spec,
        failFast,
        messages,
        CompletableFuture.delayedExecutor(GRACE_MS, TimeUnit.MILLISECONDS));
  }

  /**
   * @param delayed runs a task after other ranks have had time to fail as well
   */
  RankFailures(WorldSpec spec, boolean failFast, Messages messages, Executor delayed) {
    this.spec = spec;
    this.failFast = failFast;
    this.messages = messages;
    this.delayed = delayed;
  }

  /**
   * Completes when all ranks have exited: with 0, or with the exit code of the rank that probably
   * caused the failures of the others. Fails if the control plane is lost.
   */
  CompletableFuture<Integer> exitCode() {
    return exitCode;
  }

  /**
   * Completes when a rank has failed. If its error is about a peer, that peer first gets a few
   * seconds to exit with its own code.
   */
  CompletableFuture<Done> whenFailed() {
    return cause;
  }

  synchronized boolean haveAllStarted() {
    return Stream.of(joined.keySet(), completed, failures.keySet())
            .flatMap(Set::stream)
            .distinct()
            .count()
        == spec.shape().size();
  }

  synchronized boolean wasRestarted(ProcId proc) {
    return restarted.contains(proc);
  }

  /** Records that this command stops the ranks. */
  synchronized void onTerminating() {
    isTerminating = true;
  }

  /**
   * Handles the outcome of that stop. The job has succeeded only if every rank has exited with 0.
   */
  synchronized void onTerminated(List<ProcTermination> ranks) {
    OptionalInt code = OptionalInt.empty();
    for (ProcTermination rank : ranks) {
      Outcome outcome = rank.outcome();
      ProcExit exit = new ProcExit(outcome, List.of());
      boolean hasRun = !(outcome instanceof Outcome.NotStarted);
      if (exit.isClean()) {
        completed.add(rank.proc());
      } else if (code.isEmpty() && hasRun && !StopRequest.explains(outcome)) {
        messages.sayAfter(rank.proc(), rank.proc() + " " + outcome);
        code = OptionalInt.of(exit.code());
      }
    }
    reportKilled(ranks);
    if (!failures.isEmpty()) {
      complete(List.of());
    }
    boolean hasSucceeded = completed.size() == spec.shape().size();
    exitCode.complete(code.orElse(hasSucceeded ? 0 : StopRequest.TERMINATION.exitCode()));
  }

  private void reportKilled(List<ProcTermination> ranks) {
    RankSet killed =
        RankSet.of(
            ranks.stream()
                .filter(rank -> rank.step() == ProcTermination.Step.KILLED)
                .mapToInt(rank -> rank.proc().rank().value()));
    if (!killed.isEmpty()) {
      messages.say(
          "%s[%s] had not exited after SIGTERM, and got SIGKILL; see --grace"
              .formatted(spec.id(), killed));
    }
  }

  synchronized void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.ProcJoined started) {
      if (joined.put(started.proc(), started) != null) {
        restarted.add(started.proc());
      }
      completed.remove(started.proc()); // a joint restart includes completed ranks
      onJoined(started.proc());
    } else if (event instanceof WorldEvent.ProcLost lost && !lost.health().isStoppedOnRequest()) {
      onLost(lost);
    } else if (event instanceof WorldEvent.ProcCompleted done) {
      completed.add(done.proc());
    } else if (event instanceof WorldEvent.Completed) {
      exitCode.complete(0);
    } else if (event instanceof WorldEvent.Stopped) {
      onStopped();
    } else if (event instanceof WorldEvent.Failed failed) {
      complete(restartsRanks() ? failed.causes().lines() : List.of());
    } else if (event instanceof WorldEvent.Evicted evicted) {
      complete(evicted.causes().lines());
    }
  }

  private void onStopped() {
    if (!isTerminating) {
      String stopped = "world " + spec.id() + " was stopped by another command";
      complete(failures.isEmpty() ? List.of(stopped) : List.of());
    }
  }

  private void onJoined(ProcId proc) {
    if (failures.remove(proc) == null) {
      return;
    }
    if (spec.restartsAll()) {
      failures.clear();
      messages.say("all ranks were restarted");
    } else {
      messages.say(proc + " was restarted");
    }
  }

  private void onLost(WorldEvent.ProcLost lost) {
    Optional<WorldEvent.ProcJoined> start = Optional.ofNullable(joined.get(lost.proc()));
    RankFailure failure =
        RankFailure.ofProc(
            lost.proc(),
            lost.health(),
            WallClock.now(),
            start.map(WorldEvent.ProcJoined::node).orElse(""),
            start.map(WorldEvent.ProcJoined::pid).orElse(0L));
    failures.put(lost.proc(), failure);
    if (failures.size() == 1) {
      messages.sayAfter(lost.proc(), lost.proc() + " " + failure.cause());
      if (failFast) {
        awaitCause(GRACES_FOR_CAUSE);
      } else if (!restartsRanks()) {
        delayed.execute(this::reportOthers);
      }
    }
    if (!failure.isAboutPeer()) {
      cause.complete(Done.getInstance());
    }
  }

  private void awaitCause(int graces) {
    if (graces == 0) {
      cause.complete(Done.getInstance());
    } else {
      delayed.execute(() -> awaitCause(graces - 1));
    }
  }

  private synchronized void reportOthers() {
    int running = spec.shape().size() - failures.size() - completed.size();
    if (running > 0 && !exitCode.isDone()) {
      String others =
          running == 1
              ? "1 other rank is still running"
              : running + " other ranks are still running";
      messages.say(others + " (--fail-fast would stop all ranks)");
    }
  }

  private boolean restartsRanks() {
    return spec.restarts(ANY).isPresent();
  }

  /**
   * Repeats the root cause, because the output of other ranks may have buried it.
   *
   * @param causes the causes according to the control plane, which tracks restarts; may be empty
   */
  private void complete(List<String> causes) {
    if (exitCode.isDone()) {
      return;
    }
    causes.forEach(messages::say);
    WorldProblems problems = RootCauses.of(failures.values());
    int all = spec.shape().size();
    if (causes.isEmpty() && (failures.size() > 1 || failFast && !failures.isEmpty() && all > 1)) {
      messages.say(
          "%s of %s ranks %s failed\n%s"
              .formatted(
                  failures.size(),
                  all,
                  failures.size() == 1 ? "has" : "have",
                  TextRenderer.problems(ProblemsView.of(problems, spec.shape()))));
    }
    exitCode.complete(problems.first().flatMap(RankFailure::exitCode).orElse(FAILED));
  }
}
