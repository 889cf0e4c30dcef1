package io.rankmesh.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The state after events. At first, train[0] and train[1] have joined, and train[2] has not. */
class SystemProjectionTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final Instant START = Instant.parse("2026-12-24T14:00:00Z");
  private static final String NODE = "akka://mesh@10.0.0.";

  private final SystemProjection state = new SystemProjection();
  private int seconds;

  @BeforeEach
  void create() {
    apply(current(new SystemSnapshot(List.of(), List.of(NODE + "1", NODE + "9"), "run", 1)));
    apply(new WorldEvent.Created(TRAIN, Shape.of(3)));
    join(0, 1);
    join(1, 2);
  }

  private static WorldEvent current(SystemSnapshot snapshot) {
    return new WorldEvent.Current(snapshot);
  }

  private void apply(WorldEvent event) {
    state.apply(event, START.plusSeconds(seconds++));
  }

  private void join(int rank, int start) {
    String node = NODE + start;
    apply(
        new WorldEvent.ProcJoined(
            TRAIN.proc(rank), new Incarnation(start, 1), node, 7, new ProcAddress(node + "/a#1")));
  }

  private void lose(int rank, ProcHealth health) {
    apply(new WorldEvent.ProcLost(TRAIN.proc(rank), health));
  }

  private static ProcHealth exited(int code) {
    return new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(code), List.of()));
  }

  private WorldSnapshot train() {
    return state.snapshot().worlds().get(0);
  }

  @Test
  @DisplayName("SY-6: procs with their own JVM count as ranks of their host, not as hosts")
  void countsNoJvmProcAsAHost() {
    for (int rank = 0; rank < 2; rank++) {
      String node = "akka://mesh@jvm:" + rank;
      apply(
          new WorldEvent.ProcJoined(
              TRAIN.proc(rank),
              new Incarnation(9, 1),
              node,
              7,
              new ProcAddress(node + "/a#1"),
              Optional.of(NODE)));
    }

    assertThat(train().hosts()).extracting(host -> host.node()).containsExactly(NODE);
    assertThat(state.snapshot().idleHosts()).noneMatch(node -> node.contains("jvm"));
  }

  @Test
  @DisplayName("SY-6: a world has its status, hosts, procs, and the ranks that have not joined")
  void showsWhatHasJoined() {
    assertThat(train().status()).isEqualTo(new WorldStatus.Unhealthy(START.plusSeconds(1)));
    assertThat(train().hosts())
        .extracting(host -> host.node())
        .containsExactly(NODE + "1", NODE + "2");
    assertThat(train().procs()).extracting(ProcInfo::pid).containsExactly(7L, 7L);
    assertThat(train().pending())
        .containsExactly(new PendingRanks(TRAIN.proc(2), 1, "has not joined"));
    assertThat(state.snapshot().idleHosts()).containsExactly(NODE + "9");
  }

  @Test
  @DisplayName("SY-6: failures remain after a recovery until the next failure")
  void knowsTheFailuresSinceTheWorldWasLive() {
    lose(0, exited(3));
    assertThat(train().procs().get(0).health()).isEqualTo(exited(3));
    join(0, 2);
    join(2, 2);
    apply(new WorldEvent.Live(TRAIN));
    assertThat(train().status()).isEqualTo(new WorldStatus.Live());
    assertThat(train().problems().first().map(RankFailure::rank)).contains(0);

    lose(1, exited(4));

    assertThat(train().problems().first().map(RankFailure::rank)).contains(1);
    assertThat(train().problems().groups()).hasSize(1);
  }

  @Test
  @DisplayName("SY-6: a rank that was stopped on request has not failed")
  void aRequestedRestartIsNoFailure() {
    lose(0, new ProcHealth.Restarting());
    lose(0, exited(143));

    assertThat(train().problems().isEmpty()).isTrue();
  }

  @Test
  @DisplayName("SA-29: a move shows no lost rank, and does not revive an earlier failure")
  void aMoveIsShownAsPlanned() {
    lose(0, exited(3));
    join(0, 2);
    join(2, 2);
    apply(new WorldEvent.Live(TRAIN));

    lose(1, new ProcHealth.Restarting());
    apply(new WorldEvent.Updating(TRAIN));

    assertThat(
            new OverviewReport(state.snapshot(), Map.of(), START.plusSeconds(3600)).report().text())
        .startsWith("train  UPDATING  2 of 3 ranks alive, 1 starting\nRECOVERED FROM")
        .doesNotContain("FAILURE", "lost", "unreachable");
  }

  @Test
  @DisplayName("SY-6: a full state replaces everything before it")
  void aFullStateReplacesEverything() {
    WorldId id = new WorldId("other");
    WorldSnapshot other =
        new WorldSnapshot(
            id,
            Shape.of(1),
            new WorldStatus.Live(),
            Labels.of("team", "a"),
            List.of(),
            List.of(),
            List.of(new PendingRanks(id.proc(0), 1, "waiting for a host")));
    apply(current(new SystemSnapshot(List.of(other), List.of(NODE + "3"), "run", 2)));

    assertThat(state.snapshot())
        .isEqualTo(new SystemSnapshot(List.of(other), List.of(NODE + "3"), "run", 2));
  }

  @Test
  @DisplayName("SY-6: a stopped world is gone, and its hosts are idle")
  void forgetsAStoppedWorld() {
    apply(new WorldEvent.Stopped(TRAIN));

    assertThat(state.snapshot().worlds()).isEmpty();
    assertThat(state.snapshot().idleHosts()).containsExactly(NODE + "1", NODE + "2", NODE + "9");
  }

  @Test
  @DisplayName("FA-21: a lost host is the cause, and keeps its ranks on the map until they move")
  void aLostHostKeepsItsRanks() {
    join(2, 2);
    lose(
        0,
        new ProcHealth.Exited(
            new ProcExit(new ProcExit.Outcome.Exited(1), List.of("Connection reset"))));
    lose(1, new ProcHealth.Expired(true, Optional.of(NODE + "2")));
    lose(2, new ProcHealth.Expired(true, Optional.of(NODE + "2")));

    Report lost = new OverviewReport(state.snapshot(), Map.of(), Map.of(), START).report();
    assertThat(lost.text())
        .containsPattern(
            "FIRST FAILURE  [0-9:.]+\n  host 10.0.0.2 was lost with ranks 1-2\n  then 1 more rank ")
        .contains("HOST  10.0.0.2 (lost): 2 lost (1-2)")
        .doesNotContain("same cause", "ANOTHER FAILURE");
    assertThat(lost.jsonLine())
        .contains(
            "{\"node\":\"" + NODE + "2\",\"ranks\":\"1-2\",\"states\":\"××\",\"lost\":true}",
            "\"cause\":\"host 10.0.0.2 was lost with ranks 1-2\",\"lostHost\":\"10.0.0.2\"");
    assertThat(WorldReport.of(train()).text())
        .containsPattern("lost, with train\\[1-2] +" + NODE + "2");

    join(1, 9);
    assertThat(LostHosts.of(train())).containsExactly(Map.entry(NODE + "2", RankSet.range(2, 3)));
  }
}
