package io.rankmesh.internal.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.LoggingEvent;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MemberFailure;
import io.rankmesh.Ownership;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.Events;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.event.Level;

/** Failures of meshes without a working handler. */
class UnhandledFailuresTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private final SupervisedMesh mesh = new SupervisedMesh(KIT);

  @Test
  @DisplayName("AM-7: an unhandled failure of a mesh fails its owner and the owner's parents")
  void anUnhandledFailureFailsTheOwners() {
    ActorRef<MeshSupervisor.Command> supervisor = start();
    TestProbe<ActorRef<?>> begun = KIT.createTestProbe();
    ActorRef<String> root = KIT.spawn(watching(begun, watching(begun, supervisor)));
    List<ActorRef<?>> owners = begun.receiveSeveralMessages(2);

    mesh.stopped.complete(Done.getInstance());
    mesh.fail(1);

    mesh.observer.expectTerminated(supervisor);
    assertThat(owners).contains(root);
    owners.forEach(mesh.observer::expectTerminated);
  }

  @Test
  @DisplayName("AM-7: the failure of a mesh is logged once at error level, without a stack trace")
  void anUnhandledFailureIsLoggedOnce() {
    ActorRef<MeshSupervisor.Command> supervisor = start();
    mesh.stopped.complete(Done.getInstance());

    assertLoggedOnce(() -> mesh.observer.expectTerminated(supervisor));
  }

  /** Fails a member, and checks the errors that are logged until the wait has ended. */
  private void assertLoggedOnce(Runnable wait) {
    Queue<LoggingEvent> errors = new ConcurrentLinkedQueue<>();
    LoggingTestKit.error("train[1].a[0]: failed: boom")
        .withCustom(errors::add)
        .withOccurrences(1)
        .expect(
            KIT.system(),
            () -> {
              mesh.fail(1);
              wait.run();
              return null;
            });
    assertThat(errors)
        .allSatisfy(error -> {
          assertThat(error.message()).startsWith("train[1].a[0]: failed: boom");
          assertThat(error.getThrowable()).isEmpty();
        });
  }

  @Test
  @DisplayName("AM-7: a failure is logged without waiting for members that are slow to stop")
  void aSlowStopDoesNotHideTheFailure() {
    ActorRef<MeshSupervisor.Command> supervisor = mesh.supervise(Ownership.stopAllOnFailure());
    mesh.fail(1);
    mesh.stops.receiveMessage();

    LoggingTestKit.warn("train.a: still stopping its members after train[1].a[0]: failed: boom")
        .expect(
            KIT.system(),
            () -> {
              ManualTime.get(KIT.system()).timePasses(SupervisedMesh.RETRY);
              return null;
            });
    KIT.stop(supervisor);
  }

  @Test
  @DisplayName("AM-7: a failed member without a listener is logged once at error level")
  void aFailureWithoutListenerIsLoggedOnce() {
    ActorRef<MeshSupervisor.Command> supervisor = mesh.supervise(Ownership.continueOnFailure());

    LoggingTestKit.error("train[1].a[0]: failed: boom")
        .withOccurrences(1)
        .expect(
            KIT.system(),
            () -> {
              mesh.fail(1);
              mesh.fail(1);
              mesh.settle(supervisor);
              return null;
            });
  }

  @ParameterizedTest
  @CsvSource({"true, INFO", "false, ERROR"})
  @DisplayName("AM-7: a mesh that ends by planned stops is logged as an error unless it is heard")
  void plannedStopsAreNoErrorForAListener(boolean listens, Level level) {
    ActorRef<MeshSupervisor.Command> supervisor =
        listens
            ? mesh.superviseWithListeners(Ownership.stopAllOnFailure())
            : mesh.supervise(Ownership.stopAllOnFailure());
    mesh.stopped.complete(Done.getInstance());

    LoggingTestKit.messageContains("was stopped on request")
        .withLogLevel(level)
        .expect(
            KIT.system(),
            () -> {
              mesh.tell(Events.lost(1, new ProcHealth.Restarting()));
              return null;
            });
  }

  @Test
  @DisplayName("AM-7: the loss of the last member is no error for a listener that continues")
  void theLastFailureIsNoErrorForAListenerThatContinues() {
    mesh.superviseWithListeners(Ownership.continueOnFailure());
    mesh.stopped.complete(Done.getInstance());

    LoggingTestKit.info("so mesh train.a has failed")
        .expect(
            KIT.system(),
            () -> {
              IntStream.range(0, 3).forEach(mesh::lose);
              return null;
            });
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  @DisplayName("AM-7: a listener that throws does not affect the supervisor")
  void aListenerMayThrow(Defect defect) {
    mesh.supervise(
        Ownership.continueOnFailure()
            .withFailureListener(failure -> {
              mesh.reported.ref().tell(failure);
              defect.raise();
            }));
    mesh.fail(1);
    mesh.fail(2);

    assertThat(mesh.reported.receiveSeveralMessages(2))
        .extracting(MemberFailure::rank)
        .containsExactly(1, 2);
  }

  /**
   * Watches another actor without handling its end. Starts the actor first if it is given as a
   * behavior.
   */
  private static Behavior<String> watching(TestProbe<ActorRef<?>> begun, Object other) {
    return Behaviors.setup(context -> {
      if (other instanceof ActorRef<?> reference) {
        context.watch(reference);
      } else {
        context.watch(context.spawnAnonymous((Behavior<?>) other));
      }
      begun.ref().tell(context.getSelf());
      return Behaviors.receive(String.class).build();
    });
  }

  @Test
  @DisplayName("AM-7: an owner that does not handle the failure of its mesh fails as well")
  void anOwnerFailsWithItsMesh() {
    CompletableFuture<Ownership> ownership = new CompletableFuture<>();
    ActorRef<String> owner =
        KIT.spawn(
            Behaviors.setup(context -> {
              ownership.complete(Ownership.stopAllOnFailure().withOwner(context));
              return Behaviors.empty();
            }));
    mesh.supervise(Waiting.get(ownership));
    mesh.stopped.complete(Done.getInstance());
    mesh.fail(1);

    mesh.observer.expectTerminated(owner);
  }

  @Test
  @DisplayName("AM-7: an owner that handles the failure receives it with its cause")
  void anOwnerCanHandleTheFailure() {
    CompletableFuture<Ownership> ownership = new CompletableFuture<>();
    CompletableFuture<Throwable> cause = new CompletableFuture<>();
    KIT.spawn(
        Behaviors.<String>setup(context -> {
          ownership.complete(Ownership.stopAllOnFailure().withOwner(context));
          return Behaviors.receive(String.class)
              .onSignal(
                  ChildFailed.class,
                  failed -> {
                    cause.complete(failed.cause());
                    return Behaviors.same();
                  })
              .build();
        }));
    mesh.supervise(Waiting.get(ownership));
    mesh.stopped.complete(Done.getInstance());
    assertLoggedOnce(() -> Waiting.get(cause));

    assertThat(Waiting.get(cause)).hasMessageStartingWith("train[1].a[0]: failed: boom");
  }

  /** Starts the supervisor as a system actor, as a client does. */
  private ActorRef<MeshSupervisor.Command> start() {
    return KIT.system()
        .systemActorOf(
            mesh.supervisor(Ownership.stopAllOnFailure()),
            "supervisor-" + UUID.randomUUID(),
            Props.empty());
  }
}
