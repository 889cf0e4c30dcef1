package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Replies of any size and type, to callers on the members' node and on another one. */
class RepliesTest {
  private static final int RANKS = 5;
  private static final int LARGE = 100_000; // doubles, which exceed several frames

  /** Their sum depends on the grouping. */
  private static final double[] TERMS = {1e16, 1, 1, 1, -1e16};

  private static final ActorType<Message, String> TYPE =
      ActorType.of("oracle", Message.class, String.class, RepliesTest::oracle);

  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final AtomicInteger NOTED = new AtomicInteger();

  @AutoClose private static final Outside OUTSIDE = new Outside();
  @AutoClose private static LocalMesh local;
  private static World worldHere;
  private static World worldThere;

  sealed interface Message extends MeshSerializable {}

  record Question(Answer answer, double[] data, ActorRef<Object> replyTo) implements Message {}

  /** A request whose reply reference is not one of its components. */
  record Nested(Question question) implements Message {}

  /** A request that is not a record, like those written in Kotlin or Scala. */
  static final class Plain implements Message {
    private final Answer answer;
    private final double[] data;
    private final ActorRef<Object> replyTo;

    @JsonCreator
    Plain(Answer answer, double[] data, ActorRef<Object> replyTo) {
      this.answer = answer;
      this.data = data;
      this.replyTo = replyTo;
    }
  }

  record Note(double[] data) implements Message {}

  enum Answer {
    DATA,
    REUSED_BUFFER,
    TERM,
    RANK_AS_LENGTH,
    UNSERIALIZABLE,
    UNREADABLE,
    TEXT,
    NONE
  }

  record Unserializable() {}

  record Unreadable(int number) implements MeshSerializable {
    @JsonCreator
    static Unreadable read(int number) {
      throw new IllegalStateException("not to be read");
    }
  }

  enum Form {
    RECORD,
    NESTED,
    PLAIN;

    Message of(Answer answer, double[] data, ActorRef<Object> replyTo) {
      return switch (this) {
        case RECORD -> new Question(answer, data, replyTo);
        case NESTED -> new Nested(new Question(answer, data, replyTo));
        case PLAIN -> new Plain(answer, data, replyTo);
      };
    }
  }

  enum Node {
    SAME,
    OTHER;

    OwnedActorMesh<Message> spawn() {
      World world = this == SAME ? worldHere : worldThere;
      return get(world.spawn("oracle" + NAMES.incrementAndGet(), TYPE, ""));
    }
  }

  record Caller(Node node, Form form) {
    <R> Ask<R> ask(Class<R> replies, Answer answer, double... data) {
      return node.spawn()
          .ask(replies, replyTo -> form.of(answer, data, replyTo.unsafeUpcast()))
          .withTimeout(Duration.ofHours(1));
    }
  }

  static Stream<Caller> callers() {
    return Stream.of(Node.values())
        .flatMap(node -> Stream.of(Form.values()).map(form -> new Caller(node, form)));
  }

  private static Behavior<Message> oracle(SpawnContext where, String unused) {
    return Behaviors.receiveMessage(message -> {
      if (message instanceof Question question) {
        answer(question, where.rank());
      } else if (message instanceof Nested nested) {
        answer(nested.question(), where.rank());
      } else if (message instanceof Plain plain) {
        answer(new Question(plain.answer, plain.data, plain.replyTo), where.rank());
      } else if (((Note) message).data().length == LARGE) {
        NOTED.incrementAndGet();
      }
      return Behaviors.same();
    });
  }

  private static void answer(Question question, int rank) {
    ActorRef<Object> replyTo = question.replyTo();
    switch (question.answer()) {
      case DATA -> replyTo.tell(question.data());
      case REUSED_BUFFER -> {
        double[] buffer = question.data().clone();
        replyTo.tell(buffer);
        Arrays.fill(buffer, 0);
      }
      case TERM -> replyTo.tell(TERMS[rank]);
      case RANK_AS_LENGTH -> replyTo.tell(new double[1 + rank]);
      case UNSERIALIZABLE -> replyTo.tell(new Unserializable());
      case UNREADABLE -> replyTo.tell(new Unreadable(rank));
      case TEXT -> replyTo.tell("text");
      case NONE -> {}
    }
  }

  private static double[] add(double[] left, double[] right) {
    if (left.length != right.length) {
      throw new IllegalArgumentException("cannot add arrays of different lengths");
    }
    return IntStream.range(0, left.length).mapToDouble(i -> left[i] + right[i]).toArray();
  }

  @BeforeAll
  static void start() {
    local = LocalMesh.start(1, ConfigFactory.defaultApplication(), TYPE);
    WorldSpec spec = WorldSpec.named("replies").withShape("slot=" + RANKS).withProcsPerHost(RANKS);
    worldHere = get(local.mesh().createWorld(spec));
    Mesh attached = get(Mesh.attach(OUTSIDE.client("remote"), List.of(local.mesh().address())));
    worldThere = get(attached.world(worldHere.id()));
  }

  @ParameterizedTest
  @MethodSource("callers")
  @DisplayName("replies that exceed a frame are gathered and reduced")
  void largeRepliesArrive(Caller caller) {
    double[] data = new Random(1).ints(LARGE).asDoubleStream().toArray();
    Ask<double[]> ask = caller.ask(double[].class, Answer.DATA, data);

    List<double[]> each = get(ask.gather()).valuesOrThrow().values();
    double[] sum = get(ask.reduce(new double[0], RepliesTest::add)).value();

    assertThat(each).hasSize(RANKS).allMatch(reply -> Arrays.equals(reply, data));
    assertThat(Arrays.mismatch(sum, Arrays.stream(data).map(x -> RANKS * x).toArray()))
        .isEqualTo(-1);
  }

  @ParameterizedTest
  @MethodSource("callers")
  @DisplayName("a reply that cannot be serialized or deserialized fails with the reason")
  void anInvalidReplyFailsImmediately(Caller caller) {
    verifyFails(caller.ask(Object.class, Answer.UNSERIALIZABLE), "Unserializable");
    verifyFails(caller.ask(Object.class, Answer.UNREADABLE), "not to be read");
    verifyFails(caller.ask(Long.class, Answer.TEXT), "java.lang.String");
  }

  private static <R> void verifyFails(Ask<R> ask, String reason) {
    Queue<Reply<R>> streamed = new ConcurrentLinkedQueue<>();
    get(ask.stream((rank, reply) -> streamed.add(reply)));
    List<Collection<? extends Reply<R>>> results =
        List.of(
            streamed,
            get(ask.gather()).replies().values(),
            get(ask.reduce(null, (left, right) -> right)).failed().values());
    for (Collection<? extends Reply<R>> replies : results) {
      assertThat(replies).hasSize(RANKS);
      for (Reply<R> reply : replies) {
        Reply.Failure<R> failure = (Reply.Failure<R>) reply;
        assertThat(failure.cause()).isInstanceOf(FailureCause.InvalidReply.class);
        assertThat(failure.message()).startsWith("replies[").contains(reason);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("AM-20: a reduction groups doubles as a binary tree over the ranks")
  void doublesAreGroupedByRank(Node node) {
    Ask<Double> ask = new Caller(node, Form.RECORD).ask(Double.class, Answer.TERM);
    double expected = ((TERMS[0] + TERMS[1]) + (TERMS[2] + TERMS[3])) + TERMS[4];

    assertThat(get(ask.reduce(0.0, Double::sum)).value()).isEqualTo(expected);
  }

  @Test
  @DisplayName("AM-20: replies that cannot be combined fail the ask with the function's exception")
  void incompatibleRepliesFailTheAsk() {
    Ask<double[]> ask =
        new Caller(Node.OTHER, Form.RECORD).ask(double[].class, Answer.RANK_AS_LENGTH);

    assertThatThrownBy(ask.reduce(new double[0], RepliesTest::add)::join)
        .rootCause()
        .hasMessageContaining("cannot add arrays");
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("a member may modify its reply after sending it, also in a reduction")
  void aReplyIsCopiedWhenItIsSent(Node node) {
    Ask<double[]> ask = new Caller(node, Form.RECORD).ask(double[].class, Answer.REUSED_BUFFER, 1);

    assertThat(get(ask.reduce(new double[0], RepliesTest::add)).value()).containsExactly(RANKS);
  }

  @Test
  @DisplayName("members with equal replies share no array")
  void equalRepliesAreSeparateObjects() {
    List<double[]> each =
        get(new Caller(Node.OTHER, Form.RECORD).ask(double[].class, Answer.DATA, 1, 2).gather())
            .valuesOrThrow()
            .values();

    assertThat(each.stream().distinct()).hasSize(RANKS);
  }

  @Test
  @DisplayName("an ask that gets no reply times out while casts flow to the same members")
  void otherTrafficDoesNotExtendATimeout() {
    OwnedActorMesh<Message> oracles = Node.OTHER.spawn();
    CompletableFuture<Gathered<Object>> silent =
        oracles
            .ask(Object.class, replyTo -> new Question(Answer.NONE, new double[0], replyTo))
            .withTimeout(Duration.ofMillis(300))
            .gather();

    Waiting.until(
        "the timeout",
        () -> {
          get(oracles.deliver(new Note(new double[LARGE / 2])));
          return silent.isDone();
        });

    assertThat(get(silent).failures()).hasSize(RANKS).allMatch(cause -> cause.endsWith("300 ms"));
  }

  @Test
  void anIdleTimeoutIsKeptIfALongerTimeoutFollows() {
    Ask<Object> silent =
        Node.SAME
            .spawn()
            .ask(Object.class, replyTo -> new Question(Answer.NONE, new double[0], replyTo));

    Gathered<Object> replies =
        get(
            silent
                .withIdleTimeout(Duration.ofMillis(50))
                .withTimeout(Duration.ofHours(1))
                .gather());

    assertThat(replies.failures()).hasSize(RANKS).allMatch(cause -> cause.endsWith("for 50 ms"));
  }

  @Test
  @DisplayName("a stop does not overtake large casts to the same actors")
  void aStopFollowsLargeCasts() {
    OwnedActorMesh<Message> oracles = Node.OTHER.spawn();
    Note note = new Note(new double[LARGE]);

    for (int i = 0; i < 10; i++) {
      oracles.cast(note);
    }
    get(oracles.stop());

    assertThat(NOTED).hasValue(10 * RANKS);
  }
}
