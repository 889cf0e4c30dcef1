package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.LIMITS;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A world with one rank on each of the hosts p and q, of which q or its proc falls silent. */
class SilenceTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId LAST = TRAIN.proc(1);

  private final Scene scene = new Scene();

  private void run(WorldRequest world) {
    scene.poolHosts("p", "q");
    scene.create(world);
    scene.join(TRAIN, 2);
    scene.forgetEffects();
  }

  private void run(boolean respawns) {
    run(respawns ? respawning(TRAIN, 2, 1) : Given.spec(TRAIN, 2, 1));
  }

  private void hostFallsSilent() {
    scene.unreachable("q");
    scene.unreachable(ownNode(LAST));
  }

  /** Returns the problems in the subscriber's copy. */
  private WorldProblems problems() {
    return scene.cachedWorld().summary().problems();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-12, SA-13: a silent host makes its world unhealthy, but starts no deadline")
  void aSilentHostStartsNoDeadline(boolean respawns) {
    run(respawns);

    hostFallsSilent();

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.wasThreatened()).isFalse();
  }

  @Test
  @DisplayName("SA-12: users read which host is silent, for how long it may be, and the remedy")
  void theWaitIsExplained() {
    run(false);

    hostFallsSilent();
    assertThat(problems().toString())
        .contains(
            "host q does not respond",
            "split brain resolver",
            "about 157 s of silence, or 13 min",
            "`mesh down q`");

    scene.unreachable("p");
    assertThat(problems().toString()).contains("hosts p, q do not respond", "`mesh down p q`");

    scene.reachable("p");
    assertThat(problems().silentHosts().orElseThrow().nodes()).containsExactly("q");
    scene.removed("q");
    assertThat(problems().silentHosts()).isEmpty();
  }

  @Test
  void aWorldNoLongerNamesASilentHostThatWasDrained() {
    run(true);
    for (int exits = 0; exits < 4; exits++) {
      scene.exits(LAST, 1);
    }
    scene.unreachable("q");
    assertThat(problems().silentHosts()).isPresent();

    scene.drain("q");
    scene.hostAnswers("q", Optional.empty());

    assertThat(problems().silentHosts()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-13: a world that can recover waits longer than one that has lost a rank for good")
  void theTimeoutDependsOnWhetherTheWorldCanRecover() {
    run(true);

    scene.removed("q");
    assertThat(problems().keptUntil()).contains(scene.now.plus(LIMITS.worldRecovery()));

    for (int exits = 0; exits < 3; exits++) {
      scene.exits(FIRST, 1);
    }
    assertThat(problems().keptUntil()).contains(scene.now.plus(LIMITS.worldEviction()));

    scene.restart(TRAIN, 0);
    assertThat(problems().keptUntil()).contains(scene.now.plus(LIMITS.worldRecovery()));
  }

  @Test
  @DisplayName("SA-13: a world that has lost a rank for good does not wait for a silent host")
  void aLostWorldDoesNotWait() {
    run(false);
    hostFallsSilent();

    scene.exits(FIRST, 1);

    assertThat(problems().keptUntil()).contains(scene.now.plus(LIMITS.worldEviction()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-19: a takeover ends no rank of a host that reports late")
  void aLateHostKeepsItsRanks(boolean respawns) {
    run(respawns);
    scene.movesControlPlane();
    scene.poolHosts("p");
    scene.join(TRAIN, 1);

    scene.takeoverTimesOut();
    scene.rejoinIsDue(TRAIN);
    scene.resubscribes();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(problems().lines()).containsExactly("host q is unreachable with rank 1");
    assertThat(scene.cachedWorld().rank(1).live()).isPresent();

    scene.poolHosts("q");
    scene.join(TRAIN, 2);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.ended()).isEmpty();
    assertThat(scene.wasThreatened()).isFalse();
    assertThat(scene.events()).noneMatch(WorldEvent.ProcLost.class::isInstance);
  }

  @Test
  @DisplayName("SA-19: the time of a proc to rejoin begins when its host reports")
  void aProcIsGivenUpAfterItsHostHasReported() {
    run(true);
    scene.movesControlPlane();
    scene.poolHosts("p");
    scene.join(TRAIN, 1);
    scene.takeoverTimesOut();
    scene.forgetEffects();

    scene.poolHosts("q");
    scene.rejoinIsDue(TRAIN);

    assertThat(scene.ended()).containsExactly("q: train[1]");
    assertThat(problems().restarts()).isEmpty();
  }

  @Test
  @DisplayName("SA-14: procs that the mesh has killed do not use up the restart limit")
  void killsDoNotCount() {
    run(true);

    for (int round = 0; round < 3; round++) {
      scene.exits(LAST, new Outcome.LeaseExpired());
      scene.exits(LAST, new Outcome.Unresponsive(LIMITS.toleratedSilence()));
    }

    assertThat(scene.all(Effect.SpawnProcs.class)).hasSize(6);
    assertThat(problems().restarts()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "72, 0"})
  @DisplayName(
      "SA-14: the crash of a host counts toward the restart limit, but its silence does not")
  void onlyTheCrashOfAHostCounts(int unreachableSeconds, int counted) {
    run(true);

    scene.unreachable("q");
    scene.passes(Duration.ofSeconds(unreachableSeconds));
    scene.unreachable("q"); // it is reported again when it is downed
    scene.removed("q");

    assertThat(scene.recordOf(TRAIN).deaths()).hasSize(counted);
  }

  @ParameterizedTest
  @CsvSource({
    "2, java.net.SocketException: Connection reset, 1",
    "72, java.net.SocketException: Connection reset, 0",
    "72, java.lang.ArithmeticException: / by zero, 1"
  })
  @DisplayName("SA-14: a joint restart does not count if a rank has failed on a silent peer")
  void theFailureOnASilentPeerDoesNotCount(int unreachableSeconds, String error, int counted) {
    run(Given.with(Given.spec(TRAIN, 2, 1), new Recovery.Respawn(2, Duration.ofMinutes(1), true)));
    hostFallsSilent();
    scene.passes(Duration.ofSeconds(unreachableSeconds));

    scene.exits(FIRST, new ProcExit(new Outcome.Exited(1), List.of(error, "\tat A.b(A.java:1)")));

    assertThat(scene.recordOf(TRAIN).deaths()).hasSize(counted);
  }
}
