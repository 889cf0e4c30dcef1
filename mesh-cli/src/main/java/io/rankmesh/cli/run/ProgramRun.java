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
 * One run of a program on a mesh. Prints the output of its ranks, and ends what the run has started
 * when the program ends or this JVM is interrupted.
 */
final class ProgramRun {
  /** A line that a host prints for a proc, such as {@code train[3] | text}. */
  private static final Pattern OF_PROC = Pattern.compile("([\\w-]+\\[\\d+]) \\| (.*)");

  /** A line that a node prints about itself when it starts. */
  private static final Pattern OF_NODE =
      Pattern.compile(
          "(host|system) (listens|is up) at akka:.*|" + Pattern.quote(TlsOptions.WARNING));

  /** Label of the worlds that a program creates on a running mesh. */
  private static final String PROGRAM = "program";

  private static final int LOST = 1;
  private static final long INTERRUPTED_MS = 20_000;

  private final String command;
  private final Application application;
  private final List<String> arguments;
  private final MeshProcesses processes = new MeshProcesses();
  private final RankOutput output = new RankOutput();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /**
   * @param command the command that runs the program, for messages, such as {@code mesh run}
   */
  ProgramRun(String command, Application application, List<String> arguments) {
    this.command = command;
    this.application = application;
    this.arguments = arguments;
  }

  /**
   * Runs the program on a new mesh on this machine, and returns its exit code. Ends it with code 1
   * if the control plane or the last host is lost.
   *
   * @param port port of the control plane
   * @param mayChangePort whether the control plane gets another port if this one is taken
   */
  int onNewMesh(int hosts, int port, boolean mayChangePort, TlsOptions tls) throws Exception {
    Config client = tls.applyTo(NodeConfig.detached()).address("127.0.0.1", 0).load();
    return endAll(
        () -> {
          ControlPlane system = startSystem(port, hosts, mayChangePort, tls);
          String seed = system.seed();
          CompletableFuture<Void> lost = startHosts(system, hosts, tls);
          // The control plane is up. A busy machine may need long to answer.
          List<String> patient = List.of("-Dmesh.client.attach-timeout=1m");
          Process program = start(List.of(seed), client, patient);
          lost.exceptionally(
              failure -> {
                program.destroy();
                return null;
              });
          int code = program.waitFor();
          return lost.isCompletedExceptionally() ? LOST : code;
        });
  }

  /**
   * Runs the program on a running mesh, and returns its exit code. Stops the worlds that the
   * program has left there.
   *
   * @param client settings of the client, with the nodes of the mesh
   */
  int onRunningMesh(Config client) throws Exception {
    Labels label =
        Labels.of(
            PROGRAM,
            application.mainClass().replaceAll(".*[.$]", "") + "-" + ProcessHandle.current().pid());
    SnapshotFilter ofProgram = new SnapshotFilter(List.of(), label, Labels.none());
    List<String> seeds = client.getStringList("akka.cluster.seed-nodes");
    return endAll(
        () -> {
          try (Connection connection = new Connection(WorldOutput.PATIENT.withFallback(client))) {
            Mesh mesh = connection.attach();
            try (WorldOutput worlds = new WorldOutput(mesh, connection.settings(), output)) {
              worlds.print(ofProgram);
              List<String> options = new ArrayList<>();
              options.add("-Dmesh.client.labels." + PROGRAM + "=" + label.entries().get(PROGRAM));
              for (int i = 0; i < application.classPath().size(); i++) {
                options.add("-Dmesh.client.code." + i + "=" + application.classPath().get(i));
              }
              try {
                return start(seeds, client, options).waitFor();
              } finally {
                stopWorlds(mesh, ofProgram); // first, because their output ends only with them
              }
            }
          }
        });
  }

  private void stopWorlds(Mesh mesh, SnapshotFilter ofProgram) {
    try {
      WorldId[] left =
          Await.value(mesh.snapshot(ofProgram)).worlds().stream()
              .map(WorldSnapshot::world)
              .toArray(WorldId[]::new);
      if (left.length > 0) {
        Await.value(mesh.stop(left));
      }
    } catch (MeshException e) {
      log("worlds of the program may still be running: " + e.getMessage());
    }
  }

  /** Runs the action, then ends all processes and prints the rest of their output. */
  private int endAll(Callable<Integer> run) throws Exception {
    Thread interrupted = new Thread(this::onInterrupt, "interrupted");
    Runtime.getRuntime().addShutdownHook(interrupted);
    try (output;
        processes) {
      return run.call();
    } finally {
      ended.complete(null);
      Await.removeHook(interrupted);
    }
  }

  private void onInterrupt() {
    log("interrupted; ending all processes");
    processes.close();
    ended.completeOnTimeout(null, INTERRUPTED_MS, TimeUnit.MILLISECONDS).join();
  }

  private void log(String text) {
    System.err.println(command + ": " + text);
  }

  /**
   * A running control plane.
   *
   * @param end completes when its process has ended
   */
  private record ControlPlane(String seed, CompletableFuture<Void> end) {}

  /**
   * Starts a control plane, and waits until it is up.
   *
   * @param mayChangePort whether to try again if the port is taken
   */
  private ControlPlane startSystem(int port, int hosts, boolean mayChangePort, TlsOptions tls) {
    String seed = "akka://" + NodeConfig.SYSTEM_NAME + "@127.0.0.1:" + port;
    log("starting a control plane at %s and %s hosts".formatted(seed, hosts));
    List<String> system = new ArrayList<>(List.of("system", "--port", "" + port, "--store", "off"));
    system.addAll(tls.arguments());
    CompletableFuture<Void> up = new CompletableFuture<>();
    CompletableFuture<Void> end =
        processes.start(
            "system", line -> up.complete(null), line -> print("system", line, System.err), system);
    try {
      Await.value(CompletableFuture.anyOf(up, end));
    } catch (RuntimeException e) {
      boolean wasTaken = e.getMessage().contains("see --bind and --port");
      if (!mayChangePort || !wasTaken) {
        throw e;
      }
      return startSystem(MeshProcesses.freePort(), hosts, false, tls);
    }
    return new ControlPlane(seed, end);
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
    logFailure(system.end());
    failWith(lost, system.end());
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

  /** Prints the output of procs, and that of nodes unless they start or end. */
  private void print(String name, String line, PrintStream stream) {
    Matcher ofProc = OF_PROC.matcher(line);
    if (ofProc.matches()) {
      output.add(ProcId.parse(ofProc.group(1)), stream, ofProc.group(2));
    } else if (!OF_NODE.matcher(line).matches() && !processes.isClosed()) {
      stream.println(name + " | " + line);
    }
  }

  /** Starts the program, whose {@code Mesh.connect()} finds the mesh of the seeds. */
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
