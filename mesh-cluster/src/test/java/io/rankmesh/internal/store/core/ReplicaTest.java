package io.rankmesh.internal.store.core;

import static io.rankmesh.internal.store.core.SimulatedNodes.names;
import static io.rankmesh.internal.store.core.SimulatedNodes.world;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.store.core.SimulatedNodes.Node;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A mesh of three nodes, and the mistakes of its operator. */
class ReplicaTest {
  private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

  private final SimulatedNodes nodes = new SimulatedNodes(3);
  private final Node a = nodes.all.get(0);
  private final Node b = nodes.all.get(1);
  private final Node c = nodes.all.get(2);
  private Leader leader;
  private StoredState first;

  @BeforeEach
  void createTheMesh() {
    first = takeOver(a);
    save(world("old"));
  }

  @Test
  @DisplayName("SA-19: a majority keeps the mesh, and each takeover has a higher epoch")
  void aMajorityContinues() {
    a.crash();
    StoredState second = takeOver(b);
    save(world("old", 1));
    save(world("old", 2));
    c.crash();
    c.start();
    StoredState third = takeOver(c);

    assertThat(third.worlds()).containsExactly(world("old", 2));
    assertThat(third.executionId()).isEqualTo(first.executionId());
    assertThat(List.of(first.epoch(), second.epoch(), third.epoch()))
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  @DisplayName("SA-19, SY-3: a minority can't save, and its change is never restored")
  void aMinorityCanDoNothing() {
    CompletableFuture<Void> save = leader.save(List.of(world("unheard")), Instant.EPOCH);
    nodes.settle(List.of(a));
    Leader next = b.lead();
    nodes.settle(List.of(b, c));
    assertThat(save).isNotDone();
    assertThat(next.state()).isCompleted();

    nodes.settle();

    assertThat(save).isCompletedExceptionally();
    assertThat(names(takeOver(a).worlds())).containsExactly("old");
  }

  @Test
  @DisplayName("SA-19: a node with the store of another mesh is refused, and it alone")
  void anotherMeshIsRefused() {
    restart(c, SimulatedNodes.otherMesh("other", LATER));
    Map<Integer, StoredData> files = Map.copyOf(c.disk);
    Leader foreign = c.lead();

    save(world("new"));

    assertThat(nodes.all).filteredOn(node -> node.isRefused).containsExactly(c);
    assertThat(foreign.state()).isNotDone();
    assertThat(c.disk).isEqualTo(files);
    assertThat(b.worldsOnDisk()).containsExactlyInAnyOrder("old", "new");
  }

  @Test
  @DisplayName("SA-19: without a majority for one mesh, nobody takes over or exits")
  void twoMeshesWait() {
    restart(a, Map.of());
    restart(b, b.disk);
    restart(c, SimulatedNodes.otherMesh("other", LATER));

    for (Node node : nodes.all) {
      assertThat(waitingTakeover(node))
          .contains("node-1 has " + first.executionId(), "node-2 has other");
    }
    assertThat(nodes.all).noneMatch(node -> node.isRefused);
    assertThat(b.warnings).anyMatch(warning -> warning.contains("node-2 to mesh other"));
  }

  @Test
  @DisplayName("SA-19: an empty and an outdated node wait for the third, and name it")
  void anEmptyNodeDoesNotCount() {
    saveWithoutC(world("new"));
    b.crash();
    restart(a, Map.of());

    assertThat(waitingTakeover(c)).contains("waiting for node-1,");
    assertThat(waitingTakeover(a)).contains("waiting for node-1,");

    b.start();
    assertThat(names(takeOver(a).worlds())).containsExactly("new", "old");
    assertThat(nodes.all).allMatch(node -> node.warnings.isEmpty());
  }

  @Test
  @DisplayName("SA-19: an empty node does not catch up with a leader that may have been replaced")
  void anEmptyNodeNeedsAConfirmedLeader() {
    Leader next = c.lead();
    nodes.settle(List.of(b, c));
    next.save(List.of(world("new")), Instant.EPOCH);
    nodes.settle(List.of(b, c));
    restart(b, Map.of());

    CompletableFuture<Void> save = leader.save(List.of(world("stale")), Instant.EPOCH);
    nodes.settle(List.of(a, b));

    assertThat(save).isNotDone();
    assertThat(b.isCaughtUp).isFalse();
  }

  @Test
  @DisplayName("SA-19: after a restart of all nodes, a restored backup rolls nothing back")
  void aRestoredBackupLosesNothing() {
    Map<Integer, StoredData> backup = Map.copyOf(a.disk);
    saveWithoutC(world("new"));
    b.crash();
    restart(a, backup);
    restart(c, c.disk);

    assertThat(waitingTakeover(a)).contains("node-1");

    b.start();
    assertThat(names(takeOver(a).worlds())).contains("new");
  }

  @Test
  @DisplayName("SA-19: a store that the mesh has gone on without loses, and its node warns")
  void aStoreThatWasGivenUpLoses() {
    saveWithoutC(world("old", 1));
    for (int failovers = 0; failovers < 5; failovers++) {
      b.lead();
      nodes.settle(List.of(a, b));
    }
    Map<Integer, StoredData> givenUp = Map.copyOf(b.disk);
    restart(a, Map.of());
    restart(b, Map.of());
    assertThat(takeOver(c).worlds()).containsExactly(world("old"));
    assertThat(c.warnings).hasSize(1);
    save(world("new"));

    restart(b, givenUp);
    nodes.settle();

    assertThat(takeOver(b).worlds()).containsExactly(world("new"), world("old"));
    assertThat(b.warnings).singleElement().asString().contains("world old");
  }

  @Test
  @DisplayName("SA-19: any majority with a forced node takes over")
  void aForcedNodeDoesNotWait() {
    restart(a, Map.of());
    b.crash();
    c.isForced = true;
    restart(c, c.disk);

    assertThat(names(takeOver(a).worlds())).containsExactly("old");
  }

  @Test
  @DisplayName(
      "SA-19: nodes without disks keep the state through a rolling restart, even a hasty one")
  void survivesARollingRestartWithoutDisks() {
    for (Node node : nodes.all) {
      node.crash();
      takeOver(node == c ? a : c);
      restart(node, Map.of());
      nodes.settle();
    }
    restart(a, Map.of());
    restart(b, Map.of());

    assertThat(names(takeOver(c).worlds())).containsExactly("old");
  }

  @Test
  @DisplayName("SA-19: a takeover adopts the newer copies of its own mesh from the hosts")
  void adoptsTheCopiesOfItsMesh() {
    Map<String, List<WorldRecord>> copies =
        Map.of(first.executionId(), List.of(world("old", 1)), "other", List.of(world("foreign")));
    Epoch seen = new Epoch(first.epoch().value() + 7);
    nodes.all.forEach(node -> restart(node, Map.of()));

    Leader next =
        a.replica.lead(
            new Leader.Takeover("new", LATER, List.of(first.executionId()), seen, copies));
    nodes.settle();

    StoredState state = next.state().getNow(null);
    assertThat(state.worlds()).containsExactly(world("old", 1));
    assertThat(state.executionId()).isEqualTo(first.executionId());
    assertThat(state.epoch()).isGreaterThan(seen);
  }

  @Test
  @DisplayName("SA-19: a node that starts among the hosts of another mesh is refused")
  void theHostsOfAnotherMeshRefuseANode() {
    restart(a, a.disk);

    Leader next =
        a.replica.lead(new Leader.Takeover("new", LATER, List.of("other"), new Epoch(1), Map.of()));
    nodes.settle();

    assertThat(a.isRefused).isTrue();
    assertThat(next.state()).isNotDone();
  }

  @Test
  @DisplayName("SA-17, SA-26: a stop reaches all nodes, and the next start knows unconfirmed hosts")
  void aStoppedMeshStartsAgain() {
    WorldRecord.UnconfirmedStop remains =
        new WorldRecord.UnconfirmedStop(List.of(new ClusterNode("host", 1)), Duration.ZERO, false);
    WorldRecord unconfirmed =
        new WorldRecord.Ended(
            world("old", 1).version(),
            new WorldId("old"),
            WorldUid.NONE,
            9,
            Instant.EPOCH,
            List.of(),
            Optional.of(remains));
    WorldRecord.Ending ending = new WorldRecord.Ending(Optional.empty(), true, Optional.empty());
    save(new WorldRecord.SystemEnding(unconfirmed.version(), WorldId.SYSTEM, ending));
    leader.save(List.of(unconfirmed, world("expired")), LATER);

    leader.stopMesh();
    nodes.settle();
    assertThat(nodes.all).allMatch(node -> node.hasMeshStopped);

    nodes.all.forEach(node -> restart(node, node.disk));
    assertThat(takeOver(b).worlds()).containsExactly(unconfirmed);
    assertThat(nodes.all).noneMatch(node -> node.hasMeshStopped);
  }

  @Test
  @DisplayName("SA-19: of simultaneous takeovers of empty nodes, one creates the mesh")
  void simultaneousTakeoversAgree() {
    nodes.all.forEach(node -> restart(node, Map.of()));

    List<Leader> rivals = Stream.of(a, b, c).map(Node::lead).toList();
    nodes.settle();

    assertThat(rivals)
        .anyMatch(rival -> rival.state().isDone() && !rival.state().isCompletedExceptionally());
    assertThat(nodes.all.stream().flatMap(Node::buckets).map(StoredData::mesh).distinct())
        .hasSize(1);
  }

  @Test
  @DisplayName("SA-19: a majority that has shrunk waits for a member that may have a change")
  void aShrunkMajorityLosesNothing() {
    SimulatedNodes five = new SimulatedNodes(5);
    List<Node> all = five.all;
    Leader before = all.get(0).lead();
    five.settle();
    before.save(List.of(world("new")), Instant.EPOCH);
    five.settle(all.subList(0, 3));
    all.subList(0, 2).forEach(Node::crash);
    five.configured = 3;

    Leader after = all.get(3).lead();
    five.settle(all.subList(3, 5), all.subList(2, 5));
    five.settle();

    assertThat(names(after.state().getNow(null).worlds())).containsExactly("new");
  }

  private StoredState takeOver(Node node) {
    leader = node.lead();
    nodes.settle();
    assertThat(leader.state()).isCompleted();
    return leader.state().join();
  }

  /** Returns why the takeover waits. */
  private String waitingTakeover(Node node) {
    Leader waiting = node.lead();
    nodes.settle();
    assertThat(waiting.state()).isNotDone();
    return waiting.obstacle().orElseThrow();
  }

  private void save(WorldRecord record) {
    CompletableFuture<Void> save = leader.save(List.of(record), Instant.EPOCH);
    nodes.settle();
    assertThat(save).isCompleted();
  }

  private void saveWithoutC(WorldRecord record) {
    CompletableFuture<Void> save = leader.save(List.of(record), Instant.EPOCH);
    nodes.settle(List.of(a, b));
    assertThat(save).isCompleted();
  }

  private static void restart(Node node, Map<Integer, StoredData> files) {
    Map<Integer, StoredData> next = Map.copyOf(files);
    node.crash();
    node.disk.clear();
    node.disk.putAll(next);
    node.start();
  }
}
