package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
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

/**
 * Control plane nodes restart while the other nodes refuse connections. They can't tell whether
 * those have exited, or run behind a firewall.
 */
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
  @DisplayName("SY-8: all three nodes bring a mesh back, and fewer only if one is forced to")
  void recoversFromTheLossOfAMajority() {
    seeds = List.of(0, 1, 2);
    start(0).stderr().awaitLine("all control plane nodes (3) to create one; no reply from");
    start(1);
    start(2);
    seeds.forEach(node -> RunningMesh.addressOf("system", running.get(node)));
    createWorld();
    crash();

    assertThat(start(0).stderr().awaitLine("all control plane nodes (3)"))
        .contains("--force-new-cluster");
    start(1);
    start(2);
    assertHasWorld(2);
    crash();

    start(1);
    start(2, "--force-new-cluster");
    assertHasWorld(2);
    crash();

    start(2, "--force-new-cluster", "--nodes=1");
    assertHasWorld(2);
    startWithStore(0, "replacement");
    assertHasWorld(0);
  }

  @Test
  @DisplayName("SY-8: the first node of a mesh that has grown waits for the others and their state")
  void aGrownMeshNeedsItsMajority() throws IOException {
    seeds = List.of(0);
    start(0);
    start(1);
    RunningMesh.addressOf("system", running.get(1));
    createWorld();
    for (int node : List.of(0, 1)) {
      Waiting.untilAsserted(() -> assertThat(members(node)).content().contains(address(1 - node)));
    }
    crash();
    Files.copy(members(0), Files.createDirectory(directory.resolve("stale")).resolve("members"));

    startWithStore(0, "stale").stderr().awaitLine("waiting for a majority of its former control");
    start(1);
    assertHasWorld(0);
  }

  private Program start(int node, String... options) {
    return startWithStore(node, "store-" + node, options);
  }

  private Program startWithStore(int node, String store, String... options) {
    List<String> arguments = new ArrayList<>(List.of("system", "--port=" + ports[node]));
    arguments.add("--store=" + directory.resolve(store));
    seeds.forEach(seed -> arguments.add("--seed=" + address(seed)));
    arguments.addAll(List.of(options));
    running.put(node, Program.mesh(arguments.toArray(String[]::new)));
    return running.get(node);
  }

  private void createWorld() {
    running.put(HOST, Program.mesh("host", "--port=" + ports[HOST], "--seed", address(0)));
    RunningMesh.addressOf("host", running.get(HOST));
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

  private Path members(int node) {
    return directory.resolve("store-" + node).resolve("members");
  }

  private String address(int node) {
    return "akka://mesh@127.0.0.1:" + ports[node];
  }
}
