package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.SystemSnapshot.EndedWorld;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import java.util.List;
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

  private volatile boolean isSilent = true;
  private volatile SystemSnapshot state = new SystemSnapshot(List.of(RUNNING), List.of(), "run", 1);

  private Behavior<SystemMessage> controlPlane() {
    return Behaviors.receiveMessage(
        message -> {
          if (!isSilent && message instanceof SystemMessage.Snapshot request) {
            request.replyTo().tell(state);
          }
          return Behaviors.same();
        });
  }

  @Test
  @DisplayName("the wait for ranks outlasts a control plane that does not reply in time")
  void outlastsASilentControlPlane() {
    ControlPlaneClient client = new ControlPlaneClient(KIT.system(), KIT.spawn(controlPlane()));
    CompletableFuture<Done> running =
        new WorldClient(client, RUNNING).whenRunning(new Ranks(List.of(0)));

    TIME.timePasses(client.settings().controlPlaneTimeout().multipliedBy(2));
    assertThat(running).isNotDone();
    isSilent = false;
    TIME.timePasses(client.settings().controlPlaneTimeout());

    Waiting.get(running);
  }

  @Test
  @DisplayName("the wait for ranks names the causes of an eviction, even before its event arrives")
  void takesTheCausesOfAnEvictionFromTheState() {
    var evicted = new WorldEvent.Evicted(RUNNING.world(), Events.causes("no gpus"));
    List<EndedWorld> ended = List.of(new EndedWorld(RUNNING, evicted));
    state = new SystemSnapshot(List.of(), List.of(), List.of(), "run", 1, Optional.empty(), ended);
    isSilent = false;
    ControlPlaneClient client = new ControlPlaneClient(KIT.system(), KIT.spawn(controlPlane()));

    assertThat(new WorldClient(client, RUNNING).whenRunning(new Ranks(List.of(0))))
        .failsWithin(Waiting.LIMIT)
        .withThrowableThat()
        .withMessageContainingAll("evicted", "no gpus");
    assertThat(new WorldLookup(client).find(RUNNING.ref()))
        .failsWithin(Waiting.LIMIT)
        .withThrowableThat()
        .withMessageContainingAll("evicted", "no gpus");
  }
}
