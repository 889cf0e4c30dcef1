package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Programs that are restarted and moved between hosts. OperationsIT does so with actors. */
@Tag("faults")
class MovingRanksIT {
  @Test
  @DisplayName(
      "SA-26: ranks are restarted, moved, and leave a drained host, which ends; no old"
          + " process is left")
  void ranksMoveBetweenHosts() {
    try (RunningMesh mesh = new RunningMesh()) {
      create(mesh);
      List<Long> first = pids(mesh);
      String firstHost = hosts(mesh).keySet().iterator().next();
      assertThat(hosts(mesh)).isEqualTo(Map.of(firstHost, "0-1"));

      try (Program second = mesh.start("host")) {
        String secondHost = mesh.awaitHost(second);

        mesh.run("rank", "restart", "train[1]").succeeds();
        List<Long> restarted = pids(mesh);
        assertThat(restarted.get(0)).isEqualTo(first.get(0));
        assertHasEnded(first.get(1));
        assertThat(hosts(mesh)).isEqualTo(Map.of(firstHost, "0-1"));

        mesh.run("rank", "move", "train[1]", "--to", secondHost).succeeds();
        List<Long> moved = pids(mesh);
        assertThat(moved.get(0)).isEqualTo(first.get(0));
        assertHasEnded(restarted.get(1));
        assertThat(hosts(mesh)).isEqualTo(Map.of(firstHost, "0", secondHost, "1"));

        mesh.run("host", "drain", firstHost).succeeds();
        assertThat(pids(mesh).get(1)).isEqualTo(moved.get(1));
        assertThat(hosts(mesh)).isEqualTo(Map.of(secondHost, "0-1"));
        assertThat(mesh.host().awaitExit()).isZero();
        assertThat(mesh.host().left()).isEmpty();
      }
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("SA-26: a restart that has to wait for a host says so")
  void namesRanksThatWaitForAHost() {
    try (RunningMesh mesh = new RunningMesh()) {
      create(mesh);
      mesh.host().send(Signal.KILL);
      Waiting.until(
          "the loss of the host",
          () ->
              !mesh.run("world", "show", "train", "--json")
                  .json()
                  .get("hosts")
                  .findValuesAsText("lost")
                  .contains("false"));

      try (Program restart = mesh.start("rank", "restart", "train[0]")) {
        restart.stderr().awaitLine("train[0]: waiting for a host");
        try (Program next = mesh.start("host")) {
          RunningMesh.addressOf("host", next);
          assertThat(restart.awaitExit()).isZero();
        }
      }
    }
  }

  private static void create(RunningMesh mesh) {
    List<String> arguments = new ArrayList<>(List.of("world", "create", "train", "--shape=slot=2"));
    arguments.addAll(List.of("--procs-per-host=2", "--recovery=respawn"));
    arguments.addAll(List.of("--exec=sleep", "--arg=600"));
    mesh.run(arguments.toArray(String[]::new)).succeeds();
  }

  private static JsonNode world(RunningMesh mesh) {
    JsonNode world = mesh.run("world", "show", "train", "--json").succeeds().json();
    assertThat(world.get("status").asText()).isEqualTo("LIVE");
    return world;
  }

  /** Returns the process of each rank. */
  private static List<Long> pids(RunningMesh mesh) {
    return world(mesh).get("procs").findValues("pid").stream().map(JsonNode::asLong).toList();
  }

  /** Returns the ranks on each host of the world. */
  private static Map<String, String> hosts(RunningMesh mesh) {
    Map<String, String> ranks = new HashMap<>();
    world(mesh)
        .get("hosts")
        .forEach(host -> ranks.put(host.get("node").asText(), host.get("ranks").asText()));
    return ranks;
  }

  private static void assertHasEnded(long pid) {
    assertThat(ProcessHandle.of(pid).filter(ProcessHandle::isAlive)).isEmpty();
  }
}
