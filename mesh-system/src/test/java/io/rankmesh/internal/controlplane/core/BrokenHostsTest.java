package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.protocol.HostNode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Hosts that can't start processes (HA-35). */
class BrokenHostsTest {
  private final Scene scene = new Scene();

  @Test
  void itsRanksAndNewWorldsGoToAHealthyHost() {
    scene.poolHosts("p", "q");
    scene.create(Given.respawning(TRAIN, 1, 1));

    failsToStart(true);
    scene.create(EVAL, 1, 1);

    assertThat(scene.spawned()).containsExactly("q: train[0]", "q: eval[0]");
  }

  @Test
  void aBadCommandDoesNotCountAgainstItsHost() {
    scene.poolHosts("p", "q");
    scene.create(Given.respawning(TRAIN, 1, 1));

    failsToStart(false);

    assertThat(scene.spawned()).containsExactly("p: train[0]");
  }

  @Test
  void aRankWaitsForTheRecoveryOfItsOnlyHostAndSpendsNoRestart() {
    scene.poolHosts("p");
    scene.create(Given.respawning(TRAIN, 1, 1));

    for (int fault = 0; fault < 10; fault++) {
      failsToStart(true);
      assertThat(scene.spawned()).isEmpty();

      announces(Optional.empty());
      assertThat(scene.spawned()).containsExactly("p: train[0]");
    }
  }

  @Test
  void aWorldThatWaitsNamesTheHost() {
    scene.poolHosts("p");
    announces(Optional.of("no fork"));

    scene.create(TRAIN, 1, 1);

    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.cachedWorld().summary().problems().others())
        .containsExactly(new WorldCause.BrokenHost("p", "no fork"));
  }

  @Test
  void onlyItsOwnWorldNamesADedicatedHost() {
    HostNode host = Given.dedicatedHost("d", EVAL, 0);
    scene.arrives(host);
    scene.effectsOf(worlds -> worlds.hosts().hasFault(host, Optional.of("no fork")));

    scene.create(TRAIN, 1, 1);
    scene.create(EVAL, 1, 1);

    assertThat(scene.snapshot(EVAL).problems().others())
        .containsExactly(new WorldCause.BrokenHost("d", "no fork"));
    assertThat(scene.snapshot(TRAIN).problems().others()).isEmpty();
  }

  @Test
  void aWorldNoLongerNamesAHostThatIsGone() {
    scene.poolHosts("p");
    announces(Optional.of("no fork"));
    scene.create(TRAIN, 1, 1);

    scene.removed("p");

    assertThat(scene.cachedWorld().summary().problems().others()).isEmpty();
  }

  @Test
  void aWorldNoLongerNamesTheHostOnceItHasAnother() {
    scene.poolHosts("p");
    announces(Optional.of("no fork"));
    scene.create(TRAIN, 1, 1);

    scene.poolHosts("q");

    assertThat(scene.cachedWorld().summary().problems().others()).isEmpty();
  }

  @Test
  void aWorldNamesTheLatestFaultOfAHost() {
    scene.poolHosts("p");
    announces(Optional.of("no fork"));
    scene.create(TRAIN, 1, 1);

    announces(Optional.of("no space"));

    assertThat(scene.cachedWorld().summary().problems().others())
        .containsExactly(new WorldCause.BrokenHost("p", "no space"));
  }

  @Test
  void theLateAnnouncementOfADrainedHostLeavesNoFault() {
    scene.poolHosts("p");
    scene.drain("p");
    scene.hostAnswers("p", Optional.empty());

    scene.lists("p");
    announces(Optional.of("no fork"));
    scene.removed("p");
    scene.create(TRAIN, 1, 1);

    assertThat(scene.snapshot(TRAIN).problems().others()).isEmpty();
  }

  private void announces(Optional<String> fault) {
    scene.effectsOf(worlds -> worlds.hosts().hasFault(Given.poolHost("p"), fault));
  }

  private void failsToStart(boolean isHostBroken) {
    scene.forgetEffects();
    scene.exits(
        TRAIN.proc(0),
        new ProcExit.Outcome.NotStarted(
            "no fork", Optional.empty(), Optional.of("p"), isHostBroken));
  }
}
