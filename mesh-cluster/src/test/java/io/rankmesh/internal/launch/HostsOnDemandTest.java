package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.Mesh;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A world that has one of its three hosts, with a manual clock. */
class HostsOnDemandTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final WorldSnapshot WORLD =
      new WorldSnapshot(
          TRAIN,
          Shape.of(3),
          new WorldStatus.Unhealthy(Instant.EPOCH),
          Labels.none(),
          List.of(new HostInfo(HostId.of(TRAIN, 0), "n", RankSet.range(0, 1))),
          List.of(),
          List.of());
  private static final SystemSnapshot STATE =
      new SystemSnapshot(List.of(WORLD), List.of(), "run", 1);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private volatile Class<?> lost;

  private void answer(SystemMessage message) {
    if (lost.isInstance(message)) {
      return;
    }
    if (message instanceof SystemMessage.Subscribe subscribe) {
      subscribe
          .subscriber()
          .tell(new WorldUpdate.State(new WorldUpdate.Version(1, 0), STATE, false));
    } else if (message instanceof SystemMessage.Snapshot snapshot) {
      snapshot.replyTo().tell(STATE);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {SystemMessage.Snapshot.class, SystemMessage.Subscribe.class})
  void theWorldGetsItsHostsAfterARequestHasTimedOut(Class<?> request) {
    ControlPlaneClient client =
        new ControlPlaneClient(
            kit.system(),
            kit.spawn(
                Behaviors.receiveMessage(message -> {
                  answer(message);
                  return Behaviors.same();
                })));
    CompletableFuture<Integer> hosts = new CompletableFuture<>();
    lost = request;
    new HostsOnDemand(Mesh.wrap(client), hosts::complete).start();

    ManualTime.get(kit.system()).timePasses(client.settings().controlPlaneTimeout());
    lost = Void.class;

    assertThat(Waiting.get(hosts)).isEqualTo(3);
  }
}
