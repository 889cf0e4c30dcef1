package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.Reduced;
import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TestActorMeshTest {
  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
              "akka.actor.testkit.typed.single-expect-default = %ss"
                  .formatted(Waiting.LIMIT.toSeconds())));

  record Count(String word, ActorRef<Integer> replyTo) implements MeshSerializable {}

  static CompletableFuture<Integer> count(ActorMesh<Count> index, String word) {
    return index
        .ask(Integer.class, replyTo -> new Count(word, replyTo))
        .reduce(0, Integer::sum)
        .thenApply(Reduced::value);
  }

  /** Replies with its rank, and throws at an empty word. */
  private static Behavior<Count> member(SpawnContext spawn) {
    return Behaviors.receiveMessage(count -> {
      if (count.word().isEmpty()) {
        throw new IllegalArgumentException("no word");
      }
      count.replyTo().tell(spawn.rank());
      return Behaviors.same();
    });
  }

  private TestActorMesh<Count> members(String shape) {
    return TestActorMesh.of(
        kit, ServiceSpec.of("index", shape, Count.class, TestActorMeshTest::member));
  }

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  @Test
  void theErrorOfAMissingMemberNamesItsLastNode() {
    TestActorMesh<Count> index = members("part=2");
    index.kill(1);

    var ask = index.handle().at(1).ask(Integer.class, replyTo -> new Count("pear", replyTo));

    assertThat(Waiting.get(ask.withTimeout(Duration.ofMillis(1)).gather()).failures())
        .singleElement()
        .asString()
        .startsWith("index[1] (shard 1, node ");
  }

  @Test
  void failsIfAPartCrashes() {
    TestActorMesh<Count> index = TestActorMesh.ofProbes(kit, "part=3", Count.class);

    CompletableFuture<Integer> total = count(index.handle(), "pear");
    index.probe(0).receiveMessage().replyTo().tell(3);
    index.probe(1).receiveMessage().replyTo().tell(4);
    assertEquals("pear", index.probe(2).receiveMessage().word());
    index.kill(2);

    assertThrows(CompletionException.class, total::join);
  }

  @Test
  void anAskToAMissingRankFailsAtItsTimeout() {
    TestActorMesh<Count> index = members("part=2");
    index.kill(1);

    Gathered<Integer> replies =
        get(
            index
                .handle()
                .at(1)
                .ask(Integer.class, replyTo -> new Count("pear", replyTo))
                .withTimeout(Duration.ofMillis(10))
                .gather());

    assertThat(((Reply.Failure<Integer>) replies.replies().get(0)).cause())
        .isInstanceOf(FailureCause.MemberUnavailable.class);
  }

  @Test
  void aMessageWaitsForARestart() {
    TestActorMesh<Count> index = members("part=3");
    index.kill(2);

    CompletableFuture<Integer> total = count(index.handle(), "pear");
    assertThat(total).isNotDone();
    index.restart(2);

    assertThat(get(total)).isEqualTo(3);
  }

  @Test
  void aReadAvoidsAMissingReplica() {
    TestActorMesh<Count> index =
        TestActorMesh.ofProbes(kit, "shard=1", /* replicas= */ 2, Count.class);
    index.kill(/* shard= */ 0, /* replica= */ 0);

    CompletableFuture<Integer> read =
        index.handle().ask(Integer.class, to -> new Count("pear", to)).asReplicaRead().one();
    index.probe(/* shard= */ 0, /* replica= */ 1).receiveMessage().replyTo().tell(5);

    assertThat(get(read)).isEqualTo(5);
  }

  @Test
  void aMemberThatThrowsFailsItsAskAndIsReplaced() {
    ActorMesh<Count> index = members("part=2").handle();

    assertThatThrownBy(() -> get(index.at(1).ask(Integer.class, to -> new Count("", to)).one()))
        .hasMessageContaining("no word");
    assertThat(get(count(index, "pear"))).isEqualTo(1);
  }

  @Test
  void aKitCanRunTheSameServiceAgain() {
    try (TestActorMesh<Count> first = members("part=2")) {
      assertThat(get(count(first.handle(), "pear"))).isEqualTo(1);
    }
    assertThat(get(count(members("part=4").handle(), "pear"))).isEqualTo(6);
  }

  @Test
  void outlastsCodeThatAsksTheKitForItsCluster() {
    assertThatThrownBy(() -> Mesh.get(kit.system())).isInstanceOf(RuntimeException.class);

    assertThat(get(count(members("part=2").handle(), "pear"))).isEqualTo(1);
  }

  @Test
  void closesEachPreparedValueOnce() {
    List<Integer> closed = new CopyOnWriteArrayList<>();
    Preparation<AutoCloseable> load =
        Preparation.of(at -> () -> closed.add(at.rank()), Duration.ZERO);
    TestActorMesh<Count> index =
        TestActorMesh.of(
            kit,
            ServiceSpec.of("index", "part=2", Count.class, load, (spawn, value) -> member(spawn)));

    index.restart(1);
    assertThat(closed).containsExactly(1);

    kit.shutdownTestKit();
    index.close();
    Waiting.untilAsserted(() -> assertThat(closed).containsExactlyInAnyOrder(1, 0, 1));
  }

  @Test
  void reportsWhyAMemberCannotStart() {
    ServiceSpec<Count> broken =
        ServiceSpec.of(
            "index",
            "part=2",
            Count.class,
            spawn -> {
              throw new IllegalStateException("no database");
            });

    assertThatThrownBy(() -> TestActorMesh.of(kit, broken))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("index[0]", "no database");
  }
}
