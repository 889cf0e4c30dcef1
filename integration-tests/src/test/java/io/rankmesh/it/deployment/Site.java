package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.chaos.lab.Netlab;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Machines with an installed mesh, which are set up as {@code site/enter.sh} describes. */
final class Site implements AutoCloseable {
  private static final String USER = Long.toString(3_000_000 + ProcessHandle.current().pid());
  private static final Path SOURCES =
      Path.of(System.getProperty("mesh.checkout"), "integration-tests/src/test/resources/site");

  private final List<String> machines;
  private final Netlab lab;
  private final Path directory;
  private final List<Program> programs = new ArrayList<>();

  Site(String... machines) throws IOException {
    this.machines = List.of(machines);
    Prerequisites.program("cc", "gcc");
    try {
      lab = Netlab.open();
    } catch (Netlab.Missing e) {
      throw Prerequisites.missing(e.getMessage());
    }
    lab.up(this.machines);
    directory = Files.createTempDirectory(Path.of("/var/tmp"), "site");
    asRoot(
        """
        cp -rL "$1" mesh && rm -rf mesh/cds
        cc -shared -fPIC -o locks.so "$2"
        cp "$(dirname "$4")"/*.conf .
        mkdir java
        chmod -R a+rX .
        mkdir -m 700 home && chown "$3" home
        """,
        Distribution.directory(),
        SOURCES.resolve("locks.c"),
        USER,
        System.getProperty("config.file"));
    this.machines.forEach(machine -> limitToOneCpu(cgroupOf(machine)));
  }

  private Path cgroupOf(String machine) {
    Path version1 = Path.of("/sys/fs/cgroup/cpu");
    Path root = Files.exists(version1) ? version1 : Path.of("/sys/fs/cgroup");
    return root.resolve(directory.getFileName() + "-" + machine);
  }

  private void limitToOneCpu(Path cgroup) {
    asRoot(
        """
        mkdir "$1" || exit 0
        # By default, the whole machine would weigh as much as one thread of another test.
        echo 10240 >"$1/cpu.shares" || echo 1000 >"$1/cpu.weight" || :
        echo 100000 >"$1/cpu.cfs_quota_us" || echo 100000 >"$1/cpu.max" || rmdir "$1"
        """,
        cgroup);
  }

  private void asRoot(String script, Object... arguments) {
    List<String> command = new ArrayList<>(List.of("sh", "-ec", script, "sh"));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    try (Program shell = Program.start(directory, Map.of(), command)) {
      assertThat(shell.awaitExit()).isZero();
    }
  }

  /** Returns the working and home directory of all commands. */
  Path home() {
    return directory.resolve("home");
  }

  String addressOf(String machine) {
    return lab.addressOf(machine);
  }

  /** Runs a line of the user's shell on a machine, until it exits or the site is closed. */
  Program start(String machine, String line) {
    List<String> command = new ArrayList<>(lab.on(machine));
    command.addAll(List.of("unshare", "--mount", "--uts", "sh"));
    Stream.of(SOURCES.resolve("enter.sh"), directory, machine, cgroupOf(machine), "sh", "-c", line)
        .map(Object::toString)
        .forEach(command::add);
    Map<String, String> variables =
        Map.of(
            "PATH",
            directory.resolve("mesh/bin") + ":/usr/bin:/bin:/usr/sbin:/sbin",
            "JAVA_HOME",
            Distribution.javaHome().toString(),
            "JDK_JAVA_OPTIONS",
            "-XX:TieredStopAtLevel=1 -Dmesh.tls=auto -Dmesh.client.inspect-timeout=1m -Dconfig.file="
                + directory.resolve("timeouts.conf"),
            "MESH_BIND",
            addressOf(machine));
    Program program = Program.start(directory, variables, command);
    programs.add(program);
    return program;
  }

  /** Runs a line that must succeed, and returns its output. */
  List<String> run(String machine, String line) {
    Program program = start(machine, line);
    assertThat(program.awaitExit()).as(line).isZero();
    return program.stdout().lines();
  }

  @Override
  public void close() {
    programs.forEach(Program::close);
    lab.close();
    machines.forEach(machine -> cgroupOf(machine).toFile().delete());
    asRoot("rm -rf \"$1\"", directory);
  }
}
