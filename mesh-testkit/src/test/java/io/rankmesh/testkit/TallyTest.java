package io.rankmesh.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testkit.Tally.Add;
import io.rankmesh.testkit.Tally.Params;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples of docs/how-to/test.md. */
@MeshTest
class TallyTest {
  @Test
  void addsByPositionInTheCast() {
    TestRank rank = TestRank.of("host=2,slot=4", 5);
    BehaviorTestKit<Add> tally =
        BehaviorTestKit.create(Tally.create(rank.context(), new Params(0)));
    TestInbox<Long> total = TestInbox.create();

    rank.cast("host=1", () -> tally.run(new Add(10, total.getRef()))); // to ranks 4 to 7

    assertEquals(20, total.receiveMessage());
  }

  @Test
  void addsOnEveryRank(TestMesh mesh) {
    World world = mesh.world("slot=4");
    ActorMesh<Add> tallies = world.spawn("tally", Tally.TYPE, new Params(0)).join();

    Gathered<Long> totals =
        tallies.ask(Long.class, replyTo -> new Add(10, replyTo)).gather().join();

    assertEquals(List.of(10L, 20L, 30L, 40L), totals.valuesOrThrow().values());
  }

  @Test
  void reportsAFailedMember(TestMesh mesh) {
    World world = mesh.world("slot=4");
    ActorMesh<Add> tallies =
        world.spawn("tally", Tally.TYPE, new Params(0), Ownership.continueOnFailure()).join();

    mesh.failNext(world, 2);

    Gathered<Long> totals =
        tallies.ask(Long.class, replyTo -> new Add(10, replyTo)).gather().join();
    assertEquals(1, totals.failures().size());
    assertTrue(totals.failures().get(0).contains("InjectedFailure"));
  }

  @Test
  void theCodeInTheDocumentationIsTested() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/test.md",
        Path.of("src/test/java/io/rankmesh/testkit/Tally.java"),
        Path.of("src/test/java/io/rankmesh/testkit/TallyTest.java"),
        Path.of("src/test/java/io/rankmesh/testkit/DeploymentTest.java"),
        Path.of("src/test/java/io/rankmesh/testkit/TestActorMeshTest.java"),
        Path.of("src/test/java/com/example/ProtocolsTest.java"));
  }
}
