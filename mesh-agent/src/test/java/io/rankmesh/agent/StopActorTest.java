package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.internal.messaging.Delivery;
import io.rankmesh.internal.messaging.Token;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActor;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult.Aborted;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult.NotFound;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult.Success;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult.Timeout;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StopActorTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration THREE_SECONDS = Duration.ofSeconds(3);
  private static final ActorId TRAINER = TestProc.actor("trainer");
  private static final ActorId LOGGER = TestProc.actor("logger");

  private static ActorTestKit kit;

  private final CountDownLatch constructing = new CountDownLatch(1);
  private final CountDownLatch constructed = new CountDownLatch(1);
  private TestProc proc;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    proc = new TestProc(kit, Worker.slow(constructing, constructed));
  }

  @AfterEach
  void endProc() {
    constructed.countDown();
    proc.close();
  }

  @Test
  @DisplayName("PA-5: stopping an actor succeeds and frees its name")
  void stoppingAnActorFreesItsName() {
    var first = proc.spawnWorker("trainer");
    proc.spawnWorker("logger");

    proc.stopActor(TRAINER, SECOND).expectMessage(new Success(TRAINER));

    proc.controlPlane.expectTerminated(first);
    assertThat(proc.runningActors()).containsExactly(LOGGER);
    proc.assertResponds(proc.spawnWorker("trainer"));
  }

  @ParameterizedTest
  @DisplayName("PA-5: stopping a missing actor returns NotFound")
  @ValueSource(strings = {"train[3].gone[0]", "train[3].trainer[1]", "train[4].trainer[0]"})
  void aMissingActorIsNotFound(String name) {
    proc.spawnWorker("trainer");
    ActorId actor = ActorId.parse(name);

    proc.stopActor(actor, SECOND).expectMessage(new NotFound(actor));

    assertThat(proc.runningActors()).containsExactly(TRAINER);
  }

  @Test
  @DisplayName(
      "AM-6: an owner cannot stop another owner's actor that reuses the name of its failed one")
  void anOwnerCannotStopTheActorOfAnother() {
    proc.spawnWorkerOwnedBy("mine", "trainer")
        .tell(new Worker.Throw(new IllegalStateException("on fire")));
    proc.awaitNoActors();
    proc.spawnWorkerOwnedBy("yours", "trainer");

    TestProbe<StopActorResult> caller = proc.probe(StopActorResult.class);
    for (String owner : List.of("mine", "yours")) {
      proc.agent.tell(
          new StopActor(TRAINER, Optional.of(owner), SECOND, "a test", caller.getRef()));
    }

    caller.expectMessage(new NotFound(TRAINER));
    caller.expectMessage(new Success(TRAINER));
  }

  @Test
  @DisplayName("PA-5: stopping a terminated actor returns NotFound")
  void anEndedActorIsNotFound() {
    proc.spawnWorker("trainer");
    proc.stopActor(TRAINER, SECOND).expectMessage(new Success(TRAINER));

    proc.stopActor(TRAINER, SECOND).expectMessage(new NotFound(TRAINER));
  }

  @Test
  @DisplayName("AM-3: an actor handles the messages in its mailbox before it stops")
  void anActorFinishesItsMailbox() {
    TestProbe<Worker.Place> replies = proc.probe(Worker.Place.class);
    proc.spawnUninterruptiblyBlockedWorker("trainer").tell(new Worker.Report(replies.getRef()));
    TestProbe<StopActorResult> caller = proc.stopActor(TRAINER, SECOND);
    assertThat(proc.runningActors()).containsExactly(TRAINER); // the agent has handled the stop

    proc.unblockWorkers();

    caller.expectMessage(new Success(TRAINER));
    replies.receiveMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("PA-5: the agent keeps running while an actor does not stop")
  void theAgentKeepsRunningWhileAnActorDoesNotStop() {
    proc.spawnBlockedWorker("trainer");
    TestProbe<StopActorResult> caller = proc.stopActor(TRAINER, SECOND);

    assertThat(proc.runningActors()).containsExactly(TRAINER);
    proc.assertResponds(proc.spawnWorker("logger"));
    proc.stopActor(LOGGER, SECOND).expectMessage(new Success(LOGGER));
    caller.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "PA-5: an actor is interrupted after the first timeout, and all callers receive Aborted")
  void anActorIsInterruptedAfterTheTimeout() {
    var trainer = proc.spawnBlockedWorker("trainer");
    TestProbe<StopActorResult> hasty = proc.stopActor(TRAINER, SECOND);
    TestProbe<StopActorResult> patient = proc.stopActor(TRAINER, THREE_SECONDS);

    proc.timePasses(SECOND);

    hasty.expectMessage(new Aborted(TRAINER));
    patient.expectMessage(new Aborted(TRAINER));
    proc.controlPlane.expectTerminated(trainer);
    assertThat(proc.runningActors()).isEmpty();
    proc.expectNoMessageFor(Duration.ofHours(1), hasty, patient);
  }

  @Test
  @DisplayName("PA-5, PA-6: an interrupted actor has stopped and does not count as failed")
  void anInterruptedActorHasNotFailed() {
    proc.spawnBlockedWorker("trainer");
    TestProbe<StopActorResult> caller = proc.stopActor(TRAINER, Duration.ZERO);
    proc.timePasses(Duration.ofMillis(1));
    caller.expectMessage(new Aborted(TRAINER));

    assertThat(proc.failedActorCount()).isZero();
    proc.assertResponds(proc.spawnWorker("trainer"));
  }

  @Test
  @DisplayName(
      "PA-5: if an actor ignores its interrupt, each caller gets one reply, after its own timeout")
  void eachCallerGetsItsOwnAnswer() {
    proc.spawnUninterruptiblyBlockedWorker("trainer");
    TestProbe<StopActorResult> hasty = proc.stopActor(TRAINER, SECOND);
    TestProbe<StopActorResult> patient = proc.stopActor(TRAINER, THREE_SECONDS);
    TestProbe<StopActorResult> lucky = proc.stopActor(TRAINER, Duration.ofHours(1));

    proc.timePasses(SECOND);
    hasty.expectNoMessage(Duration.ZERO);
    proc.timePasses(TestProc.ABORT_TIMEOUT);
    hasty.expectMessage(new Timeout(TRAINER, SECOND));
    patient.expectNoMessage(Duration.ZERO);
    proc.timePasses(SECOND.multipliedBy(2).minus(TestProc.ABORT_TIMEOUT));
    proc.timePasses(TestProc.ABORT_TIMEOUT);
    patient.expectMessage(new Timeout(TRAINER, THREE_SECONDS));
    lucky.expectNoMessage(Duration.ZERO);
    assertThat(proc.runningActors()).containsExactly(TRAINER);

    proc.unblockWorkers();
    lucky.expectMessage(new Aborted(TRAINER));
    assertThat(proc.runningActors()).isEmpty();
    proc.expectNoMessageFor(Duration.ofHours(1), hasty, patient, lucky);
  }

  @Test
  @DisplayName("PA-5: one caller that stops two actors gets a reply for each")
  void oneCallerThatStopsTwoActorsGetsAnAnswerForEach() {
    proc.spawnUninterruptiblyBlockedWorker("trainer");
    proc.spawnUninterruptiblyBlockedWorker("logger");
    TestProbe<StopActorResult> caller = proc.probe(StopActorResult.class);
    proc.stopActor(TRAINER, SECOND, caller.getRef());
    proc.stopActor(LOGGER, THREE_SECONDS, caller.getRef());

    proc.timePasses(SECOND);
    proc.timePasses(TestProc.ABORT_TIMEOUT);
    caller.expectMessage(new Timeout(TRAINER, SECOND));
    proc.timePasses(SECOND.multipliedBy(2).minus(TestProc.ABORT_TIMEOUT));
    proc.timePasses(TestProc.ABORT_TIMEOUT);
    caller.expectMessage(new Timeout(LOGGER, THREE_SECONDS));
  }

  @Test
  @DisplayName(
      "PA-5: the termination of one actor does not cancel the timeout of another one with the same caller")
  void theEndOfOneActorKeepsTheTimeoutOfAnother() {
    TestProbe<StopActorResult> caller = proc.probe(StopActorResult.class);
    proc.spawnUninterruptiblyBlockedWorker("trainer");
    proc.spawnWorker("logger");
    proc.stopActor(TRAINER, SECOND, caller.getRef());
    proc.stopActor(LOGGER, SECOND, caller.getRef());
    caller.expectMessage(new Success(LOGGER));

    proc.timePasses(SECOND);
    proc.timePasses(TestProc.ABORT_TIMEOUT);

    caller.expectMessage(new Timeout(TRAINER, SECOND));
  }

  @Test
  @DisplayName("PA-5: a repeated stop request gets two replies")
  void aRepeatedRequestIsAnsweredTwice() {
    TestProbe<StopActorResult> caller = proc.probe(StopActorResult.class);
    proc.spawnUninterruptiblyBlockedWorker("trainer");
    proc.stopActor(TRAINER, SECOND, caller.getRef());
    proc.stopActor(TRAINER, SECOND, caller.getRef());

    proc.timePasses(SECOND);
    proc.timePasses(TestProc.ABORT_TIMEOUT);

    caller.expectMessage(new Timeout(TRAINER, SECOND));
    caller.expectMessage(new Timeout(TRAINER, SECOND));
  }

  @Test
  @DisplayName("PA-5: an actor that is still being constructed can be stopped")
  void anActorThatIsStillBeingConstructedCanBeStopped() {
    var spawned = proc.spawn(/* type= */ "slow", "trainer");
    Waiting.await(constructing);
    TestProbe<StopActorResult> caller = proc.stopActor(TRAINER, SECOND);
    assertThat(proc.runningActors()).containsExactly(TRAINER);

    constructed.countDown();

    caller.expectMessage(new Success(TRAINER));
    spawned.receiveMessage();
    assertThat(proc.runningActors()).isEmpty();
  }

  @Test
  @DisplayName(
      "AM-3: an actor that has skipped a message, which will be sent again, runs until the stop times out")
  void aStopWaitsForMessagesThatAreSentAgain() {
    ActorRef<Worker.Order> worker = proc.spawnBlockedWorker("paused");
    CountDownLatch skipped = new CountDownLatch(1);
    worker
        .unsafeUpcast()
        .tell(
            new Token() {
              @Override
              public Optional<Delivery> pull(Puller actor) {
                actor.onMissed(); // as after the echo of its link has expired
                skipped.countDown();
                return Optional.empty();
              }
            });
    var caller = proc.stopActor(TestProc.actor("paused"), Duration.ofSeconds(5));
    proc.awaitEarlierMessages();

    proc.unblockWorkers();
    Waiting.await(skipped);
    proc.askForReport(worker); // behind the stop
    proc.awaitEarlierMessages();

    proc.assertResponds(worker);
    proc.timePasses(Duration.ofSeconds(5));
    assertThat(caller.receiveMessage()).isInstanceOf(StopActorResult.Aborted.class);
  }
}
