package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ErrorReply;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.internal.launch.LocalMesh;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Asks for a StatusReply. Two members are on the caller's node, and two on another one. */
class StatusRepliesTest {
  private static final ActorType<Message, String> TYPE =
      ActorType.of("shelf", Message.class, String.class, StatusRepliesTest::shelf);
  private static final ErrorReply FULL = new ErrorReply("full", Optional.empty());
  private static final List<Reply<String>> REPLIES =
      List.of(
          new Reply.Value<>("a0"),
          new Reply.Failure<>(1, FULL, "w[1].shelf[0]: replied with an error: full"),
          new Reply.Value<>("a2"),
          new Reply.Failure<>(3, FULL, "w[3].shelf[0]: replied with an error: full"));

  @AutoClose private static LocalMesh local;
  private static ActorMesh<Message> all;
  private static volatile StatusReply<Object> prepared;

  sealed interface Message extends MeshSerializable {}

  /** Succeeds on even ranks. */
  record Put(String id, ActorRef<StatusReply<String>> replyTo) implements Message {}

  record Nested(Put put) implements Message {}

  record GetPrepared(ActorRef<StatusReply<Object>> replyTo) implements Message {}

  record Item(String id, Optional<Long> count) implements MeshSerializable {}

  private static Behavior<Message> shelf(SpawnContext where, String unused) {
    return Behaviors.receiveMessage(message -> {
      if (message instanceof GetPrepared request) {
        request.replyTo().tell(prepared);
      } else {
        Put put = message instanceof Nested nested ? nested.put() : (Put) message;
        put.replyTo()
            .tell(
                where.rank() % 2 == 0
                    ? StatusReply.success(put.id() + where.rank())
                    : StatusReply.error("full"));
      }
      return Behaviors.same();
    });
  }

  @BeforeAll
  static void spawn() {
    local = LocalMesh.start(2, ConfigFactory.defaultApplication());
    World world = get(local.mesh().createWorld(WorldSpec.named("w").withShape("host=2,slot=2")));
    all = get(world.spawn("shelf", TYPE, ""));
  }

  private static Ask<String> put(ActorMesh<Message> actors, String id) {
    Ask<String> put = actors.askWithStatus(String.class, replyTo -> new Put(id, replyTo));
    return put;
  }

  @Test
  void gatherStreamAndReduceReportAnErrorAsAFailureOfItsRank() {
    Ask<String> put = put(all, "a");
    Map<Integer, Reply<String>> streamed = new TreeMap<>();
    get(put.stream(streamed::put));
    Reduced<String> reduced = get(put.reduce("", String::concat));

    assertThat(get(put.gather()).replies().values()).isEqualTo(REPLIES);
    assertThat(streamed.values()).containsExactlyElementsOf(REPLIES);
    assertThat(reduced.partialValue()).isEqualTo("a0a2");
    assertThat(reduced.failed()).isEqualTo(Map.of(1, REPLIES.get(1), 3, REPLIES.get(3)));
  }

  @Test
  void aReducedValueThatLacksRanksIsRefused() {
    Reduced<String> reduced = get(put(all, "a").reduce("", String::concat));

    assertThat(causes(reduced::value)).containsExactly(FULL, FULL);
    assertThatExceptionOfType(MeshException.class)
        .isThrownBy(reduced::value)
        .withMessageStartingWith(reduced.failures().getFirst())
        .withMessageEndingWith("accept a part with partialValue()");
    assertThat(get(put(all.slice("slot", 0), "a").reduce("", String::concat)).value())
        .isEqualTo("a0a2");
  }

  @Test
  void oneAndBarrierFailOnlyForAnError() {
    for (int even : List.of(0, 2)) {
      assertThat(get(put(all.at(even), "a").one())).isEqualTo("a" + even);
      assertThat(causes(() -> get(put(all.at(even + 1), "a").one()))).containsExactly(FULL);
    }
    get(put(all.slice("slot", 0), "a").barrier());
    assertThat(causes(() -> get(put(all, "a").barrier()))).containsExactly(FULL, FULL);
  }

  @Test
  void theReplyReferenceMayBeNested() {
    Ask<String> put = all.askWithStatus(String.class, to -> new Nested(new Put("a", to)));

    assertThat(get(put.gather()).replies().values()).isEqualTo(REPLIES);
  }

  @Test
  void aSuccessMayContainAnyValidReply() {
    for (Object value :
        List.of(new Item("a", Optional.of(1L)), 1.5, new double[100_000], Done.getInstance())) {
      assertThat(values(StatusReply.success(value))).containsExactly(value, value, value, value);
    }
    assertThat(causes(() -> values(StatusReply.success(List.of()))))
        .hasSize(4)
        .hasOnlyElementsOfType(FailureCause.InvalidReply.class);
  }

  @Test
  void anExceptionKeepsItsMessageAndTheNameOfItsClass() {
    String large = "x".repeat(300_000);
    Map.of(
            new IOException("disk"),
            "disk",
            new IOException(),
            "",
            new IOException(large),
            large,
            new CompletionException(new IOException("of a future")),
            "of a future")
        .forEach((error, message) ->
            assertThat(causes(() -> values(StatusReply.error(error))))
                .hasSize(4)
                .containsOnly(new ErrorReply(message, Optional.of("java.io.IOException"))));
  }

  @Test
  void aPlainAskReceivesTheStatusReplyItself() {
    Ask<Object> put = all.slice("slot", 1).ask(Object.class, to -> new Put("a", to.narrow()));

    assertThat(get(put.gather()).valuesOrThrow().values()).containsOnly(StatusReply.error("full"));
  }

  private static List<Object> values(StatusReply<Object> reply) {
    prepared = reply;
    return get(all.askWithStatus(Object.class, GetPrepared::new).gather()).valuesOrThrow().values();
  }

  private static List<FailureCause> causes(Runnable ask) {
    return assertThatExceptionOfType(MeshException.class).isThrownBy(ask::run).actual().causes();
  }
}
