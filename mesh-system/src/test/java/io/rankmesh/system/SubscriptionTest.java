package io.rankmesh.system;

import static io.rankmesh.system.TestPlane.SUBSCRIPTION_TIMEOUT;
import static io.rankmesh.system.TestPlane.TRAIN;
import static io.rankmesh.system.TestPlane.life;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.Membership.Presence;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SubscriptionTest {
  private static final ActorTestKit KIT = TestKits.create(ManualScheduler.config());
  private static final Duration SILENT_CREATOR = Duration.ofHours(5);
  private static final Duration TOLERATED_SILENCE = Duration.ofSeconds(75);
  private static final WorldId EVAL = new WorldId("eval");

  private TestPlane plane;
  private TestProbe<WorldEvent> subscriber;
  private ActorRef<Notification> ref;

  @BeforeEach
  void startOne() {
    plane = new TestPlane(KIT);
    subscriber = KIT.createTestProbe(WorldEvent.class);
    ref = TestPlane.subscriber(KIT, subscriber);
  }

  @AfterAll
  static void stopAll() {
    KIT.shutdownTestKit();
  }

  @Test
  @DisplayName("SA-18: a subscriber receives the state first, then each event in order")
  void aSubscriberReceivesTheStateFirst() {
    plane.create(EVAL, 1);
    subscribe(SnapshotFilter.all());
    subscriber.expectMessage(new WorldEvent.Current(plane.snapshot()));

    plane.create(TRAIN, 1);
    plane.proc(TRAIN.proc(0), "n");
    expectCreated(TRAIN);
    ProcInfo proc = plane.snapshot().worlds().get(1).procs().get(0);
    subscriber.expectMessage(
        new WorldEvent.ProcJoined(
            TRAIN.proc(0), life(plane.incarnation()), "n", 100, proc.address(), Optional.empty()));
    subscriber.expectMessage(new WorldEvent.Live(TRAIN));
  }

  @Test
  @DisplayName("SA-18: a filter by worlds selects the state and the events")
  void aFilterSelectsWorlds() {
    plane.create(EVAL, 1);
    subscribe(SnapshotFilter.world(TRAIN));
    plane.create(new WorldId("other"), 1);
    plane.create(TRAIN, 1);

    assertThat(current().snapshot().worlds()).isEmpty();
    expectCreated(TRAIN);
  }

  @Test
  @DisplayName("SA-18: a filter by labels selects the worlds whose events are sent")
  void aFilterByLabelsSelectsWorlds() {
    Labels team = Labels.of("team", "a");
    subscribe(new SnapshotFilter(List.of(), team, Labels.none()));
    plane.create(TRAIN, 1);
    plane.create(TestPlane.upsert(EVAL, 1, team));
    plane.stop(plane.worlds(TRAIN, EVAL), true);

    assertThat(current().snapshot().worlds()).isEmpty();
    expectCreated(EVAL);
    subscriber.expectMessage(new WorldEvent.Stopped(EVAL));
    plane.expectNoMessage(subscriber);
  }

  @Test
  @DisplayName("SA-18: a repeated subscription replaces the filter and starts with the state")
  void subscribingAgainReplacesTheFilter() {
    subscribe(SnapshotFilter.world(EVAL));
    subscribe(SnapshotFilter.world(TRAIN));
    plane.create(EVAL, 1);
    plane.create(TRAIN, 1);

    current();
    current();
    expectCreated(TRAIN);
    plane.expectNoMessage(subscriber);
  }

  @Test
  @DisplayName("SA-18: a subscription times out, and each repetition renews it")
  void aSubscriptionTimesOut() {
    subscribe(SnapshotFilter.all());
    current();
    plane.timePasses(SUBSCRIPTION_TIMEOUT.minusMillis(1));
    subscribe(SnapshotFilter.all());
    plane.timePasses(SUBSCRIPTION_TIMEOUT.minusMillis(1));
    plane.create(TRAIN, 1);
    expectCreated(TRAIN);

    plane.timePasses(Duration.ofMillis(1));
    plane.create(EVAL, 1);
    plane.expectNoMessage(subscriber);
  }

  @Test
  @DisplayName("SA-20: a subscription by a terminated actor has no effect")
  void anEndedSubscriberHasNoEffect() {
    KIT.stop(ref);
    plane.system.tell(
        new SystemMessage.Subscribe(SnapshotFilter.all(), false, 0, Optional.empty(), ref));

    plane.create(TRAIN, 1);
    assertThat(plane.snapshot().worlds()).hasSize(1);
  }

  @Test
  @DisplayName("SA-3, SA-19: a world runs while its owner renews its subscription, then stops")
  void aWorldEndsWithTheSubscriptionOfItsOwner() {
    subscribe(SnapshotFilter.world(TRAIN));
    plane.create(TRAIN, ref);
    plane.timePasses(SUBSCRIPTION_TIMEOUT.minusMillis(1));
    assertThat(plane.snapshot().worlds()).hasSize(1);

    TestPlane next = new TestPlane(KIT, plane);
    next.present();
    next.timePasses(SUBSCRIPTION_TIMEOUT.minusMillis(1));
    next.system.tell(
        new SystemMessage.Subscribe(SnapshotFilter.world(TRAIN), false, 0, Optional.empty(), ref));
    assertThat(next.snapshot().worlds()).hasSize(1);
    next.timePasses(SUBSCRIPTION_TIMEOUT.minusMillis(1));
    assertThat(next.snapshot().worlds()).hasSize(1);
    next.timePasses(Duration.ofMillis(1));

    assertThat(next.snapshot().worlds()).isEmpty();
  }

  @Test
  @DisplayName("a world survives the pauses of its creator, but not its exit")
  void aWorldSurvivesThePausesOfItsCreator() {
    createWithSilentCreator();

    plane.timePasses(SILENT_CREATOR.minus(SUBSCRIPTION_TIMEOUT.multipliedBy(2)));
    plane.membership.creatorsAre(Presence.RESPONSIVE);
    plane.timePasses(SUBSCRIPTION_TIMEOUT);
    subscribe(SnapshotFilter.world(TRAIN));
    plane.membership.creatorsAre(Presence.SILENT);
    plane.timePasses(SUBSCRIPTION_TIMEOUT.multipliedBy(10));
    assertThat(plane.snapshot().worlds()).hasSize(1);

    plane.membership.creatorsAre(Presence.GONE);
    plane.timePasses(SUBSCRIPTION_TIMEOUT);
    assertThat(plane.snapshot().worlds()).isEmpty();
  }

  @Test
  @DisplayName("a world stops if its creator's node responds, but its subscriber is gone")
  void aWorldStopsIfAnotherProcessRespondsForItsCreator() {
    createWithSilentCreator();
    plane.membership.creatorsAre(Presence.UNSUBSCRIBED);

    plane.timePasses(SUBSCRIPTION_TIMEOUT);

    assertThat(plane.snapshot().worlds()).isEmpty();
  }

  @Test
  @DisplayName("SA-3: a creator that responds has the whole timeout, and its eviction is logged")
  void aCreatorThatRespondsHasNotTerminated() {
    createWithSilentCreator();
    plane.membership.creatorsAre(Presence.RESPONSIVE);

    plane.timePasses(SILENT_CREATOR.minus(SUBSCRIPTION_TIMEOUT));
    assertThat(plane.snapshot().worlds()).hasSize(1);

    LoggingTestKit.warn("runs, but has not reached the control plane for 18000 s")
        .expect(
            KIT.system(),
            () -> {
              plane.timePasses(SUBSCRIPTION_TIMEOUT);
              return plane.snapshot();
            });
  }

  @Test
  @DisplayName("SA-3: refused connections end no world within the tolerated silence")
  void aFirewallMayRefuseConnections() {
    createWithSilentCreator();
    plane.membership.creatorsAre(Presence.REFUSING);

    plane.timePasses(TOLERATED_SILENCE);
    assertThat(plane.snapshot().worlds()).hasSize(1);

    plane.timePasses(SUBSCRIPTION_TIMEOUT);
    assertThat(plane.snapshot().worlds()).isEmpty();
  }

  @Test
  @DisplayName("SA-3: the silence of a creator does not count while the control plane is cut off")
  void anOutageOfTheControlPlaneDoesNotCount() {
    createWithSilentCreator();
    plane.membership.creatorsAre(Presence.REFUSING);
    plane.host("h");
    plane.membership.publish(new MembershipEvent.NodeUnreachable(TestPlane.node("h")));
    plane.timePasses(TOLERATED_SILENCE.multipliedBy(4));

    plane.membership.publish(new MembershipEvent.NodeReachable(TestPlane.node("h")));
    plane.timePasses(TOLERATED_SILENCE);
    assertThat(plane.snapshot().worlds())
        .extracting(WorldSnapshot::isStopping)
        .containsExactly(false);

    plane.timePasses(SUBSCRIPTION_TIMEOUT.multipliedBy(2));
    assertThat(plane.snapshot().worlds()).allMatch(WorldSnapshot::isStopping);
  }

  @Test
  @DisplayName("a creator that was silent for too long learns why its world is gone")
  void aCreatorLearnsOfTheEvictionThatItHasMissed() {
    createWithSilentCreator();
    plane.timePasses(SILENT_CREATOR);

    subscribe(SnapshotFilter.world(TRAIN));

    SystemSnapshot state = current().snapshot();
    assertThat(((WorldEvent.Evicted) state.ended().get(0).event()).causes().lines())
        .singleElement()
        .asString()
        .contains("was paused, asleep or unreachable for 18000 s", "silent-creator-timeout");
    assertThat(state.worlds()).isEmpty();
  }

  @Test
  @DisplayName("SA-18: each renewal gets a bookmark, after the changes that preceded it")
  void aRenewalGetsABookmark() {
    TestProbe<Notification> updates = KIT.createTestProbe();
    plane.system.tell(
        new SystemMessage.Subscribe(
            SnapshotFilter.all(), false, 1, Optional.empty(), updates.ref()));
    WorldUpdate.Version first = updates.expectMessageClass(WorldUpdate.State.class).version();
    updates.expectMessage(new WorldUpdate.Bookmark(first, 1));

    plane.create(TRAIN, 1);
    plane.system.tell(
        new SystemMessage.Subscribe(
            SnapshotFilter.all(), false, 2, Optional.empty(), updates.ref()));

    WorldUpdate.Next created = updates.expectMessageClass(WorldUpdate.Next.class);
    assertThat(created.previous()).isEqualTo(first);
    updates.expectMessage(new WorldUpdate.Bookmark(created.version(), 2));
  }

  private void createWithSilentCreator() {
    subscribe(SnapshotFilter.world(TRAIN));
    current();
    plane.create(TRAIN, ref);
    subscriber.expectMessageClass(WorldEvent.Created.class);
    plane.membership.creatorsAre(Presence.SILENT);
  }

  @Test
  @DisplayName("SA-18: Unsubscribe ends the events")
  void unsubscribingEndsTheEvents() {
    subscribe(SnapshotFilter.all());
    current();

    plane.system.tell(new SystemMessage.Unsubscribe(ref));
    plane.create(TRAIN, 1);

    plane.expectNoMessage(subscriber);
  }

  private void subscribe(SnapshotFilter filter) {
    plane.system.tell(new SystemMessage.Subscribe(filter, false, 0, Optional.empty(), ref));
  }

  private WorldEvent.Current current() {
    return subscriber.expectMessageClass(WorldEvent.Current.class);
  }

  private void expectCreated(WorldId world) {
    WorldEvent.Created created = subscriber.expectMessageClass(WorldEvent.Created.class);
    assertThat(created).isEqualTo(new WorldEvent.Created(world, created.uid(), Shape.of(1)));
  }
}
