package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_C;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostArrivalTest {
  private final Scene scene = new Scene();

  @Test
  @DisplayName(
      "SA-4: the world of a dedicated host that arrives first is shown as awaiting creation")
  void aDedicatedHostMakesAWorldThatAwaitsCreation() {
    assertThat(scene.hostArrives(dedicatedHost("dedicated-1", TRAIN, /* hostRank= */ 1))).isEmpty();

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.AwaitingCreation());
    assertThat(scene.snapshot(TRAIN).hosts())
        .containsExactly(new HostInfo(HostId.of(TRAIN, 1), "dedicated-1", RankSet.none()));
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-6: dedicated hosts that arrived first receive their ranks when the world is created")
  void hostsBeforeTheWorldGetTheirRanksAtCreation() {
    scene.hostArrives(dedicatedHost("dedicated-1", TRAIN, /* hostRank= */ 1));
    scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0));
    scene.createWorld(world(TRAIN).ranks(5).perHost(3));

    assertThat(scene.startRequests())
        .containsExactly(
            "dedicated-0: train[0] train[1] train[2]", "dedicated-1: train[3] train[4]");
  }

  @Test
  @DisplayName("SA-6: dedicated hosts that arrive later receive their ranks immediately")
  void hostsAfterTheWorldGetTheirRanksAtOnce() {
    scene.createWorld(world(TRAIN).ranks(5).perHost(3));
    assertThat(scene.startRequests()).isEmpty();

    scene.hostArrives(dedicatedHost("dedicated-1", TRAIN, /* hostRank= */ 1));
    assertThat(scene.startRequests()).containsExactly("dedicated-1: train[3] train[4]");
    scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0));
    assertThat(scene.startRequests())
        .hasSize(2)
        .contains("dedicated-0: train[0] train[1] train[2]");
  }

  @Test
  @DisplayName("SA-6: a start request contains the world's environment and shape")
  void spawnsWithEnvironmentAndShape() {
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.hostArrives(poolHost(HOST_A));

    assertThat(scene.effects(Effect.SpawnProcs.class))
        .singleElement()
        .satisfies(spawn -> {
          assertThat(spawn.host()).isEqualTo(poolHost(HOST_A));
          assertThat(spawn.procs().world()).isEqualTo(TRAIN);
          assertThat(spawn.environment()).isEqualTo(Scene.JVM);
          assertThat(spawn.shape()).isEqualTo(world(TRAIN).ranks(2).perHost(2).request().shape());
          assertThat(spawn.procs().incarnation()).isEqualTo(scene.now.toEpochMilli());
        });
  }

  @Test
  @DisplayName("SA-6: each host is scheduled once, even if it announces itself repeatedly")
  void aHostThatRepeatsItselfIsScheduledOnce() {
    scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0));
    scene.hostArrives(poolHost(HOST_A));
    scene.createWorld(world(TRAIN).ranks(2).perHost(1));
    scene.forgetEffects();

    assertThat(scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0))).isEmpty();
    assertThat(scene.hostArrives(poolHost(HOST_A))).isEmpty();
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-6: a second host with the same id is refused, and the first one stays")
  void theFirstHostOfAnIdStays() {
    scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0));
    Optional<Refusal> refusal = scene.hostArrives(dedicatedHost("other", TRAIN, /* hostRank= */ 0));

    assertThat(refusal.orElseThrow().toString())
        .isEqualTo(
            "host hosttrain[0] on other: the host on dedicated-0 already has this name;"
                + " start it with another host rank");
    scene.createWorld(world(TRAIN).ranks(1));
    assertThat(scene.startRequests()).containsExactly("dedicated-0: train[0]");
  }

  @Test
  @DisplayName("SA-6: a dedicated host is refused if a pool host already has its id")
  void aPlaceThatAPoolHostTookIsTaken() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(
            scene
                .hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0))
                .orElseThrow()
                .reason())
        .isEqualTo("the host on a already has this name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "user", "hosttrain"})
  @DisplayName("ID-4: a host for a reserved world is refused and adds no world")
  void aHostForAReservedWorldIsRefused(String world) {
    assertThat(
            scene
                .hostArrives(dedicatedHost("dedicated-0", new WorldId(world), /* hostRank= */ 0))
                .orElseThrow()
                .reason())
        .isEqualTo("the world name " + world + " is reserved");
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SH-4: hosts that a world does not need stay spare, dedicated or not")
  void surplusHostsStaySpare() {
    scene.createWorld(world(TRAIN).ranks(31).perHost(8));
    for (int rank = 0; rank < 5; rank++) {
      scene.hostArrives(dedicatedHost("dedicated-" + rank, TRAIN, rank));
    }
    scene.hostsArrive(HOST_A);

    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(spawn -> spawn.procs().size())
        .containsExactly(8, 8, 8, 7);
    assertThat(scene.snapshot(TRAIN).hosts())
        .extracting(HostInfo::node)
        .containsExactly("dedicated-0", "dedicated-1", "dedicated-2", "dedicated-3", "dedicated-4");
  }

  @Test
  @DisplayName(
      "SA-6: missing ranks go to the least used pool hosts, with equal ones ordered by address")
  void poolHostsFillTheMissingRanks() {
    scene.hostsArrive(HOST_C, HOST_A, HOST_B);
    scene.createWorld(world(EVAL).ranks(1));
    scene.createWorld(world(TRAIN).ranks(3).perHost(1));

    assertThat(scene.startRequests())
        .containsExactly("a: eval[0]", "b: train[0]", "c: train[1]", "a: train[2]");
  }

  @Test
  @DisplayName(
      "SA-6: a host receives one host rank per world, so other ranks wait for further hosts")
  void oneHostRankPerNodeAndWorld() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(3).perHost(1));
    assertThat(scene.startRequests()).containsExactly("a: train[0]");

    scene.hostsArrive(HOST_B);
    assertThat(scene.startRequests()).containsExactly("a: train[0]", "b: train[1]");
    assertThat(scene.snapshot(TRAIN).pending().get(2).activity()).isEqualTo("waiting for a host");
  }

  @Test
  @DisplayName("SA-6: a new pool host serves each world that lacks hosts")
  void aNewPoolHostServesSeveralWorlds() {
    scene.createWorld(world(TRAIN).ranks(1));
    scene.createWorld(world(EVAL).ranks(1));
    scene.hostsArrive(HOST_A);

    assertThat(scene.startRequests()).containsExactly("a: eval[0]", "a: train[0]");
  }

  @Test
  @DisplayName("SA-6: a world that awaits its creation receives no pool hosts")
  void aWorldThatAwaitsCreationGetsNoPoolHost() {
    scene.hostArrives(dedicatedHost("dedicated-1", TRAIN, /* hostRank= */ 1));
    scene.hostsArrive(HOST_A);
    assertThat(scene.snapshot(TRAIN).hosts()).hasSize(1);

    scene.createWorld(world(TRAIN).ranks(3).perHost(1));
    assertThat(scene.startRequests()).containsExactly("a: train[0]", "dedicated-1: train[1]");
  }

  @Test
  @DisplayName("SA-6: the replacement of a removed host does not start its ranks again")
  void aReplacementStartsNothingTwice() {
    scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0));
    scene.createWorld(world(TRAIN).ranks(1));
    scene.nodeIsRemoved("dedicated-0");

    assertThat(scene.hostArrives(dedicatedHost("replacement", TRAIN, /* hostRank= */ 0))).isEmpty();
    assertThat(scene.startRequests()).containsExactly("dedicated-0: train[0]");
    assertThat(scene.requestWorld(world(TRAIN).ranks(1).request()))
        .isInstanceOf(UpsertWorldReply.Refused.class);
  }
}
