package io.rankmesh.internal.downing;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.remote.UniqueAddress;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that waits for its control plane exits as soon as it learns of its removal. */
class DowningActorTest {
  private static final String WITHOUT_MAJORITY =
      """
      mesh.control-plane-nodes = 3
      mesh.tolerated-outage = 1d
      """;

  private final ActorTestKit kit =
      ActorTestKit.create(
          Addresses.SYSTEM_NAME,
          NodeConfig.withRoles(MeshRoles.SYSTEM)
              .withAddress("127.0.0.1", 0)
              .over(
                  ConfigFactory.parseString(WITHOUT_MAJORITY)
                      .withFallback(ConfigFactory.defaultApplication())));
  private final Cluster cluster = Cluster.get(kit.system());

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void exitsWhenAMemberHasQuarantinedIt() {
    UniqueAddress member =
        new UniqueAddress(cluster.selfAddress(), cluster.selfUniqueAddress().longUid());
    var notice = new ThisActorSystemQuarantinedEvent(member, member);

    assertExitsAfter(() -> cluster.system().eventStream().publish(notice));
  }

  @Test
  void exitsWhenTheControlPlaneHasContinuedWithoutIt() {
    ActorSelection downing =
        cluster.system().actorSelection("/system/cluster/core/daemon/downingProvider");

    assertExitsAfter(() -> downing.tell(new DowningActor.OtherMesh("other"), ActorRef.noSender()));
  }

  /** Repeats the notice, because the node ignores it until it has joined and begun to wait. */
  private void assertExitsAfter(Runnable notice) {
    cluster.join(cluster.selfAddress());
    Waiting.until(
        "the exit",
        () -> {
          notice.run();
          return cluster.isTerminated() || cluster.selfMember().status() == MemberStatus.down();
        });
  }
}
