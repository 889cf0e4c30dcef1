package io.rankmesh.cli.run;

import static java.util.Objects.requireNonNull;

import akka.Done;
import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.cli.client.SlowRanks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A program that runs once per rank of one world. */
final class ProgramJob implements UserProgram {
  /** Limits a derived world name, because it becomes part of file names and output prefixes. */
  private static final int MAX_NAME_LENGTH = 64;

  /** How long a control plane that responds may take to receive and store a stop. */
  private static final Duration STOP_STORED = Duration.ofSeconds(3);

  private final WorldSpec spec;

  /** Selects this job's world by its label, because a later world may reuse the name. */
  private final SnapshotFilter own;

  private final boolean failFast;
  private final Messages messages;
  private final RankFailures failures;
  private final CompletableFuture<EventSubscription> events = new CompletableFuture<>();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Done> accepted = new CompletableFuture<>();
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private boolean isTerminated;

  /**
   * @param spec a world of programs
   * @param failFast whether to stop all ranks when one fails
   */
  ProgramJob(WorldSpec spec, boolean failFast, Messages messages) {
    this.spec = spec;
    this.own = new SnapshotFilter(List.of(spec.id()), spec.labels(), Labels.none());
    this.failFast = failFast;
    this.messages = messages;
    this.failures = new RankFailures(spec, failFast, messages);
  }

  /** Derives a world name from the program's script if it has one, otherwise from the program. */
  static String worldName(String program, List<String> arguments) {
    String script =
        arguments.stream()
            .findFirst()
            .filter(first -> !first.startsWith("-") && new File(first).isFile())
            .orElse(program);
    String whole =
        new File(script)
            .getName()
            .replaceFirst("(?<=.)\\.[^.]*$", "")
            .replaceAll("[^A-Za-z0-9_-]", "-");
    String name = whole.substring(0, Math.min(whole.length(), MAX_NAME_LENGTH));
    boolean isAllowed = name.matches("[A-Za-z_].*") && !new WorldId(name).isReserved();
    return isAllowed ? name : "run-" + name;
  }

  @Override
  public CompletableFuture<?> whenBegun() {
    return begun;
  }

  @Override
  public CompletableFuture<Integer> start(Mesh mesh, RunMesh where) {
    begun.complete(null);
    if (isTerminated) {
      return CompletableFuture.completedFuture(StopRequest.TERMINATION.exitCode());
    }
    return mesh.events(own, this::onEvent)
        .thenCompose(subscription -> {
          events.complete(subscription);
          subscription.whenTerminated().whenComplete((done, lost) -> onMeshLost(lost));
          return mesh.requestWorld(spec);
        })
        .thenCompose(done -> {
          onAccepted(mesh);
          return Futures.always(failures.exitCode(), this::warnAboutUnreadInput);
        });
  }

  /**
   * Passes an event to {@link RankFailures}. A second {@code Current} event fails the job, because
   * it means that the mesh was restarted without its worlds.
   */
  private void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.Current && accepted.isDone()) {
      onMeshLost(new MeshException("world " + spec.id() + ": the mesh was restarted without it"));
    }
    failures.onEvent(event);
  }

  private void onMeshLost(Throwable reason) {
    failures
        .exitCode()
        .completeExceptionally(
            reason != null ? reason : new MeshException("system: the mesh was shut down"));
  }

  private void onAccepted(Mesh mesh) {
    accepted.complete(Done.getInstance());
    SlowRanks.report(mesh, own, failures.exitCode(), messages::say);
    if (failFast) {
      failures.whenFailed().thenRun(() -> mesh.admin().stop(own));
    }
    if (hasInput()) {
      new RankInput(mesh, own, spec.id().proc(0), failures.exitCode()).start();
    }
    warnAboutUnreadInput();
  }

  private boolean hasInput() {
    return spec.environment() instanceof Exec program && program.hasInput();
  }

  private void warnAboutUnreadInput() {
    String warning = "standard input is not forwarded; use --stdin, or </dev/null to ignore it";
    if (!hasInput() && StandardInput.hasUnreadData() && !hasWarned.getAndSet(true)) {
      messages.say(warning);
    }
  }

  @Override
  public boolean hasStarted() {
    return failures.haveAllStarted();
  }

  @Override
  public void terminate(@Nullable Mesh mesh) {
    isTerminated = true;
    failures.onTerminating();
    accepted
        .thenCompose(done -> requireNonNull(mesh).admin().stop(own))
        .thenApply(ShutdownReport::exited)
        .exceptionally(failure -> List.of()) // the run tries again, and reports a failure
        .thenAccept(failures::onTerminated);
  }

  /**
   * Returns true if the control plane has still not recorded the stop after the grace period. Once
   * it has, the hosts enforce the grace period themselves. The wait starts at the control plane's
   * first reply, so a takeover does not shorten it.
   */
  @Override
  public CompletableFuture<Boolean> isOverdue(@Nullable Mesh mesh, JobWorlds worlds) {
    return worlds
        .isRunning(requireNonNull(mesh))
        .thenCompose(before -> AwakeClock.after(worlds.gracePeriod().plus(STOP_STORED)))
        .thenCompose(over -> worlds.isRunning(mesh));
  }

  /**
   * Returns false for a restarted rank, so that a job that has recovered can succeed without the
   * lost host's last lines.
   */
  @Override
  public boolean needsOutputOf(ProcId rank) {
    return !failures.wasRestarted(rank);
  }

  @Override
  public void close() {
    events.thenAccept(EventSubscription::close);
  }
}
