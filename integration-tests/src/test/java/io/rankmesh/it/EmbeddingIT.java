package io.rankmesh.it;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.Join;
import akka.cluster.typed.Leave;
import akka.cluster.typed.SingletonActor;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.World;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.it.consumer.Shop;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The instructions of docs/embedding.md: a mesh joins the cluster of an application, {@code shop}.
 */
@Tag("faults")
class EmbeddingIT {
  private static final Config SETTINGS =
      ConfigFactory.parseString(Documentation.blocks("docs/embedding.md", "hocon").get(0))
          .withFallback(
              ConfigFactory.parseString(
                  """
                  akka.actor.provider = cluster
                  akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                  akka.cluster.jmx.multi-mbeans-in-same-jvm = on
                  """))
          .withFallback(ConfigFactory.load());

  record WhereAreYou(ActorRef<String> replyTo) implements MeshSerializable {}

  @Test
  void anApplicationUsesAMeshInItsClusterAndKeepsItsSingletons() {
    Documentation.assertJavaIsPartOf(
        "docs/embedding.md", Path.of("src/test/java/io/rankmesh/it/consumer/Shop.java"));
    ActorSystem<Void> shop = ActorSystem.create(Behaviors.empty(), "shop", SETTINGS);
    String seed = join(shop, shop);
    ActorSystem<Void> next = ActorSystem.create(Behaviors.empty(), "shop", SETTINGS);
    try (Program control = Program.mesh("system", "--port", "0", "--seed", seed);
        Program host = Program.mesh("host", "--seed", seed)) {
      World world = Waiting.get(Shop.start(shop));
      assertThat(world.procs()).hasSize(2);
      assertThat(RunningMesh.runAt(seed, "world", "list").succeeds().stdout())
          .last()
          .asString()
          .startsWith("prices  LIVE");

      String address = join(next, shop);
      assertThat(singleton(shop)).isEqualTo(seed);
      singleton(next);
      Cluster.get(shop).manager().tell(Leave.create(Cluster.get(shop).selfMember().address()));
      Waiting.get("the end of a node that has left", shop.getWhenTerminated());
      Waiting.untilAsserted(
          () ->
              assertThat(Cluster.get(next).state().getMembers())
                  .noneMatch(member -> member.address().toString().equals(seed)));
      assertThat(singleton(next)).isEqualTo(address);
      assertThat(control.stderr().lines()).allMatch(line -> line.contains(": waits for "));
      assertThat(host.stderr().lines()).allMatch(line -> line.contains(": waits for "));
    } finally {
      shop.terminate();
      next.terminate();
      Waiting.get(next.getWhenTerminated());
    }
  }

  /** Returns the address of the node. */
  private static String join(ActorSystem<Void> node, ActorSystem<Void> first) {
    Cluster.get(node).manager().tell(Join.create(Cluster.get(first).selfMember().address()));
    return Cluster.get(node).selfMember().address().toString();
  }

  /** Returns the address of the node that runs the application's singleton. */
  private static String singleton(ActorSystem<Void> node) {
    Behavior<WhereAreYou> behavior =
        Behaviors.receive(
            (context, message) -> {
              message
                  .replyTo()
                  .tell(Cluster.get(context.getSystem()).selfMember().address().toString());
              return Behaviors.same();
            });
    ActorRef<WhereAreYou> proxy =
        ClusterSingleton.get(node).init(SingletonActor.of(behavior, "till"));
    return Waiting.get(
        "an answer of the singleton",
        AskPattern.ask(proxy, WhereAreYou::new, Waiting.LIMIT, node.scheduler()));
  }
}
