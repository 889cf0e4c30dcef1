package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.proc.TestCaster.Answers;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Questions to all members of a mesh on two nodes. */
class CastAsksTest {
  private static TestNode here;
  private static TestNode there;

  private CastWorld world;
  private Answers replies;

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
  }

  @AfterEach
  void nothingIsLeft() {
    world.awaitRest();
    replies.expectNoMore();
    world.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("each member's answer arrives once, under its rank")
  void eachMembersAnswerArrivesOnce() {
    world.procs.forEach(this::answer);

    ask("who?");

    SortedMap<Integer, Object> answers = replies.next(4);
    for (int rank = 0; rank < 4; rank++) {
      assertThat(answers.get(rank)).isEqualTo("<who? " + rank + ">");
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

    ask("");

    SortedMap<Integer, Object> answers = replies.next(4);
    assertThat(answers.get(0)).isEqualTo("< 0>");
    assertThat(answers.get(1))
        .isEqualTo(AskFailure.of(1, new FailureCause.ActorTerminated("has terminated")));
    assertThat(answers.get(2))
        .isEqualTo(
            AskFailure.of(
                2,
                new FailureCause.ActorTerminated(
                    "failed: java.lang.IllegalStateException: broken")));
    assertThat(((AskFailure) answers.get(3)).cause()).isInstanceOf(FailureCause.NoSuchName.class);
    assertThat(((AskFailure) answers.get(3)).message())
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
              Behaviors.receiveMessage(question -> {
                Waiting.await(released);
                question.replyTo().tell(mine);
                question.replyTo().tell("again");
                return Behaviors.stopped();
              }));
    }

    ask("");
    released.countDown();

    assertThat(replies.next(4).values()).allSatisfy(one -> assertThat(one).isEqualTo("mine"));
  }

  @Test
  @DisplayName("a question that has begun, and one that waits behind it, each fail once")
  void waitingQuestionsFailOnce() {
    CountDownLatch released = new CountDownLatch(1);
    for (int rank = 0; rank < 4; rank++) {
      end(
          rank,
          () -> {
            Waiting.await(released);
            return Behaviors.stopped();
          });
    }
    ask("begins");
    Answers begun = replies;
    ask("waits");
    here.awaitInMailboxes(there, 2);

    released.countDown();

    assertThat(begun.next(4).values())
        .allMatch(one -> ((AskFailure) one).cause() instanceof FailureCause.ActorTerminated);
    assertThat(replies.next(4).values()).allMatch(one -> ((AskFailure) one).isReturned());
    begun.expectNoMore();
  }

  @Test
  @DisplayName("each member can receive a different question")
  void eachMemberCanReceiveADifferentQuestion() {
    world.procs.forEach(this::answer);

    replies =
        world.caster.<String>askEach(
            world.all(), (rank, replyTo) -> new Question("q" + rank, replyTo));

    replies
        .next(4)
        .forEach((rank, one) -> assertThat(one).isEqualTo("<q" + rank + " " + rank + ">"));
  }

  @Test
  @DisplayName("a question without a reply reference is returned")
  void aQuestionWithoutReplyReferenceIsReturned() {
    world.listen(String.class);

    replies = world.caster.ask(world.all(), "who?", "replyTo");

    assertThat(replies.next(4).values())
        .allSatisfy(
            one -> assertThat(((AskFailure) one).message()).contains("String is not a record"));
  }

  private void ask(String text) {
    replies = world.caster.<String>ask(world.all(), replyTo -> new Question(text, replyTo));
  }

  private void answer(NodeProc proc) {
    int rank = world.procs.indexOf(proc);
    world.spawn(
        rank,
        Question.class,
        ports ->
            Behaviors.receiveMessage(question -> {
              question.replyTo().tell("<" + question.text() + " " + rank + ">");
              return Behaviors.same();
            }));
  }

  /** Starts an actor that ends when it is asked. */
  private void end(int rank, Supplier<Behavior<Question>> how) {
    world.spawn(rank, Question.class, ports -> Behaviors.receiveMessage(question -> how.get()));
  }
}
