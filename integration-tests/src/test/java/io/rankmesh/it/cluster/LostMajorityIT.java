package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mesh loses control plane nodes for good, and changes their number. */
@Tag("faults")
class LostMajorityIT {
  private static final int HOST = 3;

  private final int[] ports = IntStream.generate(ReservedPorts::next).limit(4).sorted().toArray();
  private final Map<Integer, Program> running = new HashMap<>();
  private List<Integer> seeds = List.of();

  @TempDir private Path directory;

  @AfterEach
  void killAll() {
    running.values().forEach(Program::close);
    running.clear();
  }

  @Test
  @DisplayName("SY-8, SA-27: two of three nodes bring a mesh back, and one does after a restore")
  void recoversFromTheLossOfAMajority() {
    seeds = List.of(0, 1, 2);
    seeds.forEach(this::start);
    seeds.forEach(node -> RunningMesh.addressOf("system", running.get(node)));
    createWorld();
    crash();

    assertThat(start(2).stderr().awaitLine("a majority of the control plane nodes (3)"))
        .contains("mesh restore");
    start(1);
    assertHasWorld(2);
    crash();

    seeds = List.of(2);
    assertIsRefused(start(2), "--nodes 3");
    restore("store-2", "restored", 1);
    startWithStore(2, "restored");
    assertHasWorld(2);

    seeds = List.of(0, 1, 2);
    assertIsRefused(start(0), "belongs to mesh");
    assertHasWorld(2);
  }

  @Test
  @Tag("nightly")
  @DisplayName("SY-8, SA-27: a mesh grows through a backup, and its old host is told to exit")
  void growsThroughABackup() {
    seeds = List.of(0);
    start(0);
    createWorld();
    RunningMesh.runAt(address(0), "backup", directory.resolve("backup").toString()).succeeds();
    running.get(0).send(Signal.TERM);
    running.get(0).awaitExit();

    restore("backup", "restored", 3);
    seeds = List.of(0, 1, 2);
    startWithStore(0, "restored");
    start(1);
    start(2);

    assertThat(running.get(HOST).awaitExit()).isEqualTo(1);
    assertThat(running.get(HOST).stderr().text()).contains("restored mesh");
    startHost();
    Waiting.untilAsserted(() ->
        assertThat(RunningMesh.runAt(address(1), "world", "show", "w").stdout())
            .contains("world w is LIVE"));
  }

  private void restore(String source, String store, int nodes) {
    try (Program restore =
        Program.mesh(
            "restore",
            directory.resolve(source).toString(),
            "--store=" + directory.resolve(store),
            "--nodes=" + nodes)) {
      assertThat(restore.awaitExit()).isZero();
    }
  }

  private static void assertIsRefused(Program node, String reason) {
    assertThat(node.awaitExit()).isEqualTo(1);
    assertThat(node.stderr().text()).contains(reason);
    assertThat(node.stdout().text()).doesNotContain("is up");
  }

  private Program start(int node) {
    return startWithStore(node, "store-" + node);
  }

  private Program startWithStore(int node, String store) {
    List<String> arguments = new ArrayList<>(List.of("system", "--port=" + ports[node]));
    arguments.add("--store=" + directory.resolve(store));
    seeds.forEach(seed -> arguments.add("--seed=" + address(seed)));

    running.put(node, Program.mesh(arguments.toArray(String[]::new)));
    return running.get(node);
  }

  private void startHost() {
    running.put(HOST, Program.mesh("host", "--port=" + ports[HOST], "--seed", address(0)));
    RunningMesh.addressOf("host", running.get(HOST));
  }

  private void createWorld() {
    startHost();
    RunningMesh.runAt(address(0), "world", "create", "w", "--shape=slot=1", "--recovery=respawn")
        .succeeds();
  }

  /** Kills all nodes, none of which sees the exit of another. */
  private void crash() {
    running.values().forEach(node -> node.send(Signal.STOP));
    running.values().forEach(node -> node.send(Signal.KILL));
    running.values().forEach(Program::awaitExit);
    killAll();
  }

  private void assertHasWorld(int node) {
    String seed = RunningMesh.addressOf("system", running.get(node));
    assertThat(RunningMesh.runAt(seed, "world", "list").succeeds().stdout())
        .anyMatch(line -> line.startsWith("w "));
  }

  private String address(int node) {
    return "akka://mesh@127.0.0.1:" + ports[node];
  }
}
