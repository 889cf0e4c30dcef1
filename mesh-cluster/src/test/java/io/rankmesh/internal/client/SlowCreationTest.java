package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.StopReply;
import io.rankmesh.protocol.system.SystemMessage.UpsertWorldReply;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A world whose ranks join one after another, with a manual clock. */
class SlowCreationTest {
  private static final Duration IDLE = Duration.ofSeconds(60);

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT =
      SynchronousKits.create(
          "mesh.client { control-plane-timeout = 10h, advanced.retry-interval = 10h }");

  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private final TestProbe<SystemMessage> controlPlane = KIT.createTestProbe(SystemMessage.class);
  private final CompletableFuture<WorldSnapshot> result = new CompletableFuture<>();

  @Test
  @DisplayName("SA-22: a creation fails only when no rank has joined for the idle timeout")
  void aCreationMayTakeAsLongAsItMakesProgress() {
    KIT.spawn(
        new WorldCreator(new ControlPlaneClient(KIT.system(), controlPlane.ref()))
            .creation(WorldSpec.named("train").withShape("slot=3"), result, taken -> {}));
    ActorRef<WorldEvent> events =
        controlPlane.expectMessageClass(SystemMessage.Subscribe.class).subscriber();
    controlPlane
        .expectMessageClass(SystemMessage.UpsertWorld.class)
        .replyTo()
        .tell(new UpsertWorldReply.Accepted(TRAIN));
    events.tell(new WorldEvent.Created(TRAIN, new WorldUid("1"), Shape.of(3)));

    for (int rank = 0; rank < 3; rank++) {
      events.tell(Events.joined(rank, 1));
      events.tell(new WorldEvent.Live(TRAIN)); // makes the creation request a snapshot
      answerSnapshot();
      TIME.timePasses(IDLE.minusMillis(1));
      assertThat(result).isNotDone();
    }
    TIME.timePasses(IDLE);

    answerSnapshot();
    next(SystemMessage.Stop.class, stop -> true)
        .replyTo()
        .tell(new StopReply.Stopped(ShutdownReport.join(List.of())));
    assertThatThrownBy(() -> Waiting.get(result))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("world train: not live; no progress for 60000 ms");
  }

  /** Answers a snapshot request with a world that is not LIVE. */
  private void answerSnapshot() {
    WorldSnapshot world =
        new WorldSnapshot(
            TRAIN,
            Shape.of(3),
            new WorldStatus.Unhealthy(Instant.EPOCH),
            Labels.none(),
            List.of(),
            List.of(Events.proc(0, 1, ALIVE)),
            List.of());

    next(
            SystemMessage.Snapshot.class,
            question -> question.filter().worlds().equals(List.of(TRAIN)))
        .replyTo()
        .tell(new SystemSnapshot(List.of(world), List.of(), "run", 1));
  }

  private <T extends SystemMessage> T next(Class<T> type, Predicate<T> like) {
    return type.cast(
        controlPlane
            .fishForMessage(
                Waiting.LIMIT,
                message ->
                    type.isInstance(message) && like.test(type.cast(message))
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore())
            .get(0));
  }
}
