package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A service that an earlier Rankmesh runs with the replicas as a dimension of its shape. */
class ForeignServiceTest {
  private static final WorldSnapshot INDEX =
      new WorldSnapshot(
          new WorldId("index"),
          Shape.parse("shard=3,replica=2"),
          new WorldStatus.Live(),
          Environment.Service.LABEL.and(Labels.of("mesh-replicas", "replica")),
          /* hosts= */ List.of(),
          /* procs= */ List.of(),
          /* pending= */ List.of());

  private final ActorTestKit kit = ActorTestKit.create();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private static Behavior<SystemMessage> earlierControlPlane() {
    SystemSnapshot state = new SystemSnapshot(List.of(INDEX), List.of(), "old", /* epoch= */ 1);
    return Behaviors.receiveMessage(message -> {
      if (message instanceof SystemMessage.Subscribe subscribe) {
        subscribe
            .subscriber()
            .tell(
                new WorldUpdate.State(
                    new WorldUpdate.Version(1, 1), state, /* isConfirmed= */ false));
      } else if (message instanceof SystemMessage.Snapshot query) {
        query.replyTo().tell(state);
      }
      return Behaviors.same();
    });
  }

  @Test
  void itsHandlesFailWithTheProcedureOfTheUpgrade() {
    Mesh mesh = Mesh.wrap(new ControlPlaneClient(kit.system(), kit.spawn(earlierControlPlane())));

    assertThatThrownBy(() -> get(mesh.service("index", Echo.Command.class)))
        .hasMessageContainingAll("an earlier Rankmesh", "stop all nodes");

    Ask<Echo.Heard> ask =
        mesh.service(
                ServiceSpec.of("index", "shard=3", Echo.Command.class, _ -> Behaviors.ignore())
                    .withReplicas(2))
            .ask(Echo.Heard.class, Echo.StaySilent::new)
            .withTimeout(Duration.ofDays(1));
    assertThat(List.of(ask, ask.asReplicaRead()))
        .allSatisfy(each ->
            assertThat(get(each.gather()).failures())
                .hasSize(3)
                .allMatch(failure -> failure.contains("stop all nodes")));
  }
}
