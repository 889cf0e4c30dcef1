package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.cast.ReplyRefs;
import io.rankmesh.internal.cast.Template;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Questions to all members of a mesh on two nodes. */
class CastAsksTest {
  private static final Slice REVERSED =
      Slice.all(CastWorld.SHAPE).select("gpu", Selection.list(3, 2, 1, 0));
  private static TestNode here;
  private static TestNode there;

  private CastWorld world;
  private TestProbe<Replies> replies;
  private TestProbe<Object> asked;
  private PayloadCodec codec;

  /** Requests the text with the member's rank. */
  record Question(String text, ActorRef<String> replyTo) implements MeshSerializable {}

  @BeforeAll
  static void startNodes() {
    here = new TestNode();
    there = new TestNode();
  }

  @AfterAll
  static void stopNodes() {
    here.close();
    there.close();
  }

  @BeforeEach
  void startProcs() {
    world = new CastWorld(here, there);
    replies = here.probe(Replies.class);
    asked = here.probe(Object.class);
    codec = new PayloadCodec(here.kit.system());
  }

  @AfterEach
  void nothingIsLeft() {
    world.awaitRest();
    replies.expectNoMessage(Duration.ZERO);
    world.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("each member's answer arrives once, under its rank in the slice")
  void eachMembersAnswerArrivesOnce() {
    world.procs.forEach(this::answer);

    world.caster.ask(world.of(REVERSED), question("who?"), this::ask);

    SortedMap<Integer, Object> answers = awaitAnswers(4);
    for (int rank = 0; rank < 4; rank++) {
      assertThat(text(answers.get(REVERSED.rankOf(rank)))).isEqualTo("<who? " + rank + ">");
    }
  }

  @Test
  @DisplayName("members that have ended or cannot be reached fail before the timeout")
  void unavailableMembersFailBeforeTheTimeout() {
    answer(world.procs.get(0));
    end(1, Behaviors::stopped);
    end(
        2,
        () -> {
          throw new IllegalStateException("broken");
        });

    world.caster.ask(world.all(), question(""), this::ask);

    SortedMap<Integer, Object> answers = awaitAnswers(4);
    assertThat(text(answers.get(0))).isEqualTo("< 0>");
    assertThat(answers.get(1))
        .isEqualTo(new Failure(FailureKind.ACTOR_TERMINATED, "has terminated"));
    assertThat(answers.get(2))
        .isEqualTo(
            new Failure(
                FailureKind.ACTOR_TERMINATED, "failed: java.lang.IllegalStateException: broken"));
    assertThat(((Failure) answers.get(3)).kind()).isEqualTo(FailureKind.UNDELIVERABLE);
    assertThat(((Failure) answers.get(3)).cause())
        .startsWith("the request could not be delivered: ");
  }

  @Test
  @DisplayName("only the first answer of a member counts, even if it is late")
  void onlyTheFirstAnswerCounts() {
    CountDownLatch released = new CountDownLatch(1);
    for (int rank = 0; rank < 4; rank++) {
      String mine = "mine";
      world.spawn(
          rank,
          Question.class,
          ports ->
              Behaviors.receiveMessage(
                  question -> {
                    Waiting.await(released);
                    question.replyTo().tell(mine);
                    question.replyTo().tell("again");
                    return Behaviors.stopped();
                  }));
    }

    world.caster.ask(world.all(), question(""), this::ask);
    released.countDown();

    assertThat(awaitAnswers(4).values()).allSatisfy(one -> assertThat(text(one)).isEqualTo("mine"));
  }

  @Test
  @DisplayName("each member can receive a different question")
  void eachMemberCanReceiveADifferentQuestion() {
    world.procs.forEach(this::answer);

    world.caster.askEach(world.all(), rank -> question("q" + rank), this::ask);

    awaitAnswers(4)
        .forEach((rank, one) -> assertThat(text(one)).isEqualTo("<q" + rank + " " + rank + ">"));
  }

  @Test
  @DisplayName("a question without a reply reference is refused")
  void aQuestionWithoutReplyReferenceIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> world.caster.ask(world.all(), "who?", this::ask))
        .withMessageContaining("String");
  }

  private Question question(String text) {
    return new Question(text, asked.getRef().narrow());
  }

  private CastAsk ask(long transferBytes) {
    int slot = Template.slot(question(""), asked.getRef()).orElseThrow();
    return new CastAsk(
        ReplyRefs.get(here.kit.system()).newName(),
        Target.lane(world.id, CastWorld.ACTOR),
        slot,
        Duration.ofHours(1),
        false,
        replies.getRef(),
        Optional.empty());
  }

  private void answer(NodeProc proc) {
    int rank = world.procs.indexOf(proc);
    world.spawn(
        rank,
        Question.class,
        ports ->
            Behaviors.receiveMessage(
                question -> {
                  question.replyTo().tell("<" + question.text() + " " + rank + ">");
                  return Behaviors.same();
                }));
  }

  /** Starts an actor that ends when it is asked. */
  private void end(int rank, Supplier<Behavior<Question>> how) {
    world.spawn(rank, Question.class, ports -> Behaviors.receiveMessage(question -> how.get()));
  }

  /** Returns the Payload or Failure of each rank. */
  private SortedMap<Integer, Object> awaitAnswers(int count) {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    ObjIntConsumer<Object> add =
        (answer, rank) -> assertThat(answers.put(rank, answer)).as("rank %s, once", rank).isNull();
    while (answers.size() < count) {
      Replies some = replies.receiveMessage();
      some.pieces().forEach(piece -> piece.ranks().forEach(i -> add.accept(piece.value(), i)));
      some.failures().forEach(add);
    }
    return answers;
  }

  private String text(Object answer) {
    return codec.decode((Payload) answer, String.class);
  }
}
