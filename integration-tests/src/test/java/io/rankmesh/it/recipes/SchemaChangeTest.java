package io.rankmesh.it.recipes;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.it.recipes.VersionedIndex.Count;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recipe for a change of schema. */
class SchemaChangeTest {
  /** Each of the two shards gets both spellings, so its reply shows its schema. */
  private static final List<String> DATABASE = List.of("pear", "pear", "Pear", "Pear");

  private static final Map<Integer, List<Integer>> ANSWER_OF_SCHEMA =
      Map.of(1, List.of(1, 1), 2, List.of(2, 2));

  private record Node(int schema, ActorMesh<Count> index) {}

  private final Map<ActorSystem<?>, Node> nodes = new HashMap<>();

  @Test
  void theGuideShowsTheTestedCode() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/change-a-schema.md",
        Path.of("src/test/java/io/rankmesh/it/recipes/VersionedIndex.java"));
  }

  @Test
  @Tag("slow")
  void noAnswerMixesTheSchemasDuringThreeReleases() {
    try (TestMesh mesh = TestMesh.start(/* hosts= */ 2, "")) {
      mesh.nodes().forEach(node -> declare(node, List.of(1), /* answering= */ 1));
      assertEachNodeAnswersInItsSchema();

      roll(mesh, /* release= */ 2, List.of(1, 2), /* answering= */ 1);
      ActorMesh<Count> next = get(mesh.mesh().service("index-v2", Count.class));
      Waiting.until(
          "all replicas of the new schema",
          () -> get(next.status()).service().orElseThrow().health() == ShardHealth.COMPLETE);
      roll(mesh, /* release= */ 3, List.of(1, 2), /* answering= */ 2);
      roll(mesh, /* release= */ 4, List.of(2), /* answering= */ 2);
    }
  }

  private void roll(TestMesh mesh, int release, List<Integer> declared, int answering) {
    for (ActorSystem<?> old : mesh.nodes()) {
      ActorSystem<?> added =
          mesh.join(ConfigFactory.parseString("akka.cluster.app-version = " + release + ".0.0"));
      declare(added, declared, answering);
      Waiting.until("a ready node", Mesh.get(added)::isReady);
      assertEachNodeAnswersInItsSchema();
      nodes.remove(old);
      mesh.leave(old);
      assertEachNodeAnswersInItsSchema();
    }
  }

  private void declare(ActorSystem<?> node, List<Integer> declared, int answering) {
    nodes.put(
        node,
        new Node(answering, VersionedIndex.init(Mesh.get(node), declared, answering, DATABASE)));
  }

  private void assertEachNodeAnswersInItsSchema() {
    for (Node node : nodes.values()) {
      var count = node.index().ask(Integer.class, replyTo -> new Count("pear", replyTo));
      assertThat(get(count.asReplicaRead().gather()).valuesOrThrow().values())
          .isEqualTo(ANSWER_OF_SCHEMA.get(node.schema()));
    }
  }
}
