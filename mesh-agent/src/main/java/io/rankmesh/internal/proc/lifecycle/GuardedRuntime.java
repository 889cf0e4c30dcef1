package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.ActorRuntime;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.code.ProgramFiles;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.proc.lifecycle.BlockingTasks.Task;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.topology.ActorId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The blocking tasks and the reports of one user actor. They end with the actor. */
public final class GuardedRuntime implements ActorRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedRuntime.class);

  private final ActorId actor;
  private final BooleanSupplier mayRun;
  private final Optional<OngoingWork> work;
  private final ActorSystem<?> system;
  private final BlockingTasks pool;
  private final Set<Task> tasks = ConcurrentHashMap.newKeySet();
  private final CheckpointReports checkpoints;
  private final List<ProgressReport> reports = new CopyOnWriteArrayList<>();
  private final WaitedTime waited;
  private volatile boolean hasEnded;

  /**
   * @param work counts the tasks, if the actor has a prepared value
   */
  public GuardedRuntime(
      ActorId actor,
      BooleanSupplier mayRun,
      Consumer<String> sendCheckpoint,
      Optional<OngoingWork> work,
      ActorSystem<?> system) {
    this.work = work;
    this.actor = actor;
    this.mayRun = mayRun;
    this.system = system;
    this.pool = LocalProcs.get(system).blockingTasks();
    this.checkpoints = new CheckpointReports(sendCheckpoint, system);
    this.waited =
        LocalProcs.get(system)
            .find(actor.owner())
            .map(LocalProc::waited)
            .orElseGet(WaitedTime::new);
  }

  @Override
  public Future<?> runBlocking(String name, Supplier<Optional<String>> detail, Runnable code) {
    Objects.requireNonNull(name, "task");
    Objects.requireNonNull(detail, "detail");
    Objects.requireNonNull(code, "code");
    FutureTask<Void> result = new LoggedTask(name, code);
    Task task = new Task(name, detail, new ActorThread(actor), result);
    pool.start(task, () -> run(task, result));
    return result;
  }

  private void run(Task task, FutureTask<Void> code) {
    Optional<OngoingWork.Piece> piece = work.map(OngoingWork::begin);
    tasks.add(task); // before the check, so that either this thread or end() cancels the task
    try {
      if (hasEnded || !mayRun.getAsBoolean()) {
        code.cancel(false);
      }
      code.run();
    } finally {
      tasks.remove(task);
      piece.ifPresent(OngoingWork.Piece::end);
    }
  }

  /** A blocking task that logs its exception, because few callers read its result. */
  private final class LoggedTask extends FutureTask<Void> {
    private final String name;

    LoggedTask(String name, Runnable code) {
      super(code, null);
      this.name = name;
    }

    @Override
    protected void setException(Throwable failure) {
      try {
        if (isCancelled()) { // throwing is the usual response to an interrupt
          LOG.debug("{}: {} failed after it was cancelled", actor, name, failure);
        } else {
          LOG.error("{}: {} failed", actor, name, failure);
        }
      } finally {
        super.setException(failure);
      }
    }
  }

  @Override
  public Runnable reportProgress(Supplier<PeerProgress> progress) {
    ProgressReport report = new ProgressReport(actor, progress);
    reports.add(report);
    waited.add(report);
    if (hasEnded) { // after the additions, so that either this thread or end() removes the report
      waited.remove(report);
    }
    return () -> {
      if (reports.remove(report)) {
        waited.withdraw(report);
      }
    };
  }

  @Override
  public void reportCheckpoint(String checkpoint) {
    checkpoints.add(Objects.requireNonNull(checkpoint, "checkpoint"));
  }

  @Override
  public Path file(String name) {
    return ProgramFiles.find(actor.owner(), System.getenv(), name);
  }

  /** Calls the suppliers of the actor. One that throws is skipped, and logged once. */
  public List<PeerProgress> progress() {
    return reports.stream().flatMap(report -> report.read().stream()).toList();
  }

  /**
   * Cancels all current and later tasks. Called only by the agent.
   *
   * @param stopTimeout time after which tasks that are still running are logged
   */
  void end(Duration stopTimeout) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    checkpoints.flush();
    reports.forEach(waited::remove);
    tasks.forEach(task -> task.result().cancel(true));
    if (!tasks.isEmpty()) {
      Runnable check = () -> tasks.forEach(task -> warn(task, stopTimeout));
      system.scheduler().scheduleOnce(stopTimeout, check, MeshProps.executor(system));
    }
  }

  private void warn(Task task, Duration stopTimeout) {
    task.thread()
        .observe()
        .thread()
        .ifPresent(thread ->
            LOG.warn(
                "{}: {} is still running {} s after it was interrupted{}. It will end with its"
                    + " process; make the code respond to interrupts.",
                actor,
                task.name(),
                stopTimeout.toSeconds(),
                StackTrace.userFrame(thread.getStackTrace()).map(", at "::concat).orElse("")));
  }
}
