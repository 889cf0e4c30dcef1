package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.anotherLife;
import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.request;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.topology.ProcId;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages from older incarnations, and addresses that are used again (SA-21). */
class LateMessagesTest {
  private static final ProcId FIRST = TRAIN.proc(0);

  private final Scene scene = new Scene();

  @Test
  @DisplayName("SA-21: a join that arrives after its node was removed is refused")
  void aJoinAfterItsNodesRemovalIsRefused() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.removed(ownNode(FIRST));

    assertThat(scene.join(FIRST, scene.incarnationOf(FIRST)))
        .isInstanceOfSatisfying(
            JoinReply.Refused.class,
            refused -> assertThat(refused.refusal().reason()).contains("was removed"));
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-21: the removal of a node does not affect a newer node at the same address")
  void aNewerNodeIsNotAffected() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.join(request(FIRST, scene.incarnationOf(FIRST), "same"));
    scene.worlds.hosts().removed(new ClusterNode("same", 99), scene.now);
    scene.worlds.hosts().unreachable(new ClusterNode("same", 99), scene.now);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());

    scene.removed("same");
    assertThat(scene.snapshot(TRAIN).procs().get(0).health()).isEqualTo(new ProcHealth.Expired());
  }

  @Test
  @DisplayName("SA-21: a late join does not revive a world that has ended")
  void aLateJoinDoesNotReviveAWorld() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    long incarnation = scene.incarnationOf(FIRST);
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.snapshots()).isEmpty();

    assertThat(scene.join(FIRST, incarnation))
        .isInstanceOfSatisfying(
            JoinReply.Refused.class,
            refused ->
                assertThat(refused.refusal().toString())
                    .isEqualTo(
                        "proc train[0]: the world it was started for has stopped; stop this proc"));
    assertThat(scene.snapshots()).isEmpty();
    scene.create(TRAIN, 2, 2);
    assertThat(scene.join(FIRST, incarnation)).isInstanceOf(JoinReply.Refused.class);
    assertThat(scene.join(FIRST, scene.incarnationOf(FIRST))).isInstanceOf(JoinReply.Joined.class);
  }

  @Test
  @DisplayName("SA-21: a host that returns replaces its older incarnation, whose procs are lost")
  void aHostThatReturnsReplacesTheOldOne() {
    HostNode old = poolHost("h");
    scene.arrives(old);
    scene.create(TRAIN, 2, 2);
    scene.join(request(FIRST, scene.incarnationOf(FIRST), "h"));
    scene.arrives(anotherLife(old));

    assertThat(scene.snapshot(TRAIN).procs().get(0).health())
        .isEqualTo(new ProcHealth.Expired(Optional.of("h")));
    assertThat(scene.snapshot(TRAIN).pending().get(0).activity())
        .startsWith("lost before it joined");
    assertThat(scene.snapshot(TRAIN).hosts()).isEmpty();
    assertThat(scene.spawned()).as("each rank is scheduled once").hasSize(1);
  }

  @Test
  @DisplayName("SA-21: the late removal of an older host does not affect the new one")
  void theLateRemovalOfAnOlderHostDoesNotAffectTheNewOne() {
    HostNode old = poolHost("h");
    scene.arrives(old);
    scene.arrives(anotherLife(old));
    scene.removed("h");
    scene.create(TRAIN, 1, 1);

    assertThat(scene.all(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::host)
        .containsExactly(anotherLife(old));
  }

  @Test
  @DisplayName("SA-21: the announcement of an older host is ignored")
  void anOldAnnouncementChangesNothing() {
    HostNode old = poolHost("h");
    scene.arrives(anotherLife(old));
    scene.arrives(old);
    scene.create(TRAIN, 1, 1);

    assertThat(scene.all(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::host)
        .containsExactly(anotherLife(old));
  }

  @Test
  @DisplayName("SA-6: a dedicated host that returns keeps its host rank and starts no rank again")
  void aDedicatedHostThatReturnsStartsNothingTwice() {
    HostNode old = dedicatedHost("h", TRAIN, 0);
    scene.arrives(old);
    scene.create(TRAIN, 2, 2);
    assertThat(scene.arrives(anotherLife(old))).isEmpty();

    assertThat(scene.snapshot(TRAIN).hosts()).hasSize(1);
    assertThat(scene.spawned()).containsExactly("h: train[0] train[1]");
  }

  @Test
  @DisplayName("SA-6: a host that returns before the creation of its world receives its ranks")
  void aHostThatReturnsBeforeTheCreationIsUsed() {
    HostNode old = dedicatedHost("h", TRAIN, 0);
    scene.arrives(old);
    scene.removed("h");
    scene.arrives(anotherLife(old));
    scene.create(TRAIN, 2, 2);

    assertThat(scene.spawned()).containsExactly("h: train[0] train[1]");
  }

  @Test
  @DisplayName("SA-21: a late announcement does not bring a removed host back")
  void aRemovedHostGetsNoRanks() {
    scene.poolHosts("p");
    scene.removed("p");

    scene.lists("p");
    scene.create(TRAIN, 1, 1);

    assertThat(scene.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-21: the silence of an older incarnation does not affect its successor")
  void theSilenceOfAnOlderIncarnationIsIgnored() {
    scene.create(TRAIN, 1, 1);
    scene.join(FIRST, 6);

    scene.effectsOf(worlds -> worlds.procs().responsiveness(FIRST, 5, false, scene.now));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-19: a drained host that has ignored its stop keeps its ranks")
  void anIgnoredStopEndsNoRank() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.join(TRAIN, 1);
    scene.forceDrain("p");
    Effect.StopHost stop = scene.all(Effect.StopHost.class).get(0);

    scene.effectsOf(
        worlds ->
            worlds.hosts().stopped(stop, HostStopResult.ignored("p", "old epoch"), scene.now));

    assertThat(scene.snapshot(TRAIN).procs().get(0).health()).isEqualTo(new ProcHealth.Alive());
  }
}
