package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.nextIncarnationOf;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.system.JoinReply;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages from older incarnations, and addresses that are used again (SA-21). */
class LateMessagesTest {

  private final Scene scene = new Scene();

  @Test
  @DisplayName("SA-21: a join that arrives after its node was removed is refused")
  void aJoinAfterItsNodesRemovalIsRefused() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.nodeIsRemoved(ownNode(TRAIN_0));

    assertThat(scene.procJoins(TRAIN_0))
        .isInstanceOfSatisfying(
            JoinReply.Refused.class,
            refused -> assertThat(refused.refusal().reason()).contains("was removed"));
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-21: the removal of a node does not affect a newer node at the same address")
  void aNewerNodeIsNotAffected() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.procJoinsFrom(TRAIN_0, "same");
    scene.worlds.hosts().removed(new ClusterNode("same", /* uid= */ 99), scene.now);
    scene.worlds.hosts().unreachable(new ClusterNode("same", /* uid= */ 99), scene.now);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());

    scene.nodeIsRemoved("same");
    assertThat(scene.snapshot(TRAIN).procs().get(0).health()).isEqualTo(new ProcHealth.Expired());
  }

  @Test
  @DisplayName("SA-21: a late join does not revive a world that has ended")
  void aLateJoinDoesNotReviveAWorld() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.snapshots()).isEmpty();

    assertThat(scene.procJoinsAs(TRAIN_0, incarnation))
        .isInstanceOfSatisfying(
            JoinReply.Refused.class,
            refused ->
                assertThat(refused.refusal().toString())
                    .isEqualTo(
                        "proc train[0]: the world it was started for has stopped; stop this proc"));
    assertThat(scene.snapshots()).isEmpty();
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    assertThat(scene.procJoinsAs(TRAIN_0, incarnation)).isInstanceOf(JoinReply.Refused.class);
    assertThat(scene.procJoins(TRAIN_0)).isInstanceOf(JoinReply.Joined.class);
  }

  @Test
  @DisplayName("SA-21: a host that returns replaces its older incarnation, whose procs are lost")
  void aHostThatReturnsReplacesTheOldOne() {
    HostNode old = poolHost(HOST_A);
    scene.hostArrives(old);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.procJoinsFrom(TRAIN_0, HOST_A);
    scene.hostArrives(nextIncarnationOf(old));

    assertThat(scene.snapshot(TRAIN).procs().get(0).health())
        .isEqualTo(new ProcHealth.Expired(Optional.of(HOST_A)));
    assertThat(scene.snapshot(TRAIN).pending().get(0).activity())
        .startsWith("lost before it joined");
    assertThat(scene.snapshot(TRAIN).hosts()).isEmpty();
    assertThat(scene.startRequests()).as("each rank is scheduled once").hasSize(1);
  }

  @Test
  @DisplayName("SA-21: the late removal of an older host does not affect the new one")
  void theLateRemovalOfAnOlderHostDoesNotAffectTheNewOne() {
    HostNode old = poolHost(HOST_A);
    scene.hostArrives(old);
    scene.hostArrives(nextIncarnationOf(old));
    scene.nodeIsRemoved(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::host)
        .containsExactly(nextIncarnationOf(old));
  }

  @Test
  @DisplayName("SA-21: the announcement of an older host is ignored")
  void anOldAnnouncementChangesNothing() {
    HostNode old = poolHost(HOST_A);
    scene.hostArrives(nextIncarnationOf(old));
    scene.hostArrives(old);
    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::host)
        .containsExactly(nextIncarnationOf(old));
  }

  @Test
  @DisplayName("SA-6: a dedicated host that returns keeps its host rank and starts no rank again")
  void aDedicatedHostThatReturnsStartsNothingTwice() {
    HostNode old = dedicatedHost(HOST_A, TRAIN, /* hostRank= */ 0);
    scene.hostArrives(old);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    assertThat(scene.hostArrives(nextIncarnationOf(old))).isEmpty();

    assertThat(scene.snapshot(TRAIN).hosts()).hasSize(1);
    assertThat(scene.startRequests()).containsExactly("a: train[0] train[1]");
  }

  @Test
  @DisplayName("SA-6: a host that returns before the creation of its world receives its ranks")
  void aHostThatReturnsBeforeTheCreationIsUsed() {
    HostNode old = dedicatedHost(HOST_A, TRAIN, /* hostRank= */ 0);
    scene.hostArrives(old);
    scene.nodeIsRemoved(HOST_A);
    scene.hostArrives(nextIncarnationOf(old));
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));

    assertThat(scene.startRequests()).containsExactly("a: train[0] train[1]");
  }

  @Test
  @DisplayName("SA-21: a late announcement does not bring a removed host back")
  void aRemovedHostGetsNoRanks() {
    scene.hostsArrive(HOST_A);
    scene.nodeIsRemoved(HOST_A);

    scene.hostListsNoProcs(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(scene.startRequests()).isEmpty();
  }

  @Test
  @DisplayName("SA-21: the silence of an older incarnation does not affect its successor")
  void theSilenceOfAnOlderIncarnationIsIgnored() {
    scene.createWorld(world(TRAIN).ranks(1));
    scene.procJoinsAs(TRAIN_0, /* incarnation= */ 6);

    scene.effectsOf(worlds ->
        worlds
            .procs()
            .responsiveness(TRAIN_0, /* incarnation= */ 5, /* isResponsive= */ false, scene.now));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-19: the ranks of a drained host stay alive if it ignores the request to shut down")
  void anIgnoredStopEndsNoRank() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestForcedDrain(HOST_A);
    Effect.StopHost stop = scene.effects(Effect.StopHost.class).get(0);

    scene.effectsOf(worlds ->
        worlds.hosts().stopped(stop, HostStopResult.ignored(HOST_A, "old epoch"), scene.now));

    assertThat(scene.snapshot(TRAIN).procs().get(0).health()).isEqualTo(new ProcHealth.Alive());
  }
}
