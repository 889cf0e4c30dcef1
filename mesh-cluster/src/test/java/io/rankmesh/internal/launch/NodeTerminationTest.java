package io.rankmesh.internal.launch;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import akka.cluster.typed.Leave;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** One node that forms a cluster by itself. */
class NodeTerminationTest {
  private final CompletableFuture<Void> up = new CompletableFuture<>();
  private final CountDownLatch release = new CountDownLatch(1);
  private final ActorSystem<Object> node =
      ActorSystem.create(
          guardian(),
          Addresses.SYSTEM_NAME,
          NodeConfig.withRoles(MeshRoles.CLIENT)
              .withAddress("127.0.0.1", 0)
              .over(
                  ConfigFactory.parseString(
                          """
                          akka.coordinated-shutdown {
                            run-by-actor-system-terminate = on
                            phases.actor-system-terminate.timeout = 100ms
                          }
                          """)
                      .withFallback(ConfigFactory.defaultApplication())));
  private final NodeTermination end = NodeTermination.of(node, Duration.ofMillis(100));
  private final Cluster cluster = Cluster.get(node);

  @AfterEach
  void stopNode() {
    release.countDown();
    node.terminate();
    get(node.getWhenTerminated());
  }

  @Test
  @DisplayName("SY-3: a node that was removed from the cluster ends with that reason")
  void aRemovedNodeEndsWithThatReason() {
    joinItself();

    cluster.manager().tell(new Down(cluster.selfMember().address()));

    awaitEnd();
    get(node.getWhenTerminated());
    assertThat(end.why())
        .isEqualTo(
            "its node was removed from the cluster: "
                + "its log or that of the control plane says why");
  }

  @Test
  @DisplayName("a node ends in time even if one of its actors blocks its thread")
  void aNodeEndsInTimeDespiteABlockedActor() {
    joinItself();
    CountDownLatch stuck = new CountDownLatch(1);
    node.systemActorOf(
        Behaviors.setup(context -> {
          stuck.countDown();
          release.await();
          return Behaviors.empty();
        }),
        "stuck",
        DispatcherSelector.blocking());
    Waiting.await(stuck);

    cluster.manager().tell(new Down(cluster.selfMember().address()));

    awaitEnd();
    assertThat(node.getWhenTerminated().toCompletableFuture()).isNotDone();
    assertThat(end.why()).startsWith("its node was removed from the cluster: ");
  }

  @Test
  @DisplayName("a node that was requested to leave the cluster ends with that reason")
  void aLeavingNodeEndsWithThatReason() {
    joinItself();

    cluster.manager().tell(Leave.create(cluster.selfMember().address()));

    awaitEnd();
    assertThat(end.why()).isEqualTo("its node left the cluster on request");
  }

  @Test
  @DisplayName("a node whose actor system was terminated ends with that reason")
  void aTerminatedNodeEndsWithThatReason() {
    node.terminate();

    awaitEnd();
    assertThat(end.why()).isEqualTo("its actor system was terminated");
  }

  private Behavior<Object> guardian() {
    return Behaviors.receiveMessage(message -> {
      up.complete(null);
      return Behaviors.same();
    });
  }

  private void joinItself() {
    cluster.subscriptions().tell(Subscribe.create(node.unsafeUpcast(), SelfUp.class));
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    get(up);
  }

  private void awaitEnd() {
    get(end.whenOver());
  }
}
