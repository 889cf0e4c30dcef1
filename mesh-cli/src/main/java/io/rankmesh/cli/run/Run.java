package io.rankmesh.cli.run;

import static java.util.Objects.requireNonNull;

import akka.Done;
import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.OutputSubscription;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.Signal;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.options.HttpOptions;
import io.rankmesh.cli.output.OutputPrinter;
import io.rankmesh.cli.output.StandardStream;
import io.rankmesh.http.MeshHttp;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.os.Signals;
import io.rankmesh.internal.settings.Durations;
import io.rankmesh.internal.time.RunningTime;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;

/**
 * One run of a job: prints its output, forwards signals to it, stops it, and determines the exit
 * code. Uses only the client API, so a job behaves the same on its own mesh and on a shared one.
 *
 * <p>Signals, timers and replies become tasks, which the thread of {@link #execute} runs in order.
 */
final class Run {
  /** The exit code of a process that SIGPIPE has killed. */
  private static final int BROKEN_PIPE = 141;

  /** How long a run that must exit waits for the exits and the output of killed ranks. */
  private static final Duration AFTER_KILL = Duration.ofSeconds(5);

  /**
   * Two SIGINTs within this time count as one, because the {@code timeout} command signals both a
   * process and its group.
   */
  private static final Duration DUPLICATE_SIGNAL = Duration.ofMillis(100);

  /**
   * How long a job that has reached its time limit waits for its stack traces before it is stopped.
   * Collecting them is slow if the heap is nearly full.
   */
  private static final Duration STACKS_TIMEOUT = Duration.ofSeconds(15);

  /** How long Ctrl-Z waits for the hosts. */
  private static final Duration SUSPEND_TIMEOUT = Duration.ofSeconds(2);

  /** How long a run that ends early waits for stderr to accept its last messages. */
  private static final Duration LAST_MESSAGES = Duration.ofSeconds(1);

  private final UserProgram job;
  private final JobWorlds worlds;
  private final OutputPrinter printer;
  private final Messages messages;
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final Set<String> saidReasons = new HashSet<>();
  private volatile @Nullable Mesh mesh;

  /** Completes when the mesh was shut down, and fails when its control plane is gone. */
  private CompletableFuture<Done> meshEnd = new CompletableFuture<>();

  private Optional<StopRequest> stopRequest = Optional.empty();
  private Optional<Long> interruptedAtNanos = Optional.empty();
  private Optional<Integer> jobExitCode = Optional.empty();
  private boolean isSignaled;
  private volatile boolean isSuspensionRequested;
  private Optional<CompletableFuture<Done>> suspension = Optional.empty();
  private boolean mayHaveProcesses = true;
  private boolean isOutputMissing;
  private boolean isOver;

  Run(UserProgram job, JobWorlds worlds, OutputPrinter printer) {
    this.job = job;
    this.worlds = worlds;
    this.printer = printer;
    this.messages = Messages.of(printer);
  }

  /** Runs the job, closes the mesh, and returns the exit code of the command. */
  int execute(Supplier<RunMesh> meshes, Optional<Duration> timeLimit)
      throws IOException, InterruptedException {
    List<Runnable> restoreSignals = handleSignals();
    try (job) {
      CompletableFuture<Optional<Integer>> launch = job.launch();
      timeLimit.ifPresent(limit -> job.whenBegun().thenRun(() -> after(limit, this::onTimeLimit)));
      launch.thenRunAsync(() -> {}, tasks::add); // wakes the loop
      while (!launch.isDone()) {
        tasks.take().run();
      }
      jobExitCode = launch.join();
      if (jobExitCode.isEmpty()) {
        runOn(meshes.get());
      }
    } finally {
      printLastMessages();
      restoreSignals.forEach(Runnable::run);
    }
    int code = exitCode();
    if (interruptedAtNanos.isPresent() && code == StopRequest.INTERRUPT.exitCode()) {
      Signals.dieOf("INT"); // a shell aborts its script only if the command has died of the signal
    }
    return code;
  }

  private void runOn(RunMesh where) throws IOException, InterruptedException {
    try {
      mesh = where.open();
      Optional<MeshHttp> http =
          HttpOptions.serve(mesh, messages::say, StandardStream.STDERR::isTerminal);
      EventSubscription warnings = Await.value(worlds.warnings(mesh, messages::say));
      try (OutputSubscription output =
          Await.value(mesh.admin().receiveOutput(worlds.id(), this::onOutput))) {
        meshEnd = warnings.whenTerminated();
        supervise(where, output);
      } finally {
        warnings.close();
        http.ifPresent(MeshHttp::close);
      }
    } finally {
      job.closeMesh(where);
    }
  }

  private Mesh mesh() {
    return requireNonNull(mesh);
  }

  private void printLastMessages() {
    Background.completeOnTimeout(closePrinter(), null, LAST_MESSAGES).join();
  }

  private void supervise(RunMesh where, OutputSubscription output) throws InterruptedException {
    while (!tasks.isEmpty()) { // signals that have arrived during the start of the mesh
      tasks.take().run();
    }
    job.start(mesh(), where)
        .whenCompleteAsync((code, failure) -> onJobExit(code, failure, output), tasks::add);
    printer.whenFailed().thenRunAsync(() -> stop(StopRequest.OUTPUT_FAILURE), tasks::add);
    output.whenTerminated().whenCompleteAsync((done, error) -> checkOutput(error), tasks::add);
    while (!isOver) {
      tasks.take().run();
    }
  }

  private void onOutput(RankOutput output) {
    job.onOutput(mesh(), output);
    printer.accept(output);
  }

  private List<Runnable> handleSignals() {
    return List.of(
        on("HUP", () -> stop(StopRequest.HANGUP)),
        on("TERM", () -> stop(StopRequest.TERMINATION)),
        Signals.handle("INT", () -> onInterruptLater(System.nanoTime())),
        on("USR1", () -> warn(Signal.USR1)),
        on("USR2", () -> warn(Signal.USR2)),
        Signals.handle("TSTP", () -> onJobControl(true)),
        Signals.handle("CONT", () -> onJobControl(false)));
  }

  private Runnable on(String signal, Runnable task) {
    return Signals.handle(signal, () -> tasks.add(task));
  }

  private void onInterruptLater(long nanos) {
    tasks.add(() -> onInterrupt(nanos));
  }

  private void onInterrupt(long nanos) {
    if (!isSignaled) {
      interruptedAtNanos = Optional.of(nanos);
      stop(StopRequest.INTERRUPT);
    } else if (interruptedAtNanos.filter(at -> nanos - at < DUPLICATE_SIGNAL.toNanos()).isEmpty()) {
      kill("received SIGINT");
      after(AFTER_KILL, this::abandon);
    }
  }

  private void onTimeLimit() {
    if (stopRequest.isPresent() || jobExitCode.isPresent()) {
      return;
    }
    job.reportStacks();
    if (mesh == null) {
      stop(StopRequest.TIME_LIMIT);
    } else {
      CompletableFuture<Done> stacks =
          worlds.stacks(mesh(), text -> messages.say("the ranks at the time limit:\n" + text));
      orSay("can't read the stacks", stacks)
          .thenRunAsync(() -> stop(StopRequest.TIME_LIMIT), tasks::add);
      after(STACKS_TIMEOUT, () -> stop(StopRequest.TIME_LIMIT));
    }
  }

  /** Terminates the job once, however many requests there are. */
  private void stop(StopRequest request) {
    if (stopRequest.isEmpty()) {
      stopRequest = Optional.of(request);
      String grace = Durations.format(worlds.gracePeriod());
      String stopping = "; stopping the job, which has " + grace + " to exit";
      String hint = request.isSignal() ? " (Ctrl-C kills it)" : "";
      request.reason().ifPresent(reason -> messages.say(reason + stopping + hint));
      job.terminate(mesh);
      String overdue = "the grace period of " + grace + " is over (see --grace)";
      job.isOverdue(mesh, worlds)
          .whenCompleteAsync(
              (isOverdue, failure) -> {
                if (failure != null) {
                  sayOnce("can't check that the job is stopping: ", failure);
                } else if (isOverdue) {
                  kill(overdue);
                }
              },
              tasks::add);
    }
    if (request.isSignal() && !isSignaled) {
      isSignaled = true;
      after(worlds.gracePeriod().plus(AFTER_KILL), this::abandon);
    }
  }

  private void kill(String reason) {
    if (mayHaveProcesses) {
      mayHaveProcesses = false;
      messages.say(reason + "; killing the job");
      forward(Signal.KILL);
      job.kill();
    }
  }

  private void abandon() {
    messages.say("exiting before all ranks have exited and all their output has been written");
    isOutputMissing = true;
    isOver = true;
  }

  private void warn(Signal signal) {
    if (!job.hasStarted()) {
      messages.say("SIG" + signal + " does not reach the ranks that have not started yet");
    }
    forward(signal);
  }

  private CompletableFuture<Done> forward(Signal signal) {
    if (mesh == null) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    return orSay("can't send SIG" + signal + " to the ranks", worlds.signal(mesh(), signal));
  }

  private void send(Signal signal, ProcessHandle process) {
    try {
      Signals.send(List.of(process.pid()), signal.name());
    } catch (IOException e) {
      String reason = Throwables.message(e);
      messages.say("can't send SIG" + signal + " to process " + process.pid() + ": " + reason);
    }
  }

  /**
   * Handles SIGTSTP and SIGCONT. Runs on the signal's thread, so that SIGCONT can cancel a
   * suspension that is under way.
   */
  private void onJobControl(boolean isStop) {
    isSuspensionRequested = isStop;
    tasks.add(isStop ? this::suspend : this::resume);
  }

  private void suspend() {
    CompletableFuture<Done> sent = forward(Signal.STOP);
    suspension = Optional.of(sent);
    Background.completeOnTimeout(sent.copy(), null, SUSPEND_TIMEOUT).join();
    if (isSuspensionRequested) {
      send(Signal.STOP, ProcessHandle.current());
    }
  }

  /**
   * Forwards SIGCONT to the job once the earlier SIGSTOP has been sent, so that it can't overtake
   * that signal.
   */
  private void resume() {
    suspension.ifPresent(sent -> sent.thenRunAsync(() -> forward(Signal.CONT), tasks::add));
    suspension = Optional.empty();
  }

  /** Stops the worlds that are left, and waits for the rest of the output. */
  private void onJobExit(Integer code, Throwable failure, OutputSubscription output) {
    if (failure != null) {
      sayOnce("", failure);
    }
    jobExitCode = Optional.of(failure == null ? code : ExitCode.SOFTWARE);
    Optional<String> cause =
        jobExitCode
            .filter(status -> status != ExitCode.OK && stopRequest.isEmpty())
            .flatMap(job::failureOfWorlds);
    CompletableFuture<?> stopped = worlds.stop(mesh());
    if (cause.isPresent()) {
      stopped =
          stopped.thenCompose(
              done -> worlds.markFailed(mesh(), cause.get()).exceptionally(unrecorded -> null));
    }
    CompletableFuture.anyOf(stopped, meshEnd)
        .whenCompleteAsync((done, error) -> onStopped(error, output), tasks::add);
  }

  private void onStopped(Throwable failure, OutputSubscription output) {
    if (failure == null) {
      mayHaveProcesses = false;
    } else {
      sayOnce("can't stop the job's worlds: ", failure);
      after(worlds.gracePeriod(), this::abandon);
    }
    output.drain().whenCompleteAsync((drained, error) -> onDrained(error), tasks::add);
  }

  /** Stops the job if a step of receiving or printing its output has failed. */
  private void checkOutput(@Nullable Throwable failure) {
    if (failure != null && !isOutputMissing) {
      isOutputMissing = true;
      sayOnce("output may be missing: ", failure);
      stop(StopRequest.OUTPUT_FAILURE);
    }
  }

  private void onDrained(Throwable failure) {
    checkOutput(failure);
    closePrinter().whenCompleteAsync((closed, error) -> onPrinted(error), tasks::add);
  }

  private void onPrinted(Throwable failure) {
    checkOutput(failure);
    isOver = true;
  }

  /**
   * Closes the printer on a new thread, because that blocks while nobody reads the command's
   * output.
   */
  private CompletableFuture<Void> closePrinter() {
    return CompletableFuture.runAsync(printer::close, Background.OWN_THREAD);
  }

  private int exitCode() {
    int ofJob = jobExitCode.orElse(StopRequest.TERMINATION.exitCode());
    int code = stopRequest.map(request -> request.exitCode(ofJob)).orElse(ofJob);
    if (code != ExitCode.OK) {
      return code;
    }
    if (printer.isClosedByReader()) {
      return BROKEN_PIPE;
    }
    boolean isResultIncomplete = printer.incompleteRanks().stream().anyMatch(job::needsOutputOf);
    return isOutputMissing || isResultIncomplete || printer.hasWriteError()
        ? ExitCode.SOFTWARE
        : ExitCode.OK;
  }

  private CompletableFuture<Done> orSay(String problem, CompletableFuture<Done> action) {
    return action.exceptionally(failure -> {
      messages.say(problem + ": " + Throwables.message(failure));
      return Done.getInstance();
    });
  }

  /**
   * Reports a failure unless its message was reported before. A lost control plane would otherwise
   * be reported for the job, its output and its stop.
   */
  private void sayOnce(String effect, Throwable failure) {
    if (saidReasons.add(Throwables.message(failure))) {
      messages.say(effect + Throwables.message(failure));
    }
  }

  private void after(Duration delay, Runnable task) {
    RunningTime.after(delay).thenRunAsync(task, tasks::add);
  }
}
