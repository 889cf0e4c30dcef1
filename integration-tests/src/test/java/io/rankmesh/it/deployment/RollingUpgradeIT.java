package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.NodeVersion;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.chaos.check.Counts;
import io.rankmesh.chaos.check.Verdict;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.it.Client;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.operations.CountedTraffic;
import io.rankmesh.it.operations.Counter;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.RankSet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The upgrade of a running mesh, in the order of docs/how-to/deploy.md. */
@Tag("faults")
class RollingUpgradeIT {
  private static final int NODES = 3;

  private final Installation before = Installation.earlier();
  private final Installation after = Installation.current();
  private final List<String> systems = addresses();
  private final List<String> hosts = addresses();
  private final Map<String, Program> running = new HashMap<>();

  @TempDir private Path directory;

  private static List<String> addresses() {
    return IntStream.generate(ReservedPorts::next)
        .limit(NODES)
        .mapToObj(port -> "akka://mesh@127.0.0.1:" + port)
        .toList();
  }

  @AfterEach
  void endAll() {
    running.values().forEach(Program::close);
  }

  @Test
  @DisplayName(
      "SY-7: an upgrade moves each rank once, and each cast meanwhile is received once; none is returned")
  void replacesNodesUnderTraffic() throws Exception {
    systems.forEach(node -> start(before, "system", node));
    systems.forEach(node -> awaitUp("system", node));
    hosts.forEach(node -> start(before, "host", node));
    hosts.forEach(node -> awaitUp("host", node));

    try (Client client = Client.of(systems.get(0))) {
      World world =
          client.world(
              WorldSpec.named("train")
                  .shape("host=2,slot=2")
                  .jvm("-XX:TieredStopAtLevel=1")
                  .code(Counter.copyCode(directory.resolve("code")))
                  .respawn());
      try (CountedTraffic traffic =
          new CountedTraffic(world, Ownership.restartOnFailure(), directory)) {
        FactLog.open(directory).add(new Fact.Reached(Fact.Milestone.STEADY, "before the upgrade"));
        for (String node : systems) {
          running.get(node).send(Signal.TERM);
          replace("system", node, Signal.TERM.exitCode());
          traffic.awaitAnswers();
        }
        Waiting.untilAsserted(() -> assertThat(versions(client)).hasSize(2));
        assertThat(before.start("world", "show", "train", "--seed", systems.get(0)).awaitExit())
            .isZero();

        for (String node : fewestRanksFirst(client)) {
          RunningMesh.runAt(systems.get(0), "host", "drain", node).succeeds();
          replace("host", node, 0);
          Waiting.until("the new host", () -> client.snapshot().idleHosts().contains(node));
          traffic.awaitAnswers();
        }
        Waiting.untilAsserted(() -> assertThat(versions(client)).hasSize(1));
        traffic.finish();
      }
    }
    Verdict verdict = CountedTraffic.judge(directory);
    Counts counts = verdict.counts();
    assertThat(verdict.passed()).as(verdict::text).isTrue();
    assertThat(counts.delivered()).isEqualTo(counts.sent());
    assertThat(counts.lives()).as("the driver, and two actors on each of four ranks").isEqualTo(9);
    Files.writeString(
        Path.of("target/upgrade.txt"), verdict.text().lines().findFirst().orElseThrow());
  }

  private void start(Installation version, String kind, String node) {
    String port = node.substring(node.lastIndexOf(':') + 1);
    List<String> arguments = new ArrayList<>(List.of(kind, "--port", port));
    systems.forEach(seed -> arguments.addAll(List.of("--seed", seed)));
    if (kind.equals("system")) {
      arguments.addAll(List.of("--store", directory.resolve("store-" + port).toString()));
    }
    running.put(node, version.start(arguments.toArray(String[]::new)));
  }

  private void awaitUp(String kind, String node) {
    assertThat(RunningMesh.addressOf(kind, running.get(node))).isEqualTo(node);
  }

  /** Waits for the end of the old program, and starts the new one in its place. */
  private void replace(String kind, String node, int exitCode) {
    assertThat(running.get(node).awaitExit()).isEqualTo(exitCode);
    start(after, kind, node);
    awaitUp(kind, node);
  }

  private static Set<String> versions(Client client) {
    return client.snapshot().nodes().orElseThrow().stream()
        .map(NodeVersion::version)
        .collect(Collectors.toSet());
  }

  private List<String> fewestRanksFirst(Client client) {
    return hosts.stream()
        .sorted(Comparator.comparing(node -> ranksOn(node, client).size()))
        .toList();
  }

  private static RankSet ranksOn(String node, Client client) {
    return client.snapshot().worlds().get(0).hosts().stream()
        .filter(host -> host.node().equals(node))
        .map(HostInfo::ranks)
        .findFirst()
        .orElseGet(RankSet::none);
  }
}
