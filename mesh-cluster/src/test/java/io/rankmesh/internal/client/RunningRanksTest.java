package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The wait for ranks, with a manual clock. */
class RunningRanksTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());
  private static final WorldSnapshot RUNNING = Events.world(List.of(Events.proc(0, 1, ALIVE)));

  private final ScriptedControlPlane controlPlane = new ScriptedControlPlane(KIT, RUNNING);
  private final ControlPlaneClient client = controlPlane.client;
  private final WorldClient world = controlPlane.world();

  @Test
  @DisplayName("the wait for ranks outlasts a control plane that does not reply in time")
  void outlastsASilentControlPlane() {
    controlPlane.isSilent(true);
    CompletableFuture<Done> running = world.whenRunning(new Ranks(List.of(0)));

    TIME.timePasses(client.settings().controlPlaneTimeout().multipliedBy(2));
    assertThat(running).isNotDone();
    controlPlane.isSilent(false);
    TIME.timePasses(client.settings().controlPlaneTimeout());

    Waiting.get(running);
  }

  @Test
  @DisplayName("the wait for ranks names the causes of an eviction, even before its event arrives")
  void takesTheCausesOfAnEvictionFromTheState() {
    controlPlane.failsOver();
    controlPlane.publish(Events.evicted("no gpus"));

    assertThat(world.whenRunning(new Ranks(List.of(0))))
        .failsWithin(Waiting.LIMIT)
        .withThrowableThat()
        .withMessageContainingAll("evicted", "no gpus");
    assertThat(new ChangeRequests(client).restart(world.watch(), Ranks.ALL, Change.Restart::new))
        .failsWithin(Waiting.LIMIT)
        .withThrowableThat()
        .withMessageContainingAll("evicted", "no gpus");
  }

  @Test
  @DisplayName("the ranks of a world that is being stopped do not count as running")
  void aStoppingWorldIsJudgedByItsEnd() {
    var stopping =
        new WorldSnapshot(
            RUNNING.world(),
            RUNNING.uid(),
            RUNNING.shape(),
            RUNNING.status(),
            RUNNING.labels(),
            List.of(),
            List.of(),
            RUNNING.procs(),
            List.of(),
            RUNNING.problems(),
            false,
            Duration.ZERO,
            Map.of(),
            true,
            /* replicas= */ Optional.empty());
    WorldScript script = new WorldScript(stopping);
    RunningRanks goal = new RunningRanks(Ranks.ALL, Instant.EPOCH);

    assertThat(goal.judge(script.state(), Instant.EPOCH)).isInstanceOf(Verdict.Pending.class);
    script.apply(Events.evicted("no gpus"));
    assertThat(goal.judge(script.state(), Instant.EPOCH)).asString().contains("no gpus");
  }
}
