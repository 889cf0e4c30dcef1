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
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.view.ProblemsView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Reports the failures of a program's ranks, and takes the exit code of the run from the control
 * plane's first cause. Thread-safe.
 */
final class RankFailures {
  private static final int FAILED = 1;

  /**
   * How long to wait for further failures. Ranks that fail for the same reason usually do so within
   * this time.
   */
  private static final long DELAY_MS = 1000;

  /**
   * How long a rank may take to exit after it has closed its connections, in multiples of {@link
   * #DELAY_MS}.
   */
  private static final int DELAYS_FOR_CAUSE = 3;

  private static final Restarts ANY = new Restarts(1, Duration.ofMinutes(1));

  private final WorldSpec spec;
  private final boolean failFast;
  private final Messages messages;
  private final Executor delayed;
  private final Set<ProcId> restarted = new HashSet<>();
  private final Set<ProcId> completed = new HashSet<>();
  private final Set<ProcId> joined = new HashSet<>();
  private final Set<ProcId> lost = new HashSet<>();
  private final CompletableFuture<Done> cause = new CompletableFuture<>();
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private WorldProblems causes = WorldProblems.none();
  private boolean isTerminating;

  /**
   * @param failFast whether to stop all ranks when one fails
   */
  RankFailures(WorldSpec spec, boolean failFast, Messages messages) {
    this(spec, failFast, messages, Background.after(Duration.ofMillis(DELAY_MS)));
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
    return Stream.of(joined, completed, lost).flatMap(Set::stream).distinct().count()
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
   * Determines the exit code after this command has stopped the ranks. The job has succeeded only
   * if every rank has exited with 0.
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
    if (failedRanks() > 0) {
      complete(false);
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
    switch (event) {
      case WorldEvent.ProcJoined started -> onJoined(started.proc());
      case WorldEvent.ProcLost loss when !loss.health().isStoppedOnRequest() -> onLost(loss);
      case WorldEvent.ProcCompleted done -> completed.add(done.proc());
      case WorldEvent.Live _ -> causes = WorldProblems.none();
      case WorldEvent.Completed _ -> exitCode.complete(0);
      case WorldEvent.WithCauses verdict -> onVerdict(verdict);
      default -> {}
    }
  }

  private void onVerdict(WorldEvent.WithCauses verdict) {
    if (!verdict.causes().isEmpty()
        || failedRanks() == 0) { // the end of a world may have been missed
      causes = verdict.causes();
    }
    if (verdict instanceof WorldEvent.Stopped) {
      onStopped();
    } else if (verdict instanceof WorldEvent.Failed || verdict instanceof WorldEvent.Evicted) {
      complete(restartsRanks() || verdict instanceof WorldEvent.Evicted);
    } else if (failedRanks() > 0) {
      boolean isCertain =
          causes.first().filter(first -> first.isAboutPeer() || first.isUnreachable()).isEmpty();
      if (failFast) {
        awaitCause(isCertain ? 0 : DELAYS_FOR_CAUSE);
      }
    } else if (verdict instanceof WorldEvent.Unhealthy && causes.first().isPresent()) {
      // Omit the other causes: the client already logs how long the mesh waits for a silent host.
      messages.say(causes.with(List.of()) + "; the job continues, because that may be temporary");
    }
  }

  /** Returns the number of failed ranks, without those that are only unreachable. */
  private long failedRanks() {
    return causes.omitted()
        + causes.groups().stream()
            .filter(group -> !group.first().isUnreachable())
            .flatMapToInt(group -> group.ranks().stream())
            .distinct()
            .count();
  }

  private void onStopped() {
    if (!isTerminating && !exitCode.isDone()) {
      if (failedRanks() == 0) {
        messages.say("world " + spec.id() + " was stopped by another command");
      }
      complete(false);
    }
  }

  private void onJoined(ProcId proc) {
    if (!joined.add(proc)) {
      restarted.add(proc);
    }
    completed.remove(proc); // restarting all ranks also reruns completed ones
    if (!lost.remove(proc)) {
      return;
    }
    if (spec.restartsAll()) {
      lost.clear();
      messages.say("all ranks were restarted");
    } else {
      messages.say(proc + " was restarted");
    }
  }

  private void onLost(WorldEvent.ProcLost loss) {
    if (lost.add(loss.proc()) && lost.size() == 1) {
      RankFailure failure = RankFailure.ofProc(loss.proc(), loss.health(), WallClock.now(), "", 0);
      messages.sayAfter(loss.proc(), loss.proc() + " " + failure.cause());
      if (!failFast && !restartsRanks()) {
        delayed.execute(this::reportOthers);
      }
    }
  }

  private void awaitCause(int delays) {
    if (delays == 0) {
      cause.complete(Done.getInstance());
    } else {
      delayed.execute(() -> awaitCause(delays - 1));
    }
  }

  private synchronized void reportOthers() {
    int running = spec.shape().size() - lost.size() - completed.size();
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
   * Summarizes the failures, and completes the exit code. The summary repeats the first cause,
   * because the output of other ranks may have buried it.
   *
   * @param listsAll whether to list all causes, such as the restart limit
   */
  private void complete(boolean listsAll) {
    if (exitCode.isDone()) {
      return;
    }
    long failed = failedRanks();
    int all = spec.shape().size();
    if (listsAll) {
      causes.lines().forEach(messages::say);
    } else if (failed > 1 || (failFast && failed == 1 && all > 1)) {
      messages.say(
          "%s of %s ranks %s failed\n%s"
              .formatted(
                  failed,
                  all,
                  failed == 1 ? "has" : "have",
                  TextRenderer.problems(ProblemsView.of(causes, spec.shape()))));
    }
    exitCode.complete(causes.first().flatMap(RankFailure::exitCode).orElse(FAILED));
  }
}
