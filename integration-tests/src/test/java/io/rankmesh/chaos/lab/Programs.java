package io.rankmesh.chaos.lab;

import io.rankmesh.chaos.schedule.Machine;
import io.rankmesh.chaos.schedule.Machine.Role;
import io.rankmesh.chaos.workload.ClientMain;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The command lines of the nodes, which use the packaged programs. */
final class Programs {
  static final String PORT = "25520";
  private static final String MAIN = "io.rankmesh.cli.Main";
  private static final List<String> OPTIONS =
      List.of(
          "-Xmx384m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-Xss512k",
          "-Xlog:cds*=off",
          "-Xshare:auto",
          "-Dmesh.tls=off",
          "-Duser.timezone=UTC",
          "-Dmesh.log=INFO",
          "-Dmesh.log.akka=INFO");

  private final Path jar;
  private final Path workload;
  private final Path archive;
  private final NodeSettings settings;
  private final Map<Machine, String> addresses;
  private final List<Machine> systems;
  private final Disks disks;

  private Programs(
      Path jar,
      Path workload,
      Path archive,
      NodeSettings settings,
      Map<Machine, String> addresses,
      List<Machine> systems,
      Disks disks) {
    this.jar = jar;
    this.workload = workload;
    this.archive = archive;
    this.settings = settings;
    this.addresses = addresses;
    this.systems = systems;
    this.disks = disks;
  }

  /**
   * Prepares the files for the programs in the directory of a run. Takes seconds.
   *
   * @param systems the machines with a control plane node
   */
  static Programs prepare(
      Path run, List<Machine> systems, NodeSettings settings, Function<Machine, String> addressOf)
      throws IOException {
    Path jar = directory("mesh.dist").resolve("mesh.jar");
    if (!Files.isReadable(jar)) {
      throw new IOException(jar + " is not there; run `mvn package -DskipTests` first");
    }
    Path workload = WorkloadJar.make(directory("mesh.testClasses"), run.resolve("workload.jar"));
    Path archive = run.resolve("programs.jsa");
    List<String> warmUp = java();
    warmUp.addAll(
        List.of("-XX:ArchiveClassesAtExit=" + archive, "-cp", jar.toString(), MAIN, "warm-up"));
    new ProcessBuilder(warmUp)
        .redirectErrorStream(true)
        .redirectOutput(run.resolve("warm-up.log").toFile())
        .start()
        .onExit()
        .join();
    Map<Machine, String> addresses =
        Arrays.stream(Machine.values()).collect(Collectors.toMap(Function.identity(), addressOf));
    return new Programs(
        jar, workload, archive, settings, addresses, systems, new Disks(run, systems));
  }

  /** Returns the command for the node of this machine. */
  List<String> command(Machine machine) {
    List<String> command = java();
    command.add("-Dmesh.tolerated-silence=" + settings.silence().toMillis() + "ms");
    command.add("-XX:SharedArchiveFile=" + archive);
    command.add("-Dmesh.host.jvm.shared-archive=" + archive);
    command.addAll(List.of("-cp", jar + File.pathSeparator + workload));
    String address = addresses.get(machine);
    List<String> seeds = systems.equals(List.of(machine)) ? List.of() : seeds();
    if (machine.role() == Role.CLIENT) {
      command.addAll(List.of(ClientMain.class.getName(), address, PORT));
      command.addAll(seeds);
      return command;
    }
    String verb = machine.isSystem() ? "system" : "host";
    command.addAll(List.of(MAIN, verb, "--bind", address, "--port", PORT));
    seeds.forEach(seed -> command.addAll(List.of("--seed", seed)));
    if (machine.isSystem()) {
      command.addAll(List.of("--store", disks.store(machine).toString()));
    }
    settings.file().ifPresent(file -> command.addAll(List.of("--config", file.toString())));
    return command;
  }

  private List<String> seeds() {
    return systems.stream()
        .map(system -> "akka://mesh@" + addresses.get(system) + ":" + PORT)
        .toList();
  }

  private static List<String> java() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(OPTIONS);
    command.add("--sun-misc-unsafe-memory-access=allow");
    return command;
  }

  private static Path directory(String property) throws IOException {
    String value = System.getProperty(property);
    if (value == null) {
      throw new IOException("system property " + property + " is not set");
    }
    return Path.of(value).toAbsolutePath().normalize();
  }
}
