package io.rankmesh.internal.ask;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import io.rankmesh.StopReport;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.client.ScriptedControlPlane;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.protocol.proc.MeshAgentMessage.Gspawn;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActor;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Requests to an agent that does not reply in time. Nothing times out until a test passes time. */
class SilentAgentTest {
  private static final Optional<String> SPAWN = Optional.of("spawn");

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit =
      SynchronousKits.create(
          "mesh.client { inspect-timeout = 20ms, advanced.spawn-timeout = 20ms }",
          "mesh.client.advanced.stop-margin = 20ms");

  private final ProbeProc<ProcMessage> agent =
      new ProbeProc<>(kit, Events.rank(0).actor(ProcMessage.AGENT_NAME, 0), ProcMessage.class);
  private final WorldClient world =
      new ScriptedControlPlane(kit, Events.world(List.of(agent.info()))).world();
  private final ActorCalls calls = new ActorCalls(world, "a", SPAWN);

  @Test
  @DisplayName("a spawn that times out is followed by a stop, in case the actor still starts")
  void aSpawnThatTimesOutIsStopped() {
    var spawned =
        calls.spawn(
            world.agents(IntStream.of(0)),
            Slice.all(world.shape()),
            "type",
            world.router().codec().encode("weights"),
            Optional.empty());
    agent.probe.expectMessageClass(Gspawn.class);

    passTimeUntilDone(spawned);

    assertThat(spawned).isCompletedExceptionally();
    StopActor stop = agent.probe.expectMessageClass(StopActor.class, Duration.ZERO);
    assertThat(stop.spawnId()).isEqualTo(SPAWN);
  }

  @Test
  @DisplayName("a member whose stop had to overtake earlier casts is reported as aborted")
  void anOvertakingStopAborts() {
    var stopped = calls.stopReport(Slice.ofRank(world.shape(), 0), Duration.ZERO, stop -> {});
    agent.probe.expectMessageClass(StopActor.class);

    Waiting.untilAsserted(() -> {
      passTime();
      StopActor second = agent.probe.expectMessageClass(StopActor.class, Duration.ZERO);
      second.replyTo().tell(new StopActorResult.Success(second.actor()));
    });

    assertThat(Waiting.get(stopped).ranks().values()).containsExactly(StopReport.Outcome.ABORTED);
  }

  private void passTimeUntilDone(CompletableFuture<?> result) {
    Waiting.untilAsserted(() -> {
      passTime();
      assertThat(result).isDone();
    });
  }

  private void passTime() {
    ManualTime.get(kit.system()).timePasses(Duration.ofMillis(5));
  }
}
