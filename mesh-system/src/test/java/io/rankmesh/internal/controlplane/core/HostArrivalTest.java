package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.spec;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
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
      "SA-4: a dedicated host that arrives before its world adds one that awaits its creation")
  void aDedicatedHostMakesAWorldThatAwaitsCreation() {
    assertThat(scene.arrives(dedicatedHost("h1", TRAIN, 1))).isEmpty();

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.AwaitingCreation());
    assertThat(scene.snapshot(TRAIN).hosts())
        .containsExactly(new HostInfo(HostId.of(TRAIN, 1), "h1", RankSet.none()));
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-6: dedicated hosts that arrived first receive their ranks when the world is created")
  void hostsBeforeTheWorldGetTheirRanksAtCreation() {
    scene.arrives(dedicatedHost("h1", TRAIN, 1));
    scene.arrives(dedicatedHost("h0", TRAIN, 0));
    scene.create(TRAIN, 5, 3);

    assertThat(scene.spawned())
        .containsExactly("h0: train[0] train[1] train[2]", "h1: train[3] train[4]");
  }

  @Test
  @DisplayName("SA-6: dedicated hosts that arrive later receive their ranks immediately")
  void hostsAfterTheWorldGetTheirRanksAtOnce() {
    scene.create(TRAIN, 5, 3);
    assertThat(scene.spawned()).isEmpty();

    scene.arrives(dedicatedHost("h1", TRAIN, 1));
    assertThat(scene.spawned()).containsExactly("h1: train[3] train[4]");
    scene.arrives(dedicatedHost("h0", TRAIN, 0));
    assertThat(scene.spawned()).hasSize(2).contains("h0: train[0] train[1] train[2]");
  }

  @Test
  @DisplayName("SA-6: a start request contains the world's environment and shape")
  void spawnsWithEnvironmentAndShape() {
    scene.create(TRAIN, 2, 2);
    scene.arrives(poolHost("h1"));

    assertThat(scene.all(Effect.SpawnProcs.class))
        .singleElement()
        .satisfies(
            spawn -> {
              assertThat(spawn.host()).isEqualTo(poolHost("h1"));
              assertThat(spawn.procs().world()).isEqualTo(TRAIN);
              assertThat(spawn.environment()).isEqualTo(Scene.JVM);
              assertThat(spawn.shape()).isEqualTo(spec(TRAIN, 2, 2).shape());
              assertThat(spawn.procs().incarnation()).isEqualTo(scene.now.toEpochMilli());
            });
  }

  @Test
  @DisplayName("SA-6: each host is scheduled once, even if it announces itself repeatedly")
  void aHostThatRepeatsItselfIsScheduledOnce() {
    scene.arrives(dedicatedHost("h0", TRAIN, 0));
    scene.arrives(poolHost("p"));
    scene.create(TRAIN, 2, 1);
    scene.forgetEffects();

    assertThat(scene.arrives(dedicatedHost("h0", TRAIN, 0))).isEmpty();
    assertThat(scene.arrives(poolHost("p"))).isEmpty();
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-6: a second host with the same id is refused, and the first one stays")
  void theFirstHostOfAnIdStays() {
    scene.arrives(dedicatedHost("h0", TRAIN, 0));
    Optional<Refusal> refusal = scene.arrives(dedicatedHost("other", TRAIN, 0));

    assertThat(refusal.orElseThrow().toString())
        .isEqualTo(
            "host hosttrain[0] on other: the host on h0 already has this name;"
                + " start it with another host rank");
    scene.create(TRAIN, 1, 1);
    assertThat(scene.spawned()).containsExactly("h0: train[0]");
  }

  @Test
  @DisplayName("SA-6: a dedicated host is refused if a pool host already has its id")
  void aPlaceThatAPoolHostTookIsTaken() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);

    assertThat(scene.arrives(dedicatedHost("h0", TRAIN, 0)).orElseThrow().reason())
        .isEqualTo("the host on p already has this name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "user", "hosttrain"})
  @DisplayName("ID-4: a host for a reserved world is refused and adds no world")
  void aHostForAReservedWorldIsRefused(String world) {
    assertThat(scene.arrives(dedicatedHost("h0", new WorldId(world), 0)).orElseThrow().reason())
        .isEqualTo("the world name " + world + " is reserved");
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SH-4: hosts that a world does not need stay spare, dedicated or not")
  void surplusHostsStaySpare() {
    scene.create(TRAIN, 31, 8);
    for (int rank = 0; rank < 5; rank++) {
      scene.arrives(dedicatedHost("h" + rank, TRAIN, rank));
    }
    scene.poolHosts("p");

    assertThat(scene.all(Effect.SpawnProcs.class))
        .extracting(spawn -> spawn.procs().size())
        .containsExactly(8, 8, 8, 7);
    assertThat(scene.snapshot(TRAIN).hosts())
        .extracting(HostInfo::node)
        .containsExactly("h0", "h1", "h2", "h3", "h4");
  }

  @Test
  @DisplayName(
      "SA-6: missing ranks go to the least used pool hosts, with equal ones ordered by address")
  void poolHostsFillTheMissingRanks() {
    scene.poolHosts("c", "a", "b");
    scene.create(EVAL, 1, 1);
    scene.create(TRAIN, 3, 1);

    assertThat(scene.spawned())
        .containsExactly("a: eval[0]", "b: train[0]", "c: train[1]", "a: train[2]");
  }

  @Test
  @DisplayName(
      "SA-6: a host receives one host rank per world, so other ranks wait for further hosts")
  void oneHostRankPerNodeAndWorld() {
    scene.poolHosts("a");
    scene.create(TRAIN, 3, 1);
    assertThat(scene.spawned()).containsExactly("a: train[0]");

    scene.poolHosts("b");
    assertThat(scene.spawned()).containsExactly("a: train[0]", "b: train[1]");
    assertThat(scene.snapshot(TRAIN).pending().get(2).activity()).isEqualTo("waiting for a host");
  }

  @Test
  @DisplayName("SA-6: a new pool host serves each world that lacks hosts")
  void aNewPoolHostServesSeveralWorlds() {
    scene.create(TRAIN, 1, 1);
    scene.create(EVAL, 1, 1);
    scene.poolHosts("a");

    assertThat(scene.spawned()).containsExactly("a: eval[0]", "a: train[0]");
  }

  @Test
  @DisplayName("SA-6: a world that awaits its creation receives no pool hosts")
  void aWorldThatAwaitsCreationGetsNoPoolHost() {
    scene.arrives(dedicatedHost("h1", TRAIN, 1));
    scene.poolHosts("a");
    assertThat(scene.snapshot(TRAIN).hosts()).hasSize(1);

    scene.create(TRAIN, 3, 1);
    assertThat(scene.spawned()).containsExactly("a: train[0]", "h1: train[1]");
  }

  @Test
  @DisplayName("SA-6: the replacement of a removed host does not start its ranks again")
  void aReplacementStartsNothingTwice() {
    scene.arrives(dedicatedHost("h0", TRAIN, 0));
    scene.create(TRAIN, 1, 1);
    scene.removed("h0");

    assertThat(scene.arrives(dedicatedHost("h0b", TRAIN, 0))).isEmpty();
    assertThat(scene.spawned()).containsExactly("h0: train[0]");
    assertThat(scene.create(spec(TRAIN, 1, 1))).isInstanceOf(UpsertWorldReply.Refused.class);
  }
}
