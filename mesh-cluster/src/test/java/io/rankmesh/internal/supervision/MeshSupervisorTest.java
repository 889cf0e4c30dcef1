package io.rankmesh.internal.supervision;

import static io.rankmesh.internal.supervision.SupervisedMesh.OWNER_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.FailurePolicy;
import io.rankmesh.MemberFailure;
import io.rankmesh.MeshException;
import io.rankmesh.MeshFailure;
import io.rankmesh.Ownership;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.Events;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The supervision of a mesh with an owner. */
class MeshSupervisorTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private final SupervisedMesh mesh = new SupervisedMesh(KIT);

  @Test
  @DisplayName("AM-6, PA-11: a keepalive is sent at once, then after each third of the timeout")
  void keepalivesAreSent() {
    ActorRef<MeshSupervisor.Command> supervisor = mesh.supervise(Ownership.stopAllOnFailure());
    mesh.keepalives.expectMessage(OWNER_TIMEOUT);
    for (int i = 0; i < 5; i++) {
      TIME.expectNoMessageFor(Duration.ofMillis(9_900), mesh.keepalives);
      TIME.timePasses(Duration.ofMillis(100));
      mesh.keepalives.expectMessage(OWNER_TIMEOUT);
    }

    supervisor.tell(new MeshSupervisor.Stops(mesh.stopped));
    mesh.fail(0);
    mesh.settle(supervisor);
    TIME.expectNoMessageFor(Duration.ofMinutes(1), mesh.keepalives);
  }

  @Test
  @DisplayName("AM-7: FAIL_MESH: the first failure stops the other members, then the mesh fails")
  void theFirstFailureStopsTheRest() {
    ActorRef<MeshSupervisor.Command> supervisor =
        mesh.superviseWithListeners(Ownership.stopAllOnFailure());
    mesh.fail(1);
    mesh.stops.expectMessage("stop");
    mesh.fail(2);
    mesh.settle(supervisor);
    assertThat(mesh.failure).isNotDone();

    mesh.stopped.complete(Done.getInstance());

    mesh.observer.expectTerminated(supervisor);
    assertThat(mesh.failure.join().failures())
        .extracting(MemberFailure::rank)
        .containsExactly(1, 2);
    assertThat(mesh.reported.receiveSeveralMessages(2)).isEqualTo(mesh.failure.join().failures());
    mesh.stops.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("AM-7: FAIL_RANK: the other members keep running until all have failed")
  void theOthersKeepRunning() {
    ActorRef<MeshSupervisor.Command> supervisor =
        mesh.superviseWithListeners(Ownership.continueOnFailure());
    mesh.fail(1);
    mesh.lose(0);
    assertThat(mesh.reported.receiveSeveralMessages(2))
        .extracting(MemberFailure::rank)
        .containsExactly(1, 0);
    mesh.keepalives.expectMessage(OWNER_TIMEOUT);
    TIME.timePasses(OWNER_TIMEOUT.dividedBy(3));
    mesh.keepalives.expectMessage(OWNER_TIMEOUT);
    assertThat(mesh.failure).isNotDone();

    mesh.fail(2);
    mesh.stops.expectMessage("stop");
    mesh.stopped.complete(Done.getInstance());

    mesh.observer.expectTerminated(supervisor);
    assertThat(mesh.failure.join().failures()).hasSize(3);
  }

  @Test
  @DisplayName("AM-6: a stopped mesh terminates its supervisor normally, without a failure")
  void aStopEndsItInOrder() {
    ActorRef<MeshSupervisor.Command> supervisor = mesh.supervise(Ownership.stopAllOnFailure());
    supervisor.tell(new MeshSupervisor.Stops(mesh.stopped));
    mesh.fail(1);
    mesh.settle(supervisor);
    mesh.stopped.complete(Done.getInstance());

    mesh.observer.expectTerminated(supervisor);
    assertThat(mesh.failure).isNotDone();
    mesh.stops.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("AM-6: a mesh is stopped when its owner terminates or has already terminated")
  void aMeshEndsWithItsOwner() {
    TestProbe<MeshFailure> owner = KIT.createTestProbe();
    ActorRef<MeshSupervisor.Command> supervisor =
        mesh.supervise(ownedBy(FailurePolicy.FAIL_MESH, owner));
    mesh.stops.expectNoMessage(Duration.ZERO);
    owner.stop();
    mesh.stops.expectMessage("stop");
    mesh.stopped.complete(Done.getInstance());
    mesh.observer.expectTerminated(supervisor);

    mesh.supervise(ownedBy(FailurePolicy.FAIL_RANK, owner));
    mesh.stops.expectMessage("stop");
    assertThat(mesh.failure).isNotDone();
  }

  private static Ownership ownedBy(FailurePolicy policy, TestProbe<MeshFailure> owner) {
    return new Ownership(
        policy,
        Optional.empty(),
        Optional.of(owner.ref()),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  @Test
  @DisplayName("AM-6: the supervisor stops even if the stop of its mesh fails")
  void aStopThatFails() {
    ActorRef<MeshSupervisor.Command> supervisor = mesh.supervise(Ownership.stopAllOnFailure());
    mesh.fail(0);
    mesh.stops.expectMessage("stop");
    mesh.stopped.completeExceptionally(new MeshException("no network"));

    mesh.observer.expectTerminated(supervisor);
    assertThat(mesh.failure).isDone();
  }

  @Test
  @DisplayName("AM-7, SA-16: the supervisor stops normally when its world is stopped")
  void theSupervisorEndsWithItsWorld() {
    ActorRef<MeshSupervisor.Command> supervisor = mesh.supervise(Ownership.stopAllOnFailure());
    mesh.tell(Events.stopped());
    TestProbe<String> other = KIT.createTestProbe();

    other.expectTerminated(supervisor);
    assertThat(mesh.failure).isNotDone();
  }

  @Test
  @DisplayName("AM-7, SA-13: a mesh in a world that was already evicted fails")
  void aMeshOfAnEvictedWorldHasFailed() {
    mesh.tell(Events.evicted("no gpus"));
    ActorRef<MeshSupervisor.Command> supervisor =
        KIT.spawn(mesh.supervisor(Ownership.stopAllOnFailure()));

    mesh.observer.expectTerminated(supervisor);
    assertThat(mesh.failure.join())
        .hasMessageStartingWith("train[0].a[0]: the world was evicted: no");
  }
}
