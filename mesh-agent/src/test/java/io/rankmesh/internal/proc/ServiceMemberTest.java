package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Status;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.host.service.Preparations;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.proc.TestCaster.Answers;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.proc.service.MemberSetup.State;
import io.rankmesh.internal.proc.service.PreparedValue;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcMessage.HandOver;
import io.rankmesh.protocol.proc.ResourceMessage.StopAll;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * How the member of a service fails, falls behind and stops. Time passes only when a test says so.
 */
class ServiceMemberTest {
  private static final WorldId SERVICE = new WorldId(CastWorld.ACTOR);
  private static final Duration GRACE_PERIOD = Duration.ofDays(1);
  private static final Duration LEAVE = Duration.ofSeconds(12);
  private static final Duration STEP = Duration.ofSeconds(1);
  private static final HandOver MOVE = new HandOver("a move", GRACE_PERIOD, LEAVE);
  private static final StopAll STOP =
      new StopAll("its world is stopped", Optional.of(GRACE_PERIOD));

  private final TestNode node =
      new TestNode(
          TestNode.CRASHES, "akka.scheduler.implementation = " + ManualScheduler.class.getName());
  private final TestProbe<Object> handled = node.probe(Object.class);
  private final List<Undeliverable> returned = new CopyOnWriteArrayList<>();
  private final TestCaster caster = new TestCaster(node, returned::add);
  private final Receivers member =
      TestCaster.workers(SERVICE, Optional.empty(), Map.of(0, 1L), rank -> node);
  private final CountDownLatch released = new CountDownLatch(1);
  private final List<State> states = new CopyOnWriteArrayList<>();
  private final AtomicInteger starts = new AtomicInteger();
  private final Logger log = (Logger) LoggerFactory.getLogger("io.rankmesh");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private volatile Instant now = Instant.now();
  private volatile ActorRef<Object> self;
  private NodeProc proc;

  record Question(String text, ActorRef<String> replyTo) implements MeshSerializable {}

  @BeforeEach
  void recordTheLog() {
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    log.addAppender(logged);
  }

  @AfterEach
  void stop() {
    log.detachAppender(logged);
    node.close();
  }

  @Test
  @DisplayName(
      "PA-29: the successor of a member that throws gets its mailbox at once, and in order")
  void restartsAtOnceAfterABadMessage() {
    start(declare(worker()));
    cast("block", 1);
    Answers bad = ask("bad");
    cast(2, "bad", 3);
    Answers good = ask("good");

    released.countDown();

    assertThat(handled.receiveSeveralMessages(4)).containsExactly(1, 2, 3, "good");
    assertThat(good.next(1)).containsValue("good");
    assertThat(((AskFailure) bad.next(1).get(0)).message()).contains("malformed");
    assertThat(returned).isEmpty();
    assertThat(starts).hasValue(3);
    node.awaitRest();
  }

  @Test
  void aBadMessageFromAStashAlsoRestartsItAtOnce() {
    start(declare(stashingUntilWritten()));
    cast("bad");

    self.tell("written");
    cast(1, "written");

    handled.expectMessage(1);
  }

  @Test
  void aBadMessageThatEndsAWatchedChildAlsoRestartsItAtOnce() {
    start(
        declare(
            Behaviors.setup(context -> {
              ActorRef<Object> child = context.spawnAnonymous(worker());
              context.watch(child);
              return Behaviors.receiveMessage(message -> {
                child.tell(message);
                return Behaviors.same();
              });
            })));

    cast("bad");

    Waiting.until("the restart", () -> starts.get() == 2);
  }

  @Test
  void aMemberThatFailsOnItsOwnStashedMessageBacksOff() {
    start(declare(stashingUntilWritten()));

    self.tell("bad");
    self.tell("written");

    Waiting.until("the backoff", () -> !isMemberRunning());
  }

  @Test
  void aFloodOfBadMessagesIsSummarizedInTheLog() {
    start(declare(worker()));
    IntStream.range(0, 103).forEach(i -> cast("bad"));
    cast(1);
    handled.expectMessage(1);
    assertThat(warnings()).hasSizeBetween(1, 6);

    pass(Duration.ofMinutes(1));
    proc.settle();
    assertThat(warnings()).last().asString().contains("100 more");

    logged.list.clear();
    cast("bad", 2);
    handled.expectMessage(2);
    assertThat(warnings()).isNotEmpty();
  }

  @Test
  @DisplayName("PA-29: a member that fails by itself restarts after a backoff, which has a limit")
  void backsOffAfterAnyOtherFailure() {
    start(declare(worker()));

    IntStream.of(200, 400, 800, 1600, 3000, 3000).forEach(this::failAndExpectBackoff);
    ask("good").next(1);
    failAndExpectBackoff(200);
  }

  private void failAndExpectBackoff(int millis) {
    int before = starts.get();
    self.tell("bad");
    Waiting.until("the failure", () -> !isMemberRunning());
    pass(Duration.ofMillis(millis - 1));
    assertThat(isMemberRunning()).isFalse();
    pass(Duration.ofMillis(1));
    Waiting.until("the restart", () -> starts.get() == before + 1);
  }

  @Test
  void aMemberMayUnstashIntoTheSameBehavior() {
    start(
        declare(
            Behaviors.withStash(
                10,
                stash ->
                    Behaviors.receiveMessage(message -> {
                      if (message.equals("unstash")) {
                        stash.stash(1);
                        return stash.unstashAll(Behaviors.same());
                      }
                      handled.ref().tell(message);
                      return Behaviors.same();
                    }))));

    cast("unstash", 2);

    assertThat(handled.receiveSeveralMessages(2)).containsExactly(1, 2);
  }

  @Test
  @DisplayName("AM-9: an ask whose timeout has passed at its sender is not begun")
  void skipsAnExpiredAsk() {
    start(declare(worker()));

    caster.waited = TestCaster.TIMEOUT;
    ask("late");
    caster.waited = TestCaster.TIMEOUT.dividedBy(2);
    ask("in time");

    handled.expectMessage("in time");
    node.awaitRest();
  }

  // Several asks at a time

  /** Starts a member that passes its questions to the test, which plays its pool. */
  private void startWithPool(UnaryOperator<ServiceSpec<Object>> options) {
    start(options.apply(declare(pooled())));
  }

  private Behavior<Object> pooled() {
    return Behaviors.receiveMessage(message -> {
      if ((message instanceof Question question ? question.text() : message).equals("bad")) {
        throw new IllegalArgumentException("malformed");
      }
      handled.ref().tell(message);
      return Behaviors.same();
    });
  }

  private Question inPool(String text) {
    Question question = handled.expectMessageClass(Question.class);
    assertThat(question.text()).isEqualTo(text);
    return question;
  }

  /** Checks that the member has begun no further cast or ask. */
  private void assertHoldsBackTheRest() {
    self.tell("direct");
    handled.expectMessage("direct");
  }

  private static FailureCause causeOf(Answers ask) {
    return ((AskFailure) ask.next(1).get(0)).cause();
  }

  @Test
  @DisplayName(
      "PA-30: at its limit of ongoing asks, a member gets further messages only after a reply, and in order")
  void limitsItsOngoingAsks() {
    startWithPool(service -> service.withMaxOngoingAsks(2));
    List.of("a", "b", "c").forEach(this::ask);
    cast(1);
    ask("d");
    inPool("a");
    Question b = inPool("b");
    assertHoldsBackTheRest();

    b.replyTo().tell("");
    Question c = inPool("c");
    handled.expectMessage(1);
    assertHoldsBackTheRest();

    c.replyTo().tell("");
    inPool("d");
  }

  @Test
  void anAskWithoutAReplyFreesItsPlaceAfterItsTimeout() {
    startWithPool(service -> service.withMaxOngoingAsks(1));
    ask("warm-up");
    inPool("warm-up").replyTo().tell("");
    caster.timeout = STEP;
    ask("forgotten");
    caster.timeout = TestCaster.TIMEOUT;
    Answers next = ask("next");

    Waiting.until(
        "the next ask",
        () -> {
          pass(STEP);
          self.tell("direct");
          boolean hasBegun = false;
          while (handled.receiveMessage() instanceof Question question) {
            if (question.text().equals("next")) {
              question.replyTo().tell("answered");
              hasBegun = true;
            }
          }
          return hasBegun;
        });

    assertThat(next.next(1)).containsValue("answered");
  }

  @Test
  @DisplayName("PA-30: asks that are held back survive a restart, and can be cancelled")
  void heldAsksHaveNotBegun() {
    startWithPool(service -> service.withMaxOngoingAsks(1));
    ask("a");
    ask("bad");
    Answers cancelled = ask("cancelled");
    ask("b");
    cancelled.cancel(member);

    inPool("a").replyTo().tell("");

    inPool("b");
    assertThat(causeOf(cancelled)).isInstanceOf(FailureCause.MemberUnavailable.class);
  }

  @Test
  void asksThatAFailedMemberWillNotAnswerSoonFreeTheirPlaces() {
    startWithPool(service -> service.withMaxOngoingAsks(1));
    ask("lost");
    inPool("lost");

    cast("bad");
    ask("next");
    Waiting.until("the restart", () -> starts.get() == 2);
    proc.settle();
    pass(STEP);

    inPool("next");
  }

  @Test
  @DisplayName("PA-30: an exception does not free the places of work that is still running")
  void theLimitOutlastsAnException() {
    startWithPool(service -> service.withMaxOngoingAsks(2));
    ask("running");
    Question running = inPool("running");
    causeOf(ask("bad"));

    List.of("a", "b").forEach(this::ask);
    inPool("a");
    assertHoldsBackTheRest();

    running.replyTo().tell("");
    inPool("b");
  }

  @Test
  @DisplayName("PA-29: each of many bad requests in a row gets its own exception")
  void noCallerGetsTheExceptionOfAnother() {
    start(
        declare(
            Behaviors.receiveMessage(message -> {
              throw new IllegalArgumentException(((Question) message).text());
            })));

    List<Answers> asks = IntStream.range(0, 3000).mapToObj(i -> ask("<" + i + ">")).toList();

    for (int i = 0; i < asks.size(); i++) {
      assertThat(causeOf(asks.get(i))).asString().contains("<" + i + ">");
    }
  }

  @Test
  @DisplayName("PA-31: a bad request is no failed start, even if the result of a future throws")
  void badRequestsThatThrowLater() {
    startWithPool(service -> service);

    for (int backoff : List.of(200, 400, 800, 1600)) {
      ask("piped");
      inPool("piped");
      failAndExpectBackoff(backoff);
    }

    assertThat(states).noneMatch(State.Failing.class::isInstance);
  }

  @Test
  void aMoveLetsTheMemberAnswerTheAsksThatWereHeldBack() {
    startWithPool(service -> service.withMaxOngoingAsks(1));
    ask("a");
    Answers held = ask("b");
    proc.agent.tell(MOVE);
    proc.settle();

    inPool("a").replyTo().tell("");
    inPool("b").replyTo().tell("answered");

    assertThat(held.next(1)).containsValue("answered");
    passTimeUntilTheExit();
  }

  @Test
  @DisplayName("PA-30: the stop message follows the replies to the ongoing asks")
  void theStopMessageWaitsForThePool() {
    startWithPool(service -> service.withMaxOngoingAsks(2).withStopMessage("stop"));
    ask("a");
    Question question = inPool("a");

    proc.agent.tell(MOVE);
    for (int roundTrip = 0; roundTrip < 3; roundTrip++) {
      proc.settle();
      assertHoldsBackTheRest();
    }
    question.replyTo().tell("");
    pass(STEP);

    handled.expectMessage("stop");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName(
      "PA-29: an exception fails no other ask that is still answered, and is shown to none")
  void otherAsksOutliveAnException(boolean isInMessage) {
    startWithPool(service -> service);
    Answers answered = ask("answered");
    Answers lost = ask("lost");
    Question question = inPool("answered");
    inPool("lost");

    if (isInMessage) {
      assertThat(causeOf(ask("bad"))).asString().contains("malformed");
    } else {
      self.tell("bad");
      Waiting.until("the failure", () -> !isMemberRunning());
      Waiting.get(AwakeClock.after(Duration.ofMillis(200))); // the time for a last reply
    }
    question.replyTo().tell("late");
    pass(Duration.ofSeconds(10));

    assertThat(answered.next(1)).containsValue("late");
    assertThat(causeOf(lost))
        .isInstanceOf(FailureCause.ActorTerminated.class)
        .asString()
        .doesNotContain("malformed");
  }

  @Test
  void aMoveWaitsForTheWorkOfAMemberThatHasFailed() {
    startWithPool(service -> service);
    Answers answered = ask("a");
    Question question = inPool("a");
    self.tell("bad");
    Waiting.until("the failure", () -> !isMemberRunning());

    proc.agent.tell(MOVE);
    proc.settle();
    question.replyTo().tell("late");

    assertThat(answered.next(1)).containsValue("late");
    passTimeUntilTheExit();
  }

  // Work that outlasts its member

  /** Starts a member with a prepared value, and returns the work that keeps this value open. */
  private OngoingWork startWithValue(Function<SpawnContext, Behavior<Object>> behavior) {
    ServiceSpec<Object> service =
        ServiceSpec.of(
            SERVICE.name(),
            "part=1",
            Object.class,
            Preparation.of(at -> "value", STEP),
            (spawn, value) -> {
              starts.incrementAndGet();
              return behavior.apply(spawn);
            });
    PreparedValue value = prepare(service);
    start(new MemberSetup<>(service, Optional.of(value), states::add));
    return value.work();
  }

  private CompletableFuture<?> workAfterTheExit(OngoingWork work) {
    node.probe(Object.class).expectTerminated(proc.agent, Waiting.LIMIT);
    return work.whenEnded(AwakeClock.nanos());
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "kill", "exception"})
  @DisplayName("HA-39: an ask that has failed for its caller counts as work until its reply")
  void aFailedAskIsWorkUntilItsReply(String end) {
    OngoingWork work = startWithValue(spawn -> pooled());
    Answers answers = ask("slow");
    Question slow = inPool("slow");

    if (end.equals("exception")) {
      causeOf(ask("bad"));
    }
    proc.agent.unsafeUpcast().tell(end.equals("stop") ? STOP : new ProcAgentCommand.Kill());
    CompletableFuture<?> ended = workAfterTheExit(work);
    causeOf(answers);
    answers.cancel(member);
    node.awaitRest();
    assertThat(ended).isNotDone();
    slow.replyTo().tell("late");

    assertThat(ended).isDone();
    answers.expectNoMore();
  }

  @Test
  @DisplayName("HA-39: asks that were answered, skipped or have thrown keep no value open")
  void finishedAsksAreNoWork() {
    OngoingWork work = startWithValue(spawn -> worker());
    ask("good").next(1);
    causeOf(ask("bad"));
    caster.waited = TestCaster.TIMEOUT;
    ask("late");
    Waiting.get(caster.deliver(member, 1));

    proc.agent.tell(STOP);

    assertThat(workAfterTheExit(work)).isDone();
  }

  @Test
  @DisplayName("HA-39: a blocking task that ignores its interrupt counts as work until it returns")
  void aBlockingTaskIsWork() {
    CompletableFuture<String> gate = new CompletableFuture<>();
    OngoingWork work =
        startWithValue(spawn -> {
          spawn
              .runtime()
              .runBlocking(
                  "a merge",
                  Optional::empty,
                  () -> {
                    handled.ref().tell("merging");
                    gate.join();
                  });
          return worker();
        });
    handled.expectMessage("merging");

    proc.agent.tell(STOP);
    CompletableFuture<?> ended = workAfterTheExit(work);
    assertThat(ended).isNotDone();
    gate.complete("");

    Waiting.get(ended);
  }

  // Sick members

  /** Stands for an index that a full disk can close. */
  private static final class Writer implements AutoCloseable {
    volatile boolean isSpoilt;
    volatile boolean isClosed;

    void write() {
      if (isSpoilt) {
        throw new IllegalStateException("this writer is closed");
      }
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  /**
   * Starts a member that writes for each message, and returns the writers that are prepared for it.
   */
  private List<Writer> startWithWriter(boolean writesAtStart) {
    List<Writer> writers = new CopyOnWriteArrayList<>();
    Preparation<Writer> load =
        Preparation.of(
            at -> {
              writers.add(new Writer());
              return writers.getLast();
            },
            STEP);
    ServiceSpec<Object> service =
        ServiceSpec.of(
            SERVICE.name(),
            "part=1",
            Object.class,
            load,
            (spawn, writer) -> {
              starts.incrementAndGet();
              if (writesAtStart) {
                writer.write();
              }
              return Behaviors.receiveMessage(message -> {
                writer.write();
                handled.ref().tell(message);
                return Behaviors.same();
              });
            });
    PreparedValue value = prepare(service);
    start(new MemberSetup<>(service, Optional.of(value), states::add));
    Waiting.until("the member", () -> !states.isEmpty());
    cast("first");
    handled.expectMessage("first");
    return writers;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("PA-31: a member whose value is unusable is failing, and gets a new one")
  void replacesAnUnusableValue(boolean writesAtStart) {
    List<Writer> writers = startWithWriter(writesAtStart);
    writers.get(0).isSpoilt = true;

    Waiting.until(
        "a new value",
        () -> {
          cast(now.toString());
          pass(STEP);
          return writers.size() > 1;
        });

    assertThat(states).anyMatch(State.Failing.class::isInstance);
    assertThat(writers.get(0).isClosed).isTrue();
    states.clear();
    passTimeUntil(State.Serving.class);
    cast("last");
    handled.fishForMessage(
        Waiting.LIMIT,
        message ->
            message.equals("last")
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore());
    assertThat(writers).hasSize(2);
  }

  @Test
  @DisplayName("PA-32: a member is hung while one call of its handler outlasts the hang timeout")
  void isHungUntilItsHandlerReturns() {
    start(declare(worker()));
    Waiting.until("the member", () -> !states.isEmpty());
    Waiting.get(caster.deliver(member, "block"));

    passTimeUntil(State.Hung.class);
    states.clear();
    released.countDown();

    passTimeUntil(State.Serving.class);
    assertThat(starts).hasValue(1);
  }

  @Test
  @DisplayName(
      "HA-44: reloads back off, although each member handles a cast before its start fails")
  void reloadsForFailedStartsBackOff() {
    startWithValue(spawn ->
        Behaviors.setup(context -> {
          self = context.getSelf();
          handled.ref().tell("started");
          return Behaviors.receiveMessage(message -> {
            if (message.equals("check")) {
              throw new IllegalStateException("the index is broken");
            }
            handled.ref().tell(message);
            return Behaviors.same();
          });
        }));

    for (int backoff : List.of(200, 400, 800, 1600)) {
      handled.expectMessage("started");
      cast(1);
      handled.expectMessage(1);
      self.tell("check");
      Waiting.until("the failure", () -> !isMemberRunning());
      pass(Duration.ofMillis(backoff));
    }

    handled.expectMessage("started");
    assertThat(states).anyMatch(State.Failing.class::isInstance);
    assertThat(warnings()).noneMatch(text -> text.contains("prepared again"));
  }

  // Stops

  static Stream<ProcMessage> stops() {
    return Stream.of(new HandOver("a move", GRACE_PERIOD, GRACE_PERIOD), STOP);
  }

  @ParameterizedTest
  @MethodSource("stops")
  @DisplayName("PA-28: a member with a stop message finishes its stash, and stops itself")
  void finishesItsStash(ProcMessage stop) {
    TestProbe<Object> received = node.probe(Object.class);
    start(
        declare(Behaviors.monitor(Object.class, received.ref(), stashingUntilWritten()))
            .withStopMessage("stop"));
    Answers stashed = ask("good");
    received.receiveMessage();

    proc.agent.tell(stop);
    received.expectMessage("stop");
    self.tell("written");

    assertThat(stashed.next(1)).containsValue("good");
    Waiting.until("the exit", () -> !proc.exitCodes.isEmpty());
    assertThat(warnings()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("stops")
  @DisplayName("PA-28: a member finishes what its supervisor has stashed during a backoff")
  void finishesTheStashOfItsSupervisor(ProcMessage stop) {
    var backoff =
        SupervisorStrategy.restartWithBackoff(STEP.multipliedBy(3), STEP.multipliedBy(3), 0);
    start(declare(Behaviors.supervise(worker()).onFailure(backoff.withLoggingEnabled(false))));
    cast("bad");
    Waiting.get(caster.deliver(member, 1));

    proc.agent.tell(stop);
    passTimeUntilTheExit();

    handled.expectMessage(1);
    assertThat(warnings()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("stops")
  @DisplayName("PA-28: a member without a stop message empties its own stash before it stops")
  void emptiesItsOwnStash(ProcMessage stop) {
    start(declare(stashingUntilWritten()));
    Waiting.get(caster.deliver(member, 1));

    proc.agent.tell(stop);
    proc.settle();
    pass(STEP);
    proc.settle();
    self.tell("written");

    handled.expectMessage(1);
    passTimeUntilTheExit();
    assertThat(warnings()).isEmpty();
  }

  @Test
  @DisplayName("PA-28: a stash that its member never empties is lost with a warning")
  void warnsOfALostStash() {
    start(declare(stashingUntilWritten()));
    Waiting.get(caster.deliver(member, 1));

    proc.agent.tell(MOVE);
    passTimeUntilTheExit();

    assertThat(warnings()).singleElement().asString().contains("loses what it has stashed");
  }

  @Test
  void aMemberThatIgnoresSignalsStopsAtOnce() {
    start(declare(Behaviors.supervise(Behaviors.ignore()).onFailure(SupervisorStrategy.restart())));

    proc.agent.tell(MOVE);

    Waiting.until("the exit", () -> !proc.exitCodes.isEmpty());
  }

  @Test
  @DisplayName("PA-28: a move forces a member to stop when a leave would, however busy it is")
  void forcesAMemberToStop() {
    start(declare(worker()).withStopMessage("ignored"));
    proc.agent.tell(MOVE);
    handled.expectMessage("ignored");
    pass(LEAVE.minus(STEP));
    self.tell(1);
    handled.expectMessage(1);

    pass(STEP);

    Waiting.until("the exit", () -> !proc.exitCodes.isEmpty());
    assertThat(warnings()).singleElement().asString().contains("by force", "stop message");
  }

  @Test
  @DisplayName("PA-28: a move waits no longer for a missing reply than a leave does")
  void givesUpOnAReply() {
    start(declare(worker()));
    Answers never = ask("unanswered");
    handled.expectMessage("unanswered");

    proc.agent.tell(MOVE);
    // The agent compares its clock with the limit for replies, while no other deadline comes near.
    Waiting.until(
        "the exit",
        () -> {
          now = now.plus(STEP);
          pass(Duration.ofMillis(5));
          return !proc.exitCodes.isEmpty();
        });

    assertThat(((AskFailure) never.next(1).get(0)).cause().isPlanned()).isTrue();
    assertThat(warnings()).singleElement().asString().contains("withStopMessage");
  }

  @Test
  void isFailingAfterRepeatedFailedStartsUntilItHasRecovered() {
    start(
        declare(
            Behaviors.setup(context -> {
              if (starts.get() <= 3) {
                throw new IllegalStateException("disk full");
              }
              return worker();
            })));

    passTimeUntil(State.Serving.class);

    assertThat(states)
        .hasSize(2)
        .first()
        .isInstanceOf(State.Failing.class)
        .asString()
        .contains("disk full");
  }

  @Test
  void badMessagesDoNotMakeItFailing() {
    start(declare(worker()));

    cast("bad", "bad", "bad", "bad", 1);
    handled.expectMessage(1);

    assertThat(states).isNotEmpty().hasOnlyElementsOfType(State.Serving.class);
  }

  @Test
  void aNewMemberSettlesOnlyAfterItHasRunForAWhile() {
    start(declare(worker()));

    Waiting.until(
        "the member to settle",
        () -> {
          pass(STEP);
          return states.contains(new State.Serving(/* isSettled= */ true));
        });

    assertThat(states)
        .containsExactly(
            new State.Serving(/* isSettled= */ false), new State.Serving(/* isSettled= */ true));
  }

  @Test
  void aMemberWhoseRestartIsSlowNoLongerServes() {
    start(
        declare(
            Behaviors.setup(context -> {
              if (starts.get() > 1) {
                Waiting.await(released);
              }
              return worker();
            })));

    cast("bad");

    try {
      passTimeUntil(State.Loading.class);
    } finally {
      released.countDown();
    }
  }

  @Test
  void isStuckIfItIgnoresTheInterrupt() {
    CompletableFuture<Behavior<Object>> blocked = new CompletableFuture<>();
    start(declare(Behaviors.setup(context -> blocked.join())));

    proc.agent.tell(MOVE);

    try {
      passTimeUntil(State.Stuck.class);
    } finally {
      blocked.complete(Behaviors.stopped());
    }
  }

  private void passTimeUntil(Class<? extends State> state) {
    Waiting.until(
        state.getSimpleName(),
        () -> {
          pass(Duration.ofMinutes(1));
          return states.stream().anyMatch(state::isInstance);
        });
  }

  /** Reports each message and answers questions, except for the texts that it treats specially. */
  private Behavior<Object> worker() {
    return Behaviors.receiveMessage(message -> {
      Object text = message instanceof Question question ? question.text() : message;
      if (text.equals("bad")) {
        throw new IllegalArgumentException("malformed");
      } else if (text.equals("stop")) {
        return Behaviors.stopped();
      } else if (text.equals("block")) {
        Waiting.await(released);
      } else {
        handled.ref().tell(text);
      }
      if (message instanceof Question question && !text.equals("unanswered")) {
        question.replyTo().tell(question.text());
      }
      return Behaviors.same();
    });
  }

  private Behavior<Object> stashingUntilWritten() {
    return Behaviors.withStash(
        10,
        stash ->
            Behaviors.receiveMessage(message -> {
              if (message.equals("written")) {
                return stash.unstashAll(worker());
              }
              stash.stash(message);
              return Behaviors.same();
            }));
  }

  private ServiceSpec<Object> declare(Behavior<Object> behavior) {
    return ServiceSpec.of(
        SERVICE.name(),
        "part=1",
        Object.class,
        spawn ->
            Behaviors.setup(context -> {
              self = context.getSelf();
              starts.incrementAndGet();
              return behavior;
            }));
  }

  private PreparedValue prepare(ServiceSpec<Object> service) {
    Callable<?> load = () -> service.preparation().orElseThrow().load(service.shape().point(0));
    return new Preparations(1, 0, GRACE_PERIOD, getClass().getClassLoader())
        .start(
            new Preparations.Request(
                SERVICE.proc(0), "member", 0, 0, Optional.of(load), GRACE_PERIOD),
            () -> {});
  }

  private void start(ServiceSpec<Object> service) {
    start(new MemberSetup<>(service, Optional.empty(), states::add));
  }

  private void start(MemberSetup<Object> setup) {
    proc = new NodeProc(node, setup);
    proc.clock = () -> now;
    proc.join();
    Waiting.until("the start", () -> starts.get() == 1);
  }

  private void cast(Object... messages) {
    Stream.of(messages).forEach(message -> caster.cast(member, message));
  }

  private Answers ask(String text) {
    return caster.<String>ask(member, replyTo -> new Question(text, replyTo));
  }

  private boolean isMemberRunning() {
    return proc.settle().actors().stream()
        .anyMatch(it ->
            it.actor().name().equals(SERVICE.name()) && it.status() instanceof Status.Running);
  }

  private void pass(Duration time) {
    now = now.plus(time);
    ManualTime.get(node.kit.system()).timePasses(time);
  }

  /** Lets time pass in steps that are too few to reach any deadline of the grace period. */
  private void passTimeUntilTheExit() {
    Waiting.until(
        "the exit",
        () -> {
          pass(STEP);
          return !proc.exitCodes.isEmpty();
        });
  }

  private List<String> warnings() {
    return logged.list.stream()
        .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .filter(text -> text.contains(SERVICE.name()) || text.contains("malformed"))
        .toList();
  }
}
