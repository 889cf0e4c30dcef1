package io.rankmesh.system;

import static io.rankmesh.system.TestPlane.TRAIN;
import static io.rankmesh.system.TestPlane.ranks;
import static io.rankmesh.system.TestPlane.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.Membership.Presence;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.Notification.Unavailable;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A control plane whose write waits, as on a full disk or without a majority. */
class WaitingWriteTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create(ManualScheduler.config());

  private static final WorldId EVAL = new WorldId("eval");
  private static final Duration OVERDUE = Duration.ofMinutes(1);

  private final TestPlane plane = new TestPlane(KIT);

  @Test
  @DisplayName("SA-19: while a write waits, snapshots show the stored state")
  void snapshotsShowTheStoredState() {
    plane.hostJoins("host-a");
    plane.hostJoins("spare");
    plane.createWorld(TRAIN, ranks(1));
    plane.procJoins(TRAIN.proc(0), "node-0");
    var before = plane.snapshot();
    CompletableFuture<Void> saved = plane.store.holdWrites();
    plane.requestStop(plane.scopeOf(TRAIN));
    requestCreationOfEval();
    plane.timePasses(OVERDUE);

    assertThat(plane.snapshot()).isEqualTo(before);

    saved.complete(null);
    plane.timePasses(Duration.ZERO);
    assertThat(plane.snapshot().worlds()).extracting(WorldSnapshot::world).contains(EVAL);
  }

  @Test
  @DisplayName("SA-19: while a write waits, a request for a change learns why, and is not applied")
  void changesAreToldWhyTheyWait() {
    plane.createWorld(TRAIN, ranks(1));
    CompletableFuture<Void> saved = plane.store.holdWrites();
    TestProbe<UpsertWorldReply> first = requestCreationOfEval();
    plane.timePasses(OVERDUE);

    TestProbe<StopReply> stop = plane.requestStop(plane.scopeOf(TRAIN));

    List<?> replies = stop.receiveSeveralMessages(1);
    assertThat(replies).hasOnlyElementsOfType(Unavailable.class);
    saved.complete(null);
    first.expectMessage(new UpsertWorldReply.Accepted(EVAL));
    assertThat(plane.snapshot().worlds())
        .extracting(WorldSnapshot::world)
        .containsExactly(EVAL, TRAIN);
  }

  @Test
  @DisplayName("SA-19: while a write waits, other worlds can be subscribed to and looked up")
  void otherWorldsAreServed() {
    plane.createWorld(TRAIN, ranks(1));
    plane.procJoins(TRAIN.proc(0), "node-0");
    plane.store.holdWrites();
    requestCreationOfEval();
    plane.timePasses(OVERDUE);
    TestProbe<Notification> subscriber = KIT.createTestProbe();
    TestProbe<ProcMessage> asker = KIT.createTestProbe();

    plane.system.tell(subscription(SnapshotFilter.world(TRAIN), subscriber.ref()));
    plane.system.tell(
        new SystemMessage.Resolve(
            new ProcIncarnation(EVAL.proc(0), /* incarnation= */ 1), TRAIN.proc(0), asker.ref()));

    subscriber.expectMessageClass(WorldUpdate.State.class);
    asker.expectMessageClass(MailboxAdminMessage.UpdateAddress.class);
  }

  @Test
  @DisplayName("SA-3, SA-19: an owner keeps its world while its new subscription waits for a write")
  void anOwnerKeepsItsWorld() {
    plane.membership.creatorsAre(Presence.UNSUBSCRIBED);
    TestProbe<Notification> owner = KIT.createTestProbe();
    plane.createWorldOwnedBy(TRAIN, owner.ref());
    CompletableFuture<Void> saved = plane.store.holdWrites();
    requestCreationOfEval();

    for (int i = 0; i < 50; i++) {
      plane.system.tell(subscription(SnapshotFilter.all(), owner.ref()));
      plane.timePasses(TestPlane.SUBSCRIPTION_TIMEOUT.dividedBy(2));
    }
    saved.complete(null);
    plane.timePasses(Duration.ZERO);

    assertThat(plane.snapshot().worlds()).extracting(WorldSnapshot::world).contains(TRAIN);
  }

  @Test
  @DisplayName("SA-19: a query shows the health of a proc only after it is stored")
  void supervisionWaitsForTheWrite() {
    CompletableFuture<Void> saved = plane.store.holdWrites();
    requestCreationOfEval();
    TestProbe<WorldSupervisionReply> caller = KIT.createTestProbe();

    plane.system.tell(new SystemMessage.QuerySupervision(EVAL, caller.ref()));

    plane.expectNoMessage(caller);
    saved.complete(null);
    caller.receiveMessage();
  }

  @Test
  @DisplayName("SA-19: the time for which a write waits does not count toward the recovery timeout")
  void aWaitingWriteEvictsNoWorld() {
    plane.hostJoins("host-a");
    plane.createWorld(
        TRAIN,
        new Recovery.Respawn(/* maxRestarts= */ 1, Duration.ofHours(1), /* isJoint= */ false),
        Optional.empty());
    plane.membership.publish(
        new MembershipEvent.NodeRemoved(plane.membership.host("host-a").orElseThrow()));
    plane.timePasses(Duration.ZERO);
    CompletableFuture<Void> saved = plane.store.holdWrites();
    requestCreationOfEval();
    plane.timePasses(TestPlane.RECOVERY_TIMEOUT.minusSeconds(15));

    plane.hostJoins("spare");
    plane.timePasses(OVERDUE);
    saved.complete(null);

    plane.timePasses(TestPlane.RECOVERY_TIMEOUT.minusSeconds(1));
    assertThat(plane.snapshot().worlds()).extracting(WorldSnapshot::world).contains(TRAIN);
    plane.timePasses(TestPlane.EVICTION_TIMEOUT);
    assertThat(plane.snapshot().worlds()).extracting(WorldSnapshot::world).containsExactly(EVAL);
  }

  @Test
  @DisplayName("SA-18, SA-19: a subscriber learns that its copy is stale while its changes wait")
  void aStaleSubscriberIsTold() {
    plane.createWorld(TRAIN, ranks(1));
    TestProbe<Object> affected = KIT.createTestProbe();
    TestProbe<Object> other = KIT.createTestProbe();
    Runnable renewals =
        () -> {
          subscribe(EVAL, Optional.empty(), affected);
          subscribe(TRAIN, Optional.empty(), other);
        };
    renewals.run();
    // Each receives the state and a bookmark.
    List.of(affected, other).forEach(probe -> probe.receiveSeveralMessages(2));
    plane.store.holdWrites();
    requestCreationOfEval();
    plane.timePasses(TestPlane.SUBSCRIPTION_TIMEOUT.minusSeconds(1));

    renewals.run();

    affected.expectMessageClass(Unavailable.class);
    other.expectMessageClass(WorldUpdate.Bookmark.class);
  }

  @Test
  @DisplayName(
      "SA-18: a subscriber whose version is ahead gets the state only after a write has succeeded")
  void aCopyThatIsAheadIsReplaced() {
    plane.snapshot();
    CompletableFuture<Void> saved = plane.store.holdWrites();
    TestProbe<Object> subscriber = KIT.createTestProbe();

    subscribe(TRAIN, Optional.of(new WorldUpdate.Version(Long.MAX_VALUE, 0)), subscriber);

    plane.expectNoMessage(subscriber);
    saved.complete(null);
    assertThat(subscriber.expectMessageClass(WorldUpdate.State.class).isConfirmed()).isTrue();
  }

  @Test
  @DisplayName("SA-18: a subscription that is repeated during a write misses no change")
  void aRepeatedSubscriptionGetsOneState() {
    plane.snapshot();
    CompletableFuture<Void> saved = plane.store.holdWrites();
    TestProbe<Object> subscriber = KIT.createTestProbe();
    plane.system.tell(
        TestPlane.upsert(TRAIN, ranks(1), Labels.none()).apply(KIT.system().ignoreRef()));

    subscribe(EVAL, Optional.empty(), subscriber);
    requestCreationOfEval();
    subscribe(EVAL, Optional.empty(), subscriber);
    plane.expectNoMessage(subscriber);
    saved.complete(null);

    WorldUpdate.Version first = subscriber.expectMessageClass(WorldUpdate.State.class).version();
    subscriber.expectMessage(new WorldUpdate.Bookmark(first, /* request= */ 0));
    WorldUpdate.Next created = subscriber.expectMessageClass(WorldUpdate.Next.class);
    assertThat(created.previous()).isEqualTo(first);
    subscriber.expectMessage(new WorldUpdate.Bookmark(created.version(), /* request= */ 0));
  }

  @Test
  @DisplayName("SA-19: a subscription that waits for a write is served when that is overdue")
  void aRepeatedSubscriptionPassesAnOverdueWrite() {
    plane.createWorld(TRAIN, ranks(1));
    plane.store.holdWrites();
    TestProbe<Object> subscriber = KIT.createTestProbe();
    requestCreationOfEval();
    subscribe(TRAIN, Optional.empty(), subscriber);
    plane.timePasses(OVERDUE);

    subscribe(TRAIN, Optional.empty(), subscriber);

    subscriber.expectMessageClass(WorldUpdate.State.class);
  }

  @Test
  @DisplayName("SA-27: a backup follows a write, so a replaced control plane gives none")
  void aBackupWaitsForAWrite() {
    plane.createWorld(TRAIN, ranks(1));
    CompletableFuture<Void> saved = plane.store.holdWrites();
    TestProbe<SystemMessage.Records> caller = KIT.createTestProbe();

    plane.system.tell(new SystemMessage.Backup(caller.ref()));

    plane.expectNoMessage(caller);
    saved.complete(null);
    assertThat(caller.receiveMessage().worlds()).hasSize(1);
  }

  private void subscribe(
      WorldId world, Optional<WorldUpdate.Version> known, TestProbe<Object> probe) {
    plane.system.tell(
        new SystemMessage.Subscribe(
            SnapshotFilter.world(world),
            /* isRecorder= */ false,
            /* request= */ 0,
            known,
            probe.ref().narrow()));
  }

  private TestProbe<UpsertWorldReply> requestCreationOfEval() {
    TestProbe<UpsertWorldReply> caller = KIT.createTestProbe();
    plane.system.tell(TestPlane.upsert(EVAL, ranks(1), Labels.none()).apply(caller.ref()));
    return caller;
  }
}
