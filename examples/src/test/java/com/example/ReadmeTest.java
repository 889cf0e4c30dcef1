package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.compute.Compute;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The README shows {@link Greeter}, {@link Sum} and {@link GreeterTest}. RunIT runs its cluster.
 */
@MeshTest
class ReadmeTest {
  private static final String CLUSTER_NODE =
      """
      include required(classpath("long-timeouts.conf"))
      akka.actor.provider = cluster
      akka.actor.testkit.typed.default-timeout = 2m
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      """;

  @Test
  void showsTheCodeThatIsTested() {
    Path sources = Path.of("src/test/java/com/example");

    Documentation.assertJavaIsPartOf(
        "README.md",
        sources.resolve("Greeter.java"),
        sources.resolve("Sum.java"),
        sources.resolve("GreeterTest.java"));
  }

  @Test
  void anApplicationThatHasTheRolesGreetsFromEveryRank() {
    String roles = "akka.cluster.roles = [mesh-system, mesh-host]";
    assertThat(Path.of("../README.md")).content().contains(roles);
    ActorTestKit application =
        ActorTestKit.create(ConfigFactory.load(ConfigFactory.parseString(CLUSTER_NODE + roles)));
    try {
      Cluster cluster = Cluster.get(application.system());
      cluster.manager().tell(Join.create(cluster.selfMember().address()));

      var replies = Waiting.get(Greeter.greetAll(Greeter.init(application.system())));

      assertThat(replies.valuesOrThrow().values())
          .hasSize(4)
          .startsWith("Hello Ann from rank 0")
          .endsWith("Hello Ann from rank 3");
    } finally {
      application.system().terminate();
      Waiting.get(application.system().getWhenTerminated());
    }
  }

  @Test
  void everyRankOfTheJobGetsTheSum(TestMesh mesh) {
    Compute compute = Compute.on(mesh.world("host=2,slot=2"));

    assertThat(Waiting.get(compute.run(Sum::addRanks)).values()).containsExactly(6, 6, 6, 6);
  }
}
