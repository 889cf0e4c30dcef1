package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.NodeConfig;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.cli.application.Application;
import io.rankmesh.cli.application.ClassPath;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.RankOutput;
import io.rankmesh.cli.client.WorldOutput;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One run of a Java application on a mesh. Prints the output of its ranks, and stops everything it
 * started when the application exits or this JVM is interrupted.
 */
final class ApplicationRun {
  /** A line that a host prints for a proc, such as {@code train[3] | text}. */
  private static final Pattern PROC_LINE = Pattern.compile("([\\w-]+\\[\\d+]) \\| (.*)");

  /** A line that a node prints about itself when it starts. */
  private static final Pattern STARTUP_LINE =
      Pattern.compile(
          "(host|system) is (listening|up) at akka:.*|" + Pattern.quote(TlsOptions.WARNING));

  /** Label of the worlds that a program creates on a running mesh. */
  private static final String PROGRAM_LABEL = "program";

  private static final int EXIT_MESH_LOST = 1;
  private static final long CLEAN_UP_TIMEOUT_MS = 20_000;

  private final String command;
  private final Application application;
  private final List<String> arguments;
  private final MeshProcesses processes = new MeshProcesses();
  private final RankOutput output = new RankOutput();
  private final CompletableFuture<Void> cleanedUp = new CompletableFuture<>();

  /**
   * @param command the prefix of messages, such as {@code mesh run}
   */
  ApplicationRun(String command, Application application, List<String> arguments) {
    this.command = command;
    this.application = application;
    this.arguments = arguments;
  }

  /**
   * Runs the program on a new mesh on this machine, and returns its exit code. Terminates it and
   * returns 1 if the control plane or the last host is lost.
   *
   * @param port port of the control plane
   * @param mayChangePort whether to fall back to a free port if this one is in use
   */
  int onNewMesh(int hosts, int port, boolean mayChangePort, TlsOptions tls) throws Exception {
    Config client = tls.applyTo(NodeConfig.detached()).address("127.0.0.1", 0).load();
    return runAndCleanUp(
        () -> {
          ControlPlane system = startSystem(port, hosts, mayChangePort, tls);
          String seed = system.seed();
          CompletableFuture<Void> lost = startHosts(system, hosts, tls);
          // The control plane is up. A busy machine may be slow to reply.
          List<String> longTimeout = List.of("-Dmesh.client.attach-timeout=1m");
          Process program = start(List.of(seed), client, longTimeout);
          lost.exceptionally(
              failure -> {
                program.destroy();
                return null;
              });
          int code = program.waitFor();
          return lost.isCompletedExceptionally() ? EXIT_MESH_LOST : code;
        });
  }

  /**
   * Runs the program on a running mesh, and returns its exit code. Stops the worlds that the
   * program leaves behind.
   *
   * @param client settings of the client, with the nodes of the mesh
   */
  int onRunningMesh(Config client) throws Exception {
    Labels label =
        Labels.of(
            PROGRAM_LABEL,
            application.mainClass().replaceAll(".*[.$]", "") + "-" + ProcessHandle.current().pid());
    SnapshotFilter programWorlds = new SnapshotFilter(List.of(), label, Labels.none());
    List<String> seeds = client.getStringList("akka.cluster.seed-nodes");
    return runAndCleanUp(
        () -> {
          try (Connection connection =
              new Connection(WorldOutput.LONG_TIMEOUTS.withFallback(client))) {
            Mesh mesh = connection.attach();
            try (WorldOutput worlds = new WorldOutput(mesh, connection.settings(), output)) {
              worlds.print(programWorlds);
              List<String> options = new ArrayList<>();
              options.add(
                  "-Dmesh.client.labels."
                      + PROGRAM_LABEL
                      + "="
                      + label.entries().get(PROGRAM_LABEL));
              for (int i = 0; i < application.classPath().size(); i++) {
                options.add("-Dmesh.client.code." + i + "=" + application.classPath().get(i));
              }
              try {
                return start(seeds, client, options).waitFor();
              } finally {
                stopWorlds(
                    mesh, programWorlds); // first, because their output streams complete only then
              }
            }
          }
        });
  }

  private void stopWorlds(Mesh mesh, SnapshotFilter programWorlds) {
    try {
      WorldId[] remaining =
          Await.value(mesh.snapshot(programWorlds)).worlds().stream()
              .map(WorldSnapshot::world)
              .toArray(WorldId[]::new);
      if (remaining.length > 0) {
        Await.value(mesh.stop(remaining));
      }
    } catch (MeshException e) {
      log("worlds of the program may still be running: " + e.getMessage());
    }
  }

  /** Runs the action, then terminates all processes and prints their remaining output. */
  private int runAndCleanUp(Callable<Integer> run) throws Exception {
    Thread interrupted = new Thread(this::onInterrupt, "interrupted");
    Runtime.getRuntime().addShutdownHook(interrupted);
    try (output;
        processes) {
      return run.call();
    } finally {
      cleanedUp.complete(null);
      Await.removeHook(interrupted);
    }
  }

  private void onInterrupt() {
    log("interrupted; stopping all processes");
    processes.close();
    cleanedUp.completeOnTimeout(null, CLEAN_UP_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
  }

  private void log(String text) {
    System.err.println(command + ": " + text);
  }

  /**
   * A running control plane.
   *
   * @param exit completes when its process has exited
   */
  private record ControlPlane(String seed, CompletableFuture<Void> exit) {}

  /**
   * Starts a control plane, and waits until it is up.
   *
   * @param mayChangePort whether to retry on a free port if this one is in use
   */
  private ControlPlane startSystem(int port, int hosts, boolean mayChangePort, TlsOptions tls) {
    String seed = "akka://" + NodeConfig.SYSTEM_NAME + "@127.0.0.1:" + port;
    log(
        "starting a control plane at %s and %s %s"
            .formatted(seed, hosts, hosts == 1 ? "host" : "hosts"));
    List<String> system = new ArrayList<>(List.of("system", "--port", "" + port, "--store", "off"));
    system.addAll(tls.arguments());
    CompletableFuture<Void> up = new CompletableFuture<>();
    CompletableFuture<Void> exit =
        processes.start(
            "system", line -> up.complete(null), line -> print("system", line, System.err), system);
    try {
      Await.value(CompletableFuture.anyOf(up, exit));
    } catch (RuntimeException e) {
      boolean wasInUse = e.getMessage().contains("see --bind and --port");
      if (!mayChangePort || !wasInUse) {
        throw e;
      }
      return startSystem(MeshProcesses.freePort(), hosts, false, tls);
    }
    return new ControlPlane(seed, exit);
  }

  /**
   * Starts the hosts.
   *
   * @return fails when the control plane or the last host is lost
   */
  private CompletableFuture<Void> startHosts(ControlPlane system, int hosts, TlsOptions tls) {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int i = 0; i < hosts; i++) {
      String name = "host " + i;
      List<String> host = new ArrayList<>(List.of("host", "--seed", system.seed()));
      host.addAll(tls.arguments());
      if (!application.classPath().isEmpty()) {
        host.addAll(List.of("--classpath", ClassPath.join(application.classPath())));
      }
      all.add(
          processes.start(
              name,
              line -> print(name, line, System.out),
              line -> print(name, line, System.err),
              host));
    }
    CompletableFuture<Void> lost = new CompletableFuture<>();
    all.forEach(this::logFailure);
    logFailure(system.exit());
    failWith(lost, system.exit());
    failWith(lost, CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)));
    return lost;
  }

  private void logFailure(CompletableFuture<Void> process) {
    process.exceptionally(
        failure -> {
          log(failure.getCause().getMessage());
          return null;
        });
  }

  private static void failWith(CompletableFuture<Void> future, CompletableFuture<Void> cause) {
    cause.exceptionally(
        failure -> {
          future.completeExceptionally(failure);
          return null;
        });
  }

  /** Prints the output of procs, and that of nodes except during their startup and shutdown. */
  private void print(String name, String line, PrintStream stream) {
    Matcher procLine = PROC_LINE.matcher(line);
    if (procLine.matches()) {
      output.add(ProcId.parse(procLine.group(1)), stream, procLine.group(2));
    } else if (!STARTUP_LINE.matcher(line).matches() && !processes.isClosed()) {
      stream.println(name + " | " + line);
    }
  }

  /** Starts the program so that its {@code Mesh.connect()} attaches to the seeds. */
  private Process start(List<String> seeds, Config client, List<String> options)
      throws IOException {
    List<String> command = new ArrayList<>(options);
    for (int i = 0; i < seeds.size(); i++) {
      command.add("-Dakka.cluster.seed-nodes." + i + "=" + seeds.get(i));
    }
    for (String setting : List.of(NodeOptions.HOSTNAME, TlsOptions.SETTING)) {
      command.add("-D" + setting + "=" + client.getString(setting));
    }
    command.add("-Dmesh.program.parent=" + ProcessHandle.current().pid());
    command.add("-cp");
    command.add(ClassPath.with(application.classPath()));
    command.add(application.mainClass());
    command.addAll(arguments);
    return processes.run(command);
  }
}
