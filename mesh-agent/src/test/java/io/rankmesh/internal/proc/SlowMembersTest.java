package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.proc.CastWorld.Heard;
import io.rankmesh.internal.proc.TestCaster.Answers;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActor;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Casts to a member that does not keep up. The odd ranks are on another node. */
class SlowMembersTest {
  private static final int QUEUE = 20;

  /** Three of these exhaust the credit. */
  private static final String PADDING = "x".repeat(3000);

  private static final String LIMITS =
      "mesh.link.advanced { credit = 8 KiB, queue = %d }".formatted(QUEUE);

  @AutoClose private static final TestNode HERE = new TestNode(LIMITS);
  @AutoClose private static final TestNode THERE = new TestNode(LIMITS);

  private final CastWorld world = new CastWorld(HERE, THERE);
  private final CountDownLatch released = new CountDownLatch(1);
  private final TestProbe<String> slow = HERE.probe(String.class);

  @AfterEach
  void nothingIsLeft() {
    released.countDown();
    world.awaitRest();
    world.returned.expectNoMessage(Duration.ZERO);
  }

  @ParameterizedTest
  @Tag("slow")
  @DisplayName("RT-5, RT-9: casts wait for a slow member up to the limit, and the others get all")
  @ValueSource(ints = {0, 1})
  void aSlowMemberCostsOnlyItself(int rank) {
    block(rank);
    TestProbe<Heard> neighbour = world.listen(rank + 2, String.class);

    for (String text : texts(2 * QUEUE)) {
      world.caster.cast(world.of(rank, rank + 2), text);
      Waiting.get(world.caster.deliver(world.of(rank + 2), "pace"));
      assertThat(neighbour.receiveSeveralMessages(2))
          .extracting(Heard::message)
          .containsExactly(text, "pace");
    }

    assertThat(world.returned.receiveSeveralMessages(QUEUE))
        .allMatch(back -> back.destination().owner().equals(member(rank)))
        .allMatch(back -> back.cause() instanceof FailureCause.Overflow);
    released.countDown();
    assertThat(slow.receiveSeveralMessages(QUEUE)).isEqualTo(texts(QUEUE));
    world.awaitRest();
    world.caster.cast(world.of(rank), "again");
    slow.expectMessage("again");
  }

  @Test
  @DisplayName("a stop stays behind the earlier casts that wait for credit")
  void aStopStaysBehindWaitingCasts() {
    block(1);
    world.listen(3, String.class);
    texts(QUEUE).forEach(text -> world.caster.cast(world.of(1), text));

    Answers stopped =
        world.caster.<StopActorResult>askEach(
            agents(1, 3),
            (rank, replyTo) ->
                new StopActor(member(rank), Optional.empty(), Waiting.LIMIT, "a test", replyTo));

    assertThat(stopped.next(1)).containsOnly(Map.entry(3, new StopActorResult.Success(member(3))));
    assertThat(HERE.statsOf(THERE).orElseThrow().queued())
        .as("waiting for credit")
        .isGreaterThan(1);
    released.countDown();
    assertThat(slow.receiveSeveralMessages(QUEUE)).isEqualTo(texts(QUEUE));
    assertThat(stopped.next(1)).containsOnly(Map.entry(1, new StopActorResult.Success(member(1))));
  }

  private Receivers agents(int... ranks) {
    Directory there = agent -> new Location.Running(THERE.address(), 1, true, Restart.NEVER);
    return Receivers.of(there, world.id, ProcMessage.AGENT_NAME, IntStream.of(ranks))
        .inLane(Target.lane(world.id, CastWorld.ACTOR));
  }

  /** Starts a member that is busy until it is released. */
  private void block(int rank) {
    world.spawn(
        rank,
        String.class,
        ports ->
            Behaviors.receiveMessage(text -> {
              slow.getRef().tell(text);
              Waiting.await(released);
              return Behaviors.same();
            }));
    Waiting.get(world.caster.deliver(world.of(rank), "first"));
    slow.expectMessage("first");
  }

  private ActorId member(int rank) {
    return world.all().member(rank);
  }

  private static List<String> texts(int count) {
    return IntStream.range(0, count).mapToObj(i -> i + PADDING).toList();
  }
}
