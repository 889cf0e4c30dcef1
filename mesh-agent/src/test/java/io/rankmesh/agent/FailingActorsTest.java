package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Status;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.IntrospectMessage.IntrospectReply;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.testing.TestKits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FailingActorsTest {
  private static final RuntimeException FAILURE = new IllegalStateException("the disk is on fire");

  private static ActorTestKit kit;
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
    proc =
        new TestProc(
            kit,
            Worker.inSetup(
                "out-of-memory",
                context -> {
                  throw new OutOfMemoryError("no more");
                }),
            Worker.inSetup(
                "parent",
                context -> {
                  ActorRef<Worker.Order> child =
                      context.spawn(
                          Behaviors.setup(inner -> {
                            throw FAILURE;
                          }),
                          "child");
                  context.watch(child);
                  return Behaviors.empty();
                }));
  }

  @AfterEach
  void endProc() {
    proc.close();
  }

  @Test
  @DisplayName(
      "PA-23: an actor that throws terminates alone; its siblings and the agent keep running")
  void anActorThatThrowsEndsAlone() {
    ActorRef<Worker.Order> first = proc.spawnWorker("first");
    ActorRef<Worker.Order> failing = proc.spawnWorker("failing");
    ActorRef<Worker.Order> last = proc.spawnWorker("last");

    failing.tell(new Worker.Throw(FAILURE));

    proc.controlPlane.expectTerminated(failing);
    proc.awaitOnlyActors("first", "last");
    proc.assertResponds(first);
    proc.assertResponds(last);
    assertThat(proc.exitCodes).isEmpty();
  }

  static List<Error> errors() {
    return List.of(
        new OutOfMemoryError("Java heap space"),
        new NoClassDefFoundError("com/example/Missing"),
        new StackOverflowError(),
        new AssertionError("never"));
  }

  @ParameterizedTest
  @DisplayName("PA-23: an actor that throws an Error terminates alone, and the JVM keeps running")
  @MethodSource("errors")
  void anActorThatThrowsAnErrorEndsAlone(Error error) {
    ActorRef<Worker.Order> sibling = proc.spawnWorker("sibling");
    proc.spawnWorker("failing").tell(new Worker.ThrowError(error));

    proc.awaitOnlyActors("sibling");
    proc.assertResponds(sibling);
    TestProbe<IntrospectReply> caller = proc.probe(IntrospectReply.class);
    proc.agent.tell(new IntrospectMessage.Query(TestProc.actor("failing"), caller.getRef()));
    assertThat(((IntrospectReply.ActorNode) caller.receiveMessage()).info().status())
        .isEqualTo(new Status.Failed(error.toString()));
  }

  @Test
  @DisplayName("PA-23: the status of an actor whose class fails to initialize contains the cause")
  void theStatusContainsTheCauseOfAFailedInitialization() {
    Error error = new ExceptionInInitializerError(new IllegalStateException("no disk"));
    proc.spawnWorker("failing").tell(new Worker.ThrowError(error));
    proc.awaitNoActors();

    TestProbe<IntrospectReply> caller = proc.probe(IntrospectReply.class);
    proc.agent.tell(new IntrospectMessage.Query(TestProc.actor("failing"), caller.getRef()));

    String why = error + ", caused by java.lang.IllegalStateException: no disk";
    assertThat(((IntrospectReply.ActorNode) caller.receiveMessage()).info().status())
        .isEqualTo(new Status.Failed(why));
  }

  @Test
  @DisplayName("PA-23: an exception whose message cannot be read fails only its actor")
  void anExceptionWhoseMessageCannotBeReadFailsOnlyItsActor() {
    ActorRef<Worker.Order> sibling = proc.spawnWorker("sibling");
    proc.spawnWorker("failing").tell(new Worker.Throw(new Unreadable()));

    proc.awaitOnlyActors("sibling");

    proc.assertResponds(sibling);
    assertThat(proc.failedActorCount()).isEqualTo(1);
  }

  private static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  @Test
  @DisplayName("PA-3: an Error in an actor's constructor is reported as a spawn error")
  void anErrorInAConstructorIsASpawnError() {
    assertThat(TestProc.expectSpawnError(proc.spawn(/* type= */ "out-of-memory", "failing")))
        .isEqualTo("train[3].failing: did not start: java.lang.OutOfMemoryError: no more");
    proc.assertResponds(proc.spawnWorker("failing"));
  }

  @Test
  @DisplayName("PA-23: the name of a failed actor can be used again")
  void theNameOfAFailedActorCanBeUsedAgain() {
    ActorRef<Worker.Order> failing = proc.spawnWorker("failing");
    failing.tell(new Worker.Throw(FAILURE));
    proc.awaitNoActors();

    ActorRef<Worker.Order> again = proc.spawnWorker("failing");

    assertThat(again).isNotEqualTo(failing);
    proc.assertResponds(again);
  }

  @Test
  @DisplayName("PA-23: an actor that stops by itself leaves its siblings running")
  void anActorThatStopsLeavesItsSiblingsRunning() {
    ActorRef<Worker.Order> staying = proc.spawnWorker("staying");
    proc.spawnWorker("leaving").tell(new Worker.StopItself());

    proc.awaitOnlyActors("staying");
    proc.assertResponds(staying);
  }

  @Test
  @DisplayName("PA-23: an actor that fails because of its child leaves its siblings running")
  void anActorThatFailsWithItsChildEndsAlone() {
    ActorRef<Worker.Order> worker = proc.spawnWorker("worker");

    proc.spawn(/* type= */ "parent", "parent").receiveMessage();

    proc.awaitOnlyActors("worker");
    proc.assertResponds(worker);
    assertThat(proc.exitCodes).isEmpty();
  }

  @Test
  @DisplayName("PA-5: an actor that throws after a stop request has stopped")
  void anActorThatThrowsAfterAStopRequestHasStopped() {
    ActorRef<Worker.Order> failing = proc.spawnBlockedWorker("failing");
    failing.tell(new Worker.Throw(FAILURE));
    var caller = proc.stopActor(TestProc.actor("failing"), Duration.ofSeconds(5));
    proc.awaitEarlierMessages();

    proc.unblockWorkers();

    caller.expectMessage(new StopActorResult.Success(TestProc.actor("failing")));
  }
}
