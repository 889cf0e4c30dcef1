package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.chaos.lab.Netlab;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on separate machines that look dead to each other, but are running. */
@Tag("faults")
class PartitionsIT {
  /** Outlasts a stall of the machine. The lease of a host is then 18 s. */
  private static final Installation MESH =
      Installation.current()
          .with(
              "akka.cluster.failure-detector.acceptable-heartbeat-pause=11s",
              "mesh.tolerated-silence=10s");

  /** Appends its fencing token to a file until it is killed. */
  private static final String WRITER =
      "trap '' TERM; while :; do echo $%s >>\"$1\"; sleep 0.1; done"
          .formatted(ProcEnvironment.INCARNATION);

  private static final int SOME_WRITES = 10;

  /** These take longer than the replacement of a program after the removal of its host. */
  private static final int WRITES_BEYOND_THE_LEASE = 300;

  private static Netlab lab;

  @TempDir private Path directory;
  private final List<Program> programs = new ArrayList<>();

  @BeforeAll
  static void openLab() {
    try {
      lab = Netlab.open();
    } catch (Netlab.Missing e) {
      throw Prerequisites.missing(e.getMessage());
    }
  }

  @AfterEach
  void close() {
    programs.forEach(Program::close);
    lab.close();
  }

  @Test
  @DisplayName(
      "SY-3: a minority behind a rejecting firewall waits, exits when it learns of its removal, and creates no second cluster")
  void onlyTheMajorityContinues() {
    lab.up(List.of("s1", "s2", "s3", "h1", "h2"));
    String[] seeds = {"s1", "s2", "s3"};
    Program s1 = system("s1", seeds);
    Program s2 = system("s2", seeds);
    Program s3 = system("s3", seeds);
    awaitUp(s1, s2, s3);
    Program h1 = host("h1", seeds);
    awaitUp(h1, host("h2", seeds));
    run("s2", "world", "create", "before", "--shape=host=2", "--procs-per-host=1", "--procs=local");

    lab.run("reject", "s1,h1|s2,s3,h2");

    List.of(s1, h1).forEach(node -> node.stderr().awaitLine(" is waiting for the control plane"));
    Waiting.until(
        "the new leader waits for the lease of h1",
        () -> Stream.of(s2, s3).anyMatch(node -> node.stderr().text().contains("for the lease")));
    s1.close();
    Program restarted = system("s1", seeds);
    restarted.stderr().awaitLine("system: waiting for");
    run("s2", "world", "create", "ledger", "--shape=slot=1", "--procs=local");
    assertThat(restarted.stdout().text()).doesNotContain(" is up at ");

    lab.run("heal");

    assertThat(h1.awaitExit()).isOne();
    awaitUp(restarted);
    assertThat(run("s1", "world", "show", "ledger")).contains("world ledger is LIVE");
  }

  @Test
  @DisplayName(
      "SA-14: the program of a paused host stops before it is replaced; one without respawn runs on")
  void aRankOfAPausedHostNeverRunsTwice() throws IOException {
    lab.up(List.of("s1", "h1", "h2"));
    awaitUp(system("s1"));
    Program h1 = host("h1", "s1");
    awaitUp(h1);
    Path leased = startWriter("leased", "respawn");
    Path unleased = startWriter("unleased", "evict");
    awaitUp(host("h2", "s1"));

    h1.send(Signal.STOP);

    Waiting.until("a second writer", () -> writers(leased).size() > 1);
    awaitWrites(unleased, SOME_WRITES);

    h1.send(Signal.CONT);

    assertThat(h1.awaitExit()).isOne();
    awaitWrites(leased, SOME_WRITES);
    assertThat(writers(leased)).hasSize(2).isSorted();
    assertThat(writers(unleased)).hasSize(1);
  }

  @Test
  @Tag("nightly")
  @DisplayName("SY-3: a sole control plane and most of its hosts wait for each other")
  void nothingIsReplacedWithoutAQuorum() throws IOException {
    lab.up(List.of("s1", "h1", "h2", "h3"));
    Program s1 = system("s1");
    awaitUp(s1);
    Program h1 = host("h1", "s1");
    awaitUp(h1);
    Path writes = startWriter("leased", "respawn");
    awaitUp(host("h2", "s1"), host("h3", "s1"));
    long ofSystem = waits(s1);
    long ofHost = waits(h1);

    lab.run("reject", "s1,h3|h1,h2", "icmp");

    Waiting.until("both sides wait", () -> waits(s1) > ofSystem && waits(h1) > ofHost);
    awaitWrites(writes, WRITES_BEYOND_THE_LEASE);

    lab.run("heal");

    run("s1", "world", "create", "after", "--shape=host=3", "--procs-per-host=1", "--procs=local");
    awaitLive("s1", "leased");
    awaitWrites(writes, SOME_WRITES);
    assertThat(writers(writes)).hasSize(1);
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "SY-8: a rank outlives the loss of most and of all control plane nodes, which return at new addresses")
  void aRankOutlivesItsControlPlane() throws IOException {
    lab.up(List.of("s1", "s2", "s3", "t1", "t2", "t3", "h1"));
    String[] seeds = {"s1", "s2", "s3"};
    List<Program> first = Stream.of(seeds).map(machine -> system(machine, seeds)).toList();
    first.forEach(PartitionsIT::awaitUp);
    Program host = host("h1", seeds);
    awaitUp(host);
    Path writes = startWriter("leased", "respawn");
    for (String store : seeds) {
      Waiting.untilAsserted(() ->
          assertThat(directory.resolve(store).resolve("members"))
              .content()
              .contains(lab.addressOf("h1")));
    }

    crash(first.get(1), first.get(2));
    awaitWrites(writes, WRITES_BEYOND_THE_LEASE);
    Program t2 = successor("s2", "t2", "s1", "t2", "t3");
    Program t3 = successor("s3", "t3", "s1", "t2", "t3");
    awaitUp(t2, t3);
    awaitLive("t2", "leased");

    crash(first.get(0), t2, t3);
    awaitUp(
        successor("s1", "t1", "t1", "s2", "s3"),
        successor("s2", "s3", "t1", "s2", "s3"),
        successor("s3", "s2", "t1", "s2", "s3"));
    awaitLive("t1", "leased");

    awaitWrites(writes, SOME_WRITES);
    assertThat(writers(writes)).hasSize(1);
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "SY-8: a control plane and half of the hosts restart at their addresses, and join the other half")
  void aRebootCostsTheOtherHostNothing() throws IOException {
    lab.up(List.of("s1", "h1", "h2"));
    Program s1 = system("s1");
    awaitUp(s1);
    awaitUp(host("h1", "s1"));
    Path writes = startWriter("unleased", "evict");
    List<String> fixedPort = List.of("host", "--port=25521");
    Program h2 = start("h2", fixedPort, "s1");
    awaitUp(h2);

    crash(s1, h2);
    awaitUp(system("s1"), start("h2", fixedPort, "s1"));

    awaitLive("s1", "unleased");
    awaitWrites(writes, SOME_WRITES);
    assertThat(writers(writes)).hasSize(1);
  }

  @Test
  @DisplayName("SY-3: a host that stops in order while another is silent does not count as lost")
  void aStoppedHostCountsAsExited() throws IOException {
    lab.up(List.of("s1", "h1", "h2", "h3"));
    awaitUp(system("s1"), host("h1", "s1"));
    Path writes = startWriter("leased", "respawn");
    Program h2 = host("h2", "s1");
    awaitUp(h2, host("h3", "s1"));

    lab.run("isolate", "h1");
    h2.send(Signal.TERM);

    Waiting.until("a second writer", () -> writers(writes).size() > 1);
    awaitWrites(writes, SOME_WRITES);
    assertThat(writers(writes)).hasSize(2).isSorted();
  }

  private static void crash(Program... nodes) {
    Stream.of(nodes).forEach(node -> node.send(Signal.KILL));
    Stream.of(nodes).forEach(Program::awaitExit);
  }

  private void awaitLive(String machine, String world) {
    Waiting.untilAsserted(() ->
        assertThat(run(machine, "world", "show", world)).contains("world " + world + " is LIVE"));
  }

  /** Starts a control plane node with the store of another machine. */
  private Program successor(String store, String machine, String... seeds) {
    return start(machine, List.of("system", "--store=" + directory.resolve(store)), seeds);
  }

  private Program system(String machine, String... seeds) {
    return successor(machine, machine, seeds);
  }

  private Program host(String machine, String... seeds) {
    return start(machine, List.of("host"), seeds);
  }

  /** Runs a command against the control plane node of this machine, and returns its output. */
  private String run(String machine, String... arguments) {
    Program command = start(machine, List.of(arguments), machine);
    assertThat(command.awaitExit()).as("exit code of %s", command).isZero();
    return command.stdout().text();
  }

  private Program start(String machine, List<String> command, String... seeds) {
    List<String> arguments = new ArrayList<>(command);
    arguments.add("--bind=" + lab.addressOf(machine));
    for (String seed : seeds) {
      arguments.add("--seed=" + lab.addressOf(seed) + ":25520");
    }
    Program program = MESH.startOn(lab.on(machine), arguments.toArray(String[]::new));
    programs.add(program);
    return program;
  }

  private static void awaitUp(Program... nodes) {
    for (Program node : nodes) {
      node.stdout().awaitLine(" is up at ");
    }
  }

  /** Counts the reports of a node that it is waiting for the other side. */
  private static long waits(Program node) {
    return node.stderr().lines().stream().filter(line -> line.contains(" is waiting for ")).count();
  }

  /** Creates a world with one writer, and returns its file. */
  private Path startWriter(String world, String recovery) throws IOException {
    Path script = Files.writeString(directory.resolve(world + ".sh"), WRITER);
    Path file = Files.createFile(directory.resolve(world));
    run(
        "s1",
        "world",
        "create",
        world,
        "--shape=slot=1",
        "--recovery=" + recovery,
        "--exec=sh",
        "--arg=" + script,
        "--arg=" + file);
    awaitWrites(file, 1);
    return file;
  }

  private static void awaitWrites(Path file, int more) {
    int wanted = tokens(file).size() + more;
    Waiting.until(more + " more writes to " + file, () -> tokens(file).size() >= wanted);
  }

  /** Returns a token for each change of the writer. */
  private static List<Long> writers(Path file) {
    List<Long> writers = new ArrayList<>();
    for (long token : tokens(file)) {
      if (writers.isEmpty() || writers.getLast() != token) {
        writers.add(token);
      }
    }
    return writers;
  }

  private static List<Long> tokens(Path file) {
    try {
      String text = Files.readString(file);
      return text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Long::valueOf).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
