package io.rankmesh.internal.supervision;

import static io.rankmesh.internal.supervision.SupervisedMesh.RETRY;
import static io.rankmesh.internal.supervision.SupervisedMesh.member;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshException;
import io.rankmesh.Ownership;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.Events;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The restart of members, with the policy REPLACE_RANK. */
class ReplacedMembersTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private final SupervisedMesh mesh = new SupervisedMesh(KIT);

  @Test
  @DisplayName(
      "AM-7: REPLACE_RANK: a failed member is restarted immediately, and listeners are notified")
  void aFailedMemberIsRestarted() {
    ActorRef<MeshSupervisor.Command> supervisor =
        mesh.superviseWithListeners(Ownership.restartOnFailure());
    mesh.fail(1);
    assertThat(mesh.reported.receiveMessage()).hasToString("train[1].a[0]: failed: boom");
    CompletableFuture<MeshMember> start = mesh.expectStart(1);
    mesh.replaced.expectNoMessage(Duration.ZERO);
    start.complete(member(1, 5));

    MemberReplacement reported = mesh.replaced.receiveMessage();
    assertThat(reported).hasToString("train[1].a[0] was restarted: failed: boom");
    assertThat(reported.rank()).isEqualTo(1);
    mesh.settle(supervisor, 0);
    assertThat(mesh.failure).isNotDone();
    mesh.stops.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-14, AM-7: the member of a lost proc is restarted when its rank has joined again")
  void aMemberOfALostProcWaitsForItsRank() {
    mesh.superviseWithListeners(Ownership.restartOnFailure());
    mesh.lose(2);
    mesh.reported.receiveMessage();
    mesh.starts.expectNoMessage(Duration.ZERO);
    mesh.place(2, 2);
    mesh.expectStart(2).complete(member(2, 2));
    assertThat(mesh.replaced.receiveMessage().failure().orElseThrow().proc()).isPresent();

    mesh.lose(2);
    mesh.place(2, 3);
    mesh.expectStart(2).complete(member(2, 3));
    assertThat(mesh.replaced.receiveMessage().restarts()).isZero();
  }

  @Test
  @DisplayName(
      "SA-19: a rank that joins in a newer incarnation has lost its member, even without a report")
  void anUnreportedLossIsDetected() {
    mesh.superviseWithListeners(Ownership.restartOnFailure());
    mesh.place(0, 2);
    assertThat(mesh.reported.receiveMessage().proc()).contains(new ProcHealth.Superseded());
    mesh.expectStart(0);
  }

  @Test
  @DisplayName("AM-7: failures of a restarted member count even before its start is confirmed")
  void earlyFailuresOfARestartedMemberCount() {
    mesh.superviseWithListeners(Ownership.restartOnFailure());
    mesh.fail(0);
    CompletableFuture<MeshMember> start = mesh.expectStart(0);
    mesh.failAt(0, 9); // the restarted member
    mesh.failAnother(0, 10);
    start.complete(member(0, 5));
    mesh.replaced.receiveMessage();
    start = mesh.expectStart(0);
    mesh.failAt(0, 9); // a repeated report on the previous member
    mesh.lose(0);
    mesh.place(0, 20);
    start.complete(member(0, 12));
    mesh.replaced.receiveMessage();
    mesh.expectStart(0).complete(member(0, 20));
    assertThat(mesh.replaced.receiveMessage().restarts()).isEqualTo(2);
  }

  @Test
  @DisplayName("AM-7: a failed restart is retried after a pause and counts towards the limit")
  void aFailedRestartIsRetried() {
    var supervisor =
        mesh.superviseWithListeners(Ownership.restartOnFailure(2, Duration.ofMinutes(1)));
    mesh.fail(1);
    mesh.expectStart(1).completeExceptionally(new MeshException("no room"));
    mesh.reported.receiveMessage();
    mesh.settle(supervisor);
    mesh.starts.expectNoMessage(Duration.ZERO);
    TIME.timePasses(RETRY);
    assertThat(mesh.reported.receiveMessage())
        .hasToString("train[1].a[0]: could not be restarted: no room");
    mesh.expectStart(1).completeExceptionally(new MeshException("no air"));
    mesh.settle(supervisor);
    TIME.timePasses(RETRY);
    mesh.stops.expectMessage("stop");
  }

  @Test
  @DisplayName(
      "AM-7: a rank that exceeds its restart limit fails the mesh, and the error lists all "
          + "failures")
  void aRankThatFailsTooOftenFailsTheMesh() {
    ActorRef<MeshSupervisor.Command> supervisor =
        mesh.superviseWithListeners(Ownership.restartOnFailure(1, Duration.ofMinutes(1)));
    mesh.lose(0);
    mesh.fail(1);
    mesh.expectStart(1).complete(member(1, 5));
    mesh.replaced.receiveMessage();
    mesh.failAt(1, 6);
    mesh.stops.expectMessage("stop");
    mesh.stopped.complete(Done.getInstance());

    mesh.observer.expectTerminated(supervisor);
    assertThat(mesh.failure.join())
        .hasMessage(
            """
            train[1].a[0]: failed: boom
              so mesh train.a has failed: rank 1 has failed 2 times within 60 s; the restart limit \
            is 1
              then train[0].a[0]: proc train[0] was killed by signal 9\
            """);
  }

  @Test
  @DisplayName(
      "AM-7, SA-13: the eviction of the world fails the mesh, and the error starts with the "
          + "first lost rank")
  void anEvictedWorldFailsTheMesh() {
    ActorRef<MeshSupervisor.Command> supervisor =
        mesh.superviseWithListeners(Ownership.restartOnFailure());
    mesh.lose(2);
    mesh.reported.receiveMessage();
    mesh.tell(Events.evicted("no gpus"));

    mesh.reported.awaitAssert(() -> {
      assertThat(mesh.failure).isDone();
      return null;
    });
    assertThat(mesh.failure.join().failures()).hasSize(3);
    assertThat(mesh.failure.join().first().rank()).isEqualTo(2);
    assertThat(supervisor).isNotNull();
  }

  @Test
  @DisplayName(
      "AM-6: a member that is being restarted when its mesh is stopped is stopped afterwards")
  void aRestartingMemberIsStopped() {
    ActorRef<MeshSupervisor.Command> supervisor =
        mesh.superviseWithListeners(Ownership.restartOnFailure());
    mesh.fail(1);
    CompletableFuture<MeshMember> start = mesh.expectStart(1);
    supervisor.tell(new MeshSupervisor.Stops(mesh.stopped));
    mesh.settle(supervisor, 1);
    mesh.stopped.complete(Done.getInstance());
    mesh.stops.expectNoMessage(Duration.ZERO);
    start.complete(member(1, 5));

    mesh.stops.expectMessage("stop");
    mesh.observer.expectTerminated(supervisor);
    assertThat(mesh.failure).isNotDone();
  }

  @Test
  @DisplayName(
      "SA-26: a planned stop is no failure, even if it interrupts the start of a successor")
  void plannedStopsDoNotCount() {
    var supervisor =
        mesh.superviseWithListeners(Ownership.restartOnFailure(1, Duration.ofMinutes(1)));
    move(2);
    mesh.expectStart(0).completeExceptionally(new MeshException("undeliverable"));
    move(3);
    CompletableFuture<MeshMember> start = mesh.expectStart(0);
    move(4);
    start.completeExceptionally(new MeshException("proc is lost"));
    start = mesh.expectStart(0);
    move(5);
    start.complete(member(0, 4));
    mesh.expectStart(0).complete(member(0, 5));

    assertThat(mesh.replaced.receiveSeveralMessages(2))
        .allMatch(again -> again.toString().equals("train[0].a[0] was restarted on request"));
    mesh.reported.expectNoMessage(Duration.ZERO);
    mesh.tell(Events.lost(0, new ProcHealth.Restarting()));
    mesh.lose(0); // the new proc, before it has joined
    assertThat(mesh.reported.receiveMessage().proc()).contains(Events.KILLED);
    KIT.stop(supervisor);
  }

  @Test
  @DisplayName("SA-26: a member that does not restart is reported when its proc is moved")
  void aPlannedStopIsReportedWithoutRestarts() {
    mesh.superviseWithListeners(Ownership.continueOnFailure());
    move(2);
    assertThat(mesh.reported.receiveMessage().message()).contains("was stopped on request");
  }

  private void move(long life) {
    mesh.tell(Events.lost(0, new ProcHealth.Restarting()), Events.joined(0, life));
  }
}
