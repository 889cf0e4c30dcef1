package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.LIMITS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.Effect.StartDeadline;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The deadlines that derive from the grace period of a world. */
class GracePeriodsTest {
  private static final WorldId QUICK = new WorldId("quick");
  private static final WorldId SLOW = new WorldId("slow");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration WAIT = HOUR.plus(LIMITS.stopMargin());

  private final Scene scene = new Scene();

  @BeforeEach
  void twoWorlds() {
    scene.poolHosts("p", "q");
    scene.create(QUICK, 1, 1);
    WorldRequest joint = Given.with(Given.spec(SLOW, 2, 2), new Recovery.Respawn(2, HOUR, true));
    scene.create(Given.withGracePeriod(joint, HOUR));
    scene.join(SLOW, 2);
  }

  @Test
  @DisplayName("SA-16: a world is stopped with its own grace period, even after a takeover")
  void theGracePeriodSurvivesATakeover() {
    scene.movesControlPlane();
    scene.poolHosts("p", "q");

    scene.stopWithOwnGracePeriods(scene.scope(SLOW));

    assertThat(scene.all(Effect.StopWorldOnHost.class))
        .extracting(Effect.StopWorldOnHost::gracePeriod)
        .containsExactly(HOUR);
    assertThat(scene.all(StartDeadline.class))
        .contains(new StartDeadline(new Deadline.StopTimeout(SLOW), WAIT));
  }

  @Test
  @DisplayName("SA-17: a shutdown leaves each world its grace period, and waits for the longest")
  void aShutdownWaitsForTheLongest() {
    scene.stopWithOwnGracePeriods(new StopScope.Everything());

    assertThat(scene.all(Effect.StopHost.class))
        .hasSize(2)
        .allMatch(stop -> stop.gracePeriod().isEmpty() && stop.longest().equals(HOUR));
    assertThat(scene.all(StartDeadline.class))
        .contains(new StartDeadline(new Deadline.StopTimeout(WorldId.SYSTEM), WAIT));
  }

  @Test
  @DisplayName("SA-13: a world is not evicted while its ranks stop for a joint restart")
  void aJointRestartHasTheGracePeriodInAddition() {
    scene.exits(SLOW.proc(0), 1);

    assertThat(scene.all(StartDeadline.class))
        .containsExactly(
            new StartDeadline(new Deadline.Eviction(SLOW), LIMITS.worldRecovery().plus(HOUR)));
  }

  @Test
  @DisplayName("SA-13: a takeover does not cut the time for a joint restart short")
  void aTakeoverKeepsTheTimeForAJointRestart() {
    scene.exits(SLOW.proc(0), 1);

    scene.movesControlPlane();

    assertThat(scene.all(StartDeadline.class))
        .contains(
            new StartDeadline(new Deadline.Eviction(SLOW), LIMITS.worldRecovery().plus(HOUR)));
  }

  @Test
  @DisplayName("SA-16: a second stop shortens the grace period, also for the next control plane")
  void aSecondStopShortensTheGracePeriod() {
    scene.stopWithOwnGracePeriods(scene.scope(SLOW));

    scene.stop(SLOW);
    scene.stop(SLOW);

    assertThat(scene.all(Effect.StopWorldOnHost.class))
        .extracting(Effect.StopWorldOnHost::gracePeriod)
        .containsExactly(HOUR, Scene.PROC_TIMEOUT);
    assertThat(scene.recordOf(SLOW).ending().orElseThrow().gracePeriod())
        .contains(Scene.PROC_TIMEOUT);
  }

  @Test
  @DisplayName("SA-17: a shutdown waits for the whole grace period after a host has returned")
  void aReturningHostRestartsTheDeadlines() {
    scene.unreachable("q");
    scene.stopWithOwnGracePeriods(new StopScope.Everything());
    scene.forgetEffects();

    scene.reachable("q");

    assertThat(scene.all(StartDeadline.class))
        .contains(
            new StartDeadline(new Deadline.StopTimeout(SLOW), WAIT),
            new StartDeadline(new Deadline.StopTimeout(WorldId.SYSTEM), WAIT));
  }
}
