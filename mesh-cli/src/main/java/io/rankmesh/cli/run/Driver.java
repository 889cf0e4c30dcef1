package io.rankmesh.cli.run;

import io.rankmesh.Mesh;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.cli.application.Application;
import io.rankmesh.cli.output.StandardStream;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.os.LastShutdownHook;
import io.rankmesh.internal.os.Signals;
import io.rankmesh.internal.stacks.ThreadStacks;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.RunningTime;
import io.rankmesh.internal.view.Words;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;

/**
 * A Java application, whose main method runs on the main thread of this JVM, as under {@code java}.
 * Its {@link Run} has a daemon thread, and starts the mesh when the application first connects.
 *
 * <p>The application ends the JVM. After its shutdown hooks, which may still use the ranks, a last
 * hook holds the exit until the run has stopped the worlds and printed their output. Java does not
 * reveal the argument of {@code System.exit}, so the run takes it for 0. It halts the JVM if the
 * command needs another exit code, such as after its time limit.
 *
 * <p>All of that needs heap, so bin/mesh has the JVM exit at once when its heap runs out.
 */
public final class Driver implements UserProgram {
  private static final int TERMINATED = StopRequest.TERMINATION.exitCode();
  private static final int KILLED = 128 + 9;

  /** How long the exit waits for a mesh that has failed with the driver. */
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

  /** How long the exit waits for the nodes to terminate, after the worlds have stopped. */
  private static final Duration CLOSING = Duration.ofSeconds(3);

  /** How long a thread may outlive the main method before the command names it. */
  private static final Duration AFTER_MAIN = Duration.ofSeconds(5);

  /**
   * The driver that a command has prepared. {@code callMainIfDue} calls its main method after the
   * command has returned.
   */
  private static Optional<Driver> pending = Optional.empty();

  private final Application application;
  private final List<String> arguments;
  private final Optional<DebugSession> debug;
  private final Messages messages;
  private final String name;
  private final CompletableFuture<Void> launched = new CompletableFuture<>();
  private final CompletableFuture<Optional<Integer>> exitWithoutMesh = new CompletableFuture<>();
  private final CompletableFuture<RunMesh> mesh = new CompletableFuture<>();
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();
  private final CountDownLatch finished = new CountDownLatch(1);

  /** The code with which the JVM will exit, as far as it is known. */
  private volatile int code = ExitCode.OK;

  private volatile boolean isExiting;

  /**
   * @param name the command, such as {@code mesh run}
   */
  Driver(
      String name,
      Application application,
      List<String> arguments,
      Optional<DebugSession> debug,
      Messages messages) {
    this.name = name;
    this.application = application;
    this.arguments = arguments;
    this.debug = debug;
    this.messages = messages;
  }

  /** Starts the run in the background, and leaves the application to {@link #callMainIfDue}. */
  void runWith(Callable<Integer> run) throws IOException {
    application.requireOnClassPath();
    if (!LastShutdownHook.add(this::onExit)) {
      messages.say("warning: on this JVM, the worlds may stop before your shutdown hooks end");
    }
    Mesh.connectThrough(attach -> {
      exitWithoutMesh.complete(Optional.empty());
      return mesh.join().connect(attach);
    });
    Thread thread = new Thread(() -> finish(codeOf(run)), "mesh-run");
    thread.setDaemon(true);
    thread.start();
    launched.join();
    pending = Optional.of(this);
  }

  /**
   * Calls the main method of the application that a command has prepared. Returns false if there is
   * none, and throws what that method throws.
   */
  public static boolean callMainIfDue() throws Throwable {
    if (pending.isPresent()) {
      pending.get().callMain();
    }
    return pending.isPresent();
  }

  private void callMain() throws Throwable {
    Thread.currentThread().setUncaughtExceptionHandler(null);
    StandardStream.keepOpen();
    try {
      application.callMain(arguments);
    } catch (Throwable e) {
      if (isExiting) {
        // The JVM is exiting, and stopping the worlds has made a call in main fail. Ignore the
        // exception: a plain JVM would exit without reporting one.
        return;
      }
      code = code == ExitCode.OK ? ExitCode.SOFTWARE : code; // unless a signal is ending the JVM
      throw e;
    } finally {
      List<Thread> left = ThreadStacks.nonDaemonThreads();
      AwakeClock.after(AFTER_MAIN).thenRun(() -> nameLiving(left));
    }
  }

  private void nameLiving(List<Thread> threads) {
    List<String> names = threads.stream().filter(Thread::isAlive).map(Thread::getName).toList();
    if (!names.isEmpty() && !isExiting) {
      messages.say("main has ended; waiting for these non-daemon threads to end too: " + names);
    }
  }

  private int codeOf(Callable<Integer> run) {
    try {
      return run.call();
    } catch (Exception | Error e) {
      System.err.println(name + ": " + Words.printable(Throwables.message(e)));
      // If the mesh has not started, the application's hooks may still run.
      if (mesh.completeExceptionally(e)) {
        finished.countDown();
        System.exit(ExitCode.SOFTWARE);
      }
    }
    return ExitCode.SOFTWARE;
  }

  /** Lets the JVM exit with this code, even if the application is still running. */
  private void finish(int ofCommand) {
    if (!isExiting || ofCommand != code) {
      Runtime.getRuntime().halt(ofCommand);
    }
    finished.countDown();
  }

  /** Runs after the application's shutdown hooks, on the thread that ends the JVM. */
  private void onExit() {
    isExiting = true;
    Thread.interrupted(); // the application's interrupt must not cut the output short
    try {
      end(code);
      if (!isInsideMesh()) {
        finished.await();
      } else if (!finished.await(AFTER_FAILURE.toNanos(), TimeUnit.NANOSECONDS)) {
        System.err.println(name + ": exiting before all ranks have been stopped in order");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns whether the current thread belongs to a local proc, whose world can't stop without it,
   * or to Akka's handler of fatal errors.
   */
  private static boolean isInsideMesh() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .map(StackWalker.StackFrame::getClassName)
                .anyMatch(type ->
                    type.startsWith("io.rankmesh.internal.proc.")
                        || type.contains(".actor.ActorSystemImpl")));
  }

  private void end(int exitCode) {
    exit.complete(exitCode);
    exitWithoutMesh.complete(Optional.of(exitCode));
  }

  @Override
  public CompletableFuture<Optional<Integer>> launch() {
    launched.complete(null);
    return exitWithoutMesh;
  }

  @Override
  public CompletableFuture<?> whenBegun() {
    return launched;
  }

  @Override
  public CompletableFuture<Integer> start(Mesh ofCommand, RunMesh where) {
    mesh.complete(where);
    return exit;
  }

  @Override
  public void onOutput(Mesh ofCommand, RankOutput output) {
    debug.ifPresent(session -> session.onOutput(ofCommand, output, messages));
  }

  @Override
  public boolean hasStarted() {
    return true;
  }

  /**
   * Does what SIGTERM does to a JVM: calls the application's own handler, or else runs the shutdown
   * hooks. The worlds keep running meanwhile, so that it can take a checkpoint.
   */
  @Override
  public void terminate(@Nullable Mesh ofCommand) {
    if (exit.isDone()) {
      return;
    }
    if (Signals.hasForeignHandler("TERM")) {
      try {
        Signals.send(List.of(ProcessHandle.current().pid()), "TERM");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } else {
      code = TERMINATED;
      new Thread(() -> System.exit(TERMINATED), "SIGTERM handler").start();
    }
  }

  @Override
  public CompletableFuture<Boolean> isOverdue(@Nullable Mesh ofCommand, JobWorlds worlds) {
    return RunningTime.after(worlds.gracePeriod()).thenApply(over -> true);
  }

  @Override
  public void reportStacks() {
    messages.say("the driver at the time limit:\n" + ThreadStacks.ofNonDaemonThreads());
  }

  @Override
  public Optional<String> failureOfWorlds(int exitCode) {
    return Optional.of("its driver " + ProcExit.Outcome.of(exitCode));
  }

  /** Limits the wait, because an actor of a local proc may be blocked in System.exit. */
  @Override
  public void closeMesh(RunMesh where) {
    var closed = CompletableFuture.runAsync(where::close, Background.OWN_THREAD);
    try {
      Background.completeOnTimeout(closed, null, CLOSING).join();
    } catch (CompletionException e) {
      messages.say(Throwables.message(e));
    }
  }

  @Override
  public void kill() {
    end(KILLED);
  }

  /** Returns false, because the driver decides whether the loss of a host is a failure. */
  @Override
  public boolean needsOutputOf(ProcId rank) {
    return false;
  }

  @Override
  public void close() {
    debug.ifPresent(session -> session.onEnd(messages));
    Application.deleteBuild();
  }
}
