package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.EventSubscription;
import io.rankmesh.LocalMesh;
import io.rankmesh.Mesh;
import io.rankmesh.MeshSetup;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.PendingRanks;
import io.rankmesh.cli.client.RankOutput;
import io.rankmesh.cli.client.WorldOutput;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.topology.WorldId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One run of a program on each rank of a world. Prints the output of the ranks, and stops them when
 * this JVM is interrupted.
 */
final class RankRun {
  /** Settings for a mesh in this JVM, which competes with the program for CPUs. */
  private static final Config ONE_MACHINE =
      ConfigFactory.parseString(
          """
          mesh.detection = patient
          akka.loglevel = WARNING
          akka.jvm-shutdown-hooks = off
          """);

  private static final long CLEAN_UP_TIMEOUT_MS = 20_000;

  private final WorldSpec spec;
  private final boolean failFast;
  private final RankOutput output = new RankOutput();

  /**
   * @param spec a world of programs
   * @param failFast whether to stop all ranks when one fails
   */
  RankRun(WorldSpec spec, boolean failFast) {
    this.failFast = failFast;
    this.spec = spec.stopWithCreator();
  }

  /**
   * Derives a world name from the program's script if it has one, otherwise from the program.
   *
   * @param isUnique whether to append the PID, because others may run the same program on the mesh
   */
  static String worldName(String program, List<String> arguments, boolean isUnique) {
    String script =
        arguments.stream()
            .findFirst()
            .filter(first -> !first.startsWith("-") && Files.isRegularFile(Path.of(first)))
            .orElse(program);
    String name =
        Path.of(script)
            .toAbsolutePath()
            .getFileName()
            .toString()
            .replaceFirst("(?<=.)\\.[^.]*$", "")
            .replaceAll("[^A-Za-z0-9_-]", "-");
    boolean isAllowed = name.matches("[A-Za-z_].*") && !new WorldId(name).isReserved();
    return (isAllowed ? name : "run-" + name)
        + (isUnique ? "-" + ProcessHandle.current().pid() : "");
  }

  /**
   * Runs the program on a new mesh in this JVM, and returns the exit code.
   *
   * @param hosts number of hosts; by default, as many as the world needs
   * @param port port of the control plane, where other commands find the mesh
   */
  int onNewMesh(Optional<Integer> hosts, int port, TlsOptions tls) {
    MeshSetup setup =
        MeshSetup.withActorTypes()
            .output(
                new MeshSetup.Output(
                    (proc, line) -> output.add(proc, System.out, line),
                    (proc, line) -> output.add(proc, System.err, line)));
    int needed = (spec.shape().size() + spec.procsPerHost() - 1) / spec.procsPerHost();
    Config settings = ONE_MACHINE.withFallback(ConfigFactory.defaultApplication());
    LocalMesh local = start(hosts.orElse(needed), port, settings, setup, tls);
    if (!local.mesh().address().endsWith(":" + Arguments.DEFAULT_PORT)) {
      System.err.println(
          "mesh run: other commands find this mesh with --seed " + local.mesh().address());
    }
    return run(local.mesh(), Optional.empty());
  }

  /** Starts a mesh. Falls back to a free port if another process has taken this one. */
  private static LocalMesh start(
      int hosts, int port, Config settings, MeshSetup setup, TlsOptions tls) {
    try {
      return LocalMesh.start(hosts, port, settings, setup, tls::applyTo);
    } catch (RuntimeException e) {
      // Fails again if the port was not the cause.
      return LocalMesh.start(hosts, 0, settings, setup, tls::applyTo);
    }
  }

  /**
   * Runs the program on a running mesh, and returns the exit code.
   *
   * @param client settings of the client, with the nodes of the mesh
   */
  int onRunningMesh(Config client) {
    try (Connection connection = new Connection(WorldOutput.LONG_TIMEOUTS.withFallback(client))) {
      Mesh mesh = connection.attach();
      try (WorldOutput worlds = new WorldOutput(mesh, connection.settings(), output)) {
        return run(mesh, Optional.of(worlds));
      }
    }
  }

  /**
   * @param worlds reads the output of the ranks, unless their hosts are in this JVM
   */
  private int run(Mesh mesh, Optional<WorldOutput> worlds) {
    RankFailures failures = new RankFailures(spec, failFast, output);
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    Thread interrupted = new Thread(() -> onInterrupt(mesh, stopped), "interrupted");
    Consumer<WorldEvent> onEvent =
        event -> {
          worlds.ifPresent(reading -> reading.onEvent(event));
          failures.onEvent(event);
        };
    try (output;
        EventSubscription events =
            Await.value(mesh.events(SnapshotFilter.world(spec.id()), onEvent))) {
      Runtime.getRuntime().addShutdownHook(interrupted);
      events.whenTerminated().whenComplete((done, lost) -> failures.onMeshLost(lost));
      Await.value(mesh.requestWorld(spec));
      PendingRanks.report(
          mesh,
          SnapshotFilter.world(spec.id()),
          failures.exitCode(),
          pending -> System.err.println("mesh run: " + pending));
      output.whenPipeBroken().thenRun(() -> onBrokenPipe(mesh));
      if (failFast) {
        failures.first().thenRun(() -> mesh.stop(spec.id()));
      }
      if (spec.environment() instanceof Exec program && program.hasInput()) {
        new RankInput(mesh, spec.id().proc(0), failures.exitCode()).start();
      }
      int code = Await.value(failures.exitCode());
      CompletableFuture<ShutdownReport> removed = mesh.stop(spec.id());
      worlds.ifPresent(WorldOutput::awaitPrinted); // hosts keep the output for a while
      Await.value(removed);
      return code;
    } finally {
      stopped.complete(null);
      Await.removeHook(interrupted);
    }
  }

  private void onBrokenPipe(Mesh mesh) {
    System.err.println("mesh run: can't write the output; stopping all ranks");
    mesh.stop(spec.id());
  }

  /** Stops all ranks, and waits until their remaining output has been printed. */
  private void onInterrupt(Mesh mesh, CompletableFuture<Void> stopped) {
    System.err.println("mesh run: interrupted; stopping all ranks");
    mesh.stop(spec.id());
    stopped.completeOnTimeout(null, CLEAN_UP_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
  }
}
