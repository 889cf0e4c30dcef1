package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Failures just before and after the control plane moves (SA-19). */
class MovedControlPlaneTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId LAST = TRAIN.proc(1);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfTwo() {
    scene.poolHosts("p", "q");
    scene.create(respawning(TRAIN, 2, 1));
    scene.join(TRAIN, 2);
  }

  @Test
  @DisplayName(
      "SA-14, SA-19: a rank that is missing after a takeover is restarted when its end is "
          + "reported")
  void aMissingRankThatHasEndedIsStartedAgain() {
    scene.unreachable(Given.ownNode(FIRST));
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.forgetEffects();
    scene.exits(LAST, 137);

    assertThat(scene.spawned()).containsExactly("q: train[1]");
    assertThat(scene.recordOf(TRAIN).deaths()).hasSize(1);
  }

  @Test
  @DisplayName("SA-14, SA-19: a rank that does not join the next control plane is restarted")
  void aSilentRankIsRestarted() {
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.join(FIRST, scene.incarnationOf(FIRST));
    scene.forgetEffects();

    scene.takeoverTimesOut();
    assertThat(scene.ended()).isEmpty();
    scene.rejoinIsDue(TRAIN);
    assertThat(scene.ended()).containsExactly("q: train[1]");
    scene.exits(LAST, 143);

    assertThat(scene.spawned()).containsExactly("q: train[1]");
  }

  @Test
  @DisplayName("SA-13, SA-19: an eviction after a takeover contains the losses from before it")
  void anEvictionHasItsCauses() {
    scene.exits(LAST, 137);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.join(FIRST, scene.incarnationOf(FIRST));
    scene.evictionIsDue(TRAIN);
    scene.graceIsOver(TRAIN);

    assertThat(scene.events())
        .last()
        .isInstanceOfSatisfying(
            WorldEvent.Evicted.class,
            evicted ->
                assertThat(evicted.causes().lines())
                    .containsExactly(
                        "proc train[1] exited with code 137",
                        "proc train[1] has not rejoined since it exited with code 137:"
                            + " scheduled on q, no process reported yet"));
  }

  @Test
  @DisplayName("SA-19: a stop that is due at the take-over ends once the hosts are notified again")
  void aStopThatIsDueEndsAfterTheReports() {
    scene.stop(TRAIN);
    scene.passes(Duration.ofSeconds(20));
    scene.movesControlPlane();
    scene.graceIsOver(TRAIN);
    assertThat(scene.events()).isEmpty();

    scene.poolHosts("p", "q");
    assertThat(scene.all(Effect.StopWorldOnHost.class)).hasSize(2);
    scene.takeoverTimesOut();
    scene.graceIsOver(TRAIN);
    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(TRAIN));
  }

  @Test
  @DisplayName(
      "SA-19: a host that announces itself after the takeover timeout still receives its requests")
  void aLateHostReceivesItsRequests() {
    scene.movesControlPlane();
    scene.takeoverTimesOut();
    assertThat(scene.worlds.hasTakenOver()).isTrue();
    scene.forgetEffects();
    scene.poolHosts("p");

    assertThat(scene.spawned()).containsExactly("p: train[0]");
    assertThat(scene.ended()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-19: after a takeover, a host receives its start requests when it announces itself")
  void anUnannouncedHostReceivesNoRequests() {
    scene.movesControlPlane();
    scene.unreachable("p");
    scene.reachable("p");
    assertThat(scene.spawned()).isEmpty();

    assertThat(scene.arrives(Given.poolHost("p"))).isEqualTo(Optional.empty());
    assertThat(scene.spawned()).containsExactly("p: train[0]");
  }
}
