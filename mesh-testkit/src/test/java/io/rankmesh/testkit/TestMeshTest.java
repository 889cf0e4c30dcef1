package io.rankmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.Tally.Add;
import io.rankmesh.testkit.Tally.Params;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Faults of ranks in this JVM, on two hosts. Each test has its own world. */
@MeshTest(hosts = 2, settings = "mesh.client.inspect-timeout = 1s")
class TestMeshTest {
  private final TestMesh mesh;

  TestMeshTest(TestMesh mesh) {
    this.mesh = mesh;
  }

  WorldSpec spec(String name) {
    return WorldSpec.named(name).withShape("host=2,slot=1");
  }

  @Test
  void aPausedRankAnswersAfterItIsResumed() {
    World world = mesh.world(spec("paused"));
    ActorMesh<Add> tallies = spawn(world);

    mesh.pause(world, 1);
    CompletableFuture<Long> answer = ask(tallies, 1);
    assertThat(Waiting.get(ask(tallies, 0))).isZero();
    Waiting.get(mesh.mesh().admin().inspect(SnapshotFilter.world(world.id())));
    assertThat(answer).isNotDone();

    mesh.resume(world, 1);

    assertThat(Waiting.get(answer)).isZero();
  }

  @Test
  void aKilledRankIsReplaced() {
    World world = mesh.world(spec("killed").withRespawn());
    CompletableFuture<Integer> replaced = new CompletableFuture<>();
    Ownership ownership =
        Ownership.restartOnFailure()
            .withReplacementListener(again -> replaced.complete(again.rank()));
    ActorMesh<Add> tallies =
        Waiting.get(world.spawn("tally", Tally.TYPE, new Params(0), ownership));

    mesh.kill(world, 1);

    assertThat(Waiting.get(replaced)).isEqualTo(1);
    assertThat(Waiting.get(ask(tallies, 1))).isZero();
  }

  @Test
  void aFailureIsThatOfTheNextActorWithAMessage() {
    World world = mesh.world(spec("failing"));
    mesh.failNext(world, 1);
    ActorMesh<Add> tallies = spawn(world);

    assertThat(Waiting.get(ask(tallies, 0))).isZero();
    assertThat(
            Waiting.get(tallies.ask(Long.class, replyTo -> new Add(0, replyTo)).gather())
                .failures())
        .singleElement()
        .asString()
        .contains("failing[1].tally[0]", "InjectedFailure: requested by TestMesh.failNext");
    assertThat(Waiting.get(ask(Waiting.get(world.spawn("next", Tally.TYPE, new Params(0))), 1)))
        .isZero();
  }

  @Test
  void theMessageAtWhichAnActorFailsCountsAsDelivered() {
    World world = mesh.world(spec("delivered"));
    ActorMesh<Add> tallies = spawn(world);
    mesh.failNext(world, 0);
    mesh.failNext(world, 1);

    Waiting.get(tallies.deliver(new Add(1, mesh.mesh().system().ignoreRef())));

    assertThat(
            Waiting.get(tallies.ask(Long.class, replyTo -> new Add(0, replyTo)).gather())
                .failures())
        .hasSize(2);
  }

  @Test
  void refusesRanksThatDoNotExist() {
    World world = mesh.world("slot=2");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> mesh.pause(world, 2))
        .withMessageContaining("[2] does not exist in world");
    mesh.kill(world, 1);
    Waiting.untilAsserted(() ->
        assertThatIllegalStateException()
            .isThrownBy(() -> mesh.kill(world, 1))
            .withMessageEndingWith("[1] has exited"));
  }

  @Nested
  class NestedClass {
    @Test
    void sharesTheMeshOfTheClassAroundIt(Mesh same) {
      assertThat(same).isSameAs(mesh.mesh());
    }
  }

  private static ActorMesh<Add> spawn(World world) {
    return Waiting.get(
        world.spawn("tally", Tally.TYPE, new Params(0), Ownership.continueOnFailure()));
  }

  private static CompletableFuture<Long> ask(ActorMesh<Add> tallies, int rank) {
    return tallies
        .at(rank)
        .ask(Long.class, replyTo -> new Add(0, replyTo))
        .withTimeout(Waiting.LIMIT)
        .one();
  }
}
