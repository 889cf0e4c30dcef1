package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.UNREACHABLE;
import static io.rankmesh.internal.client.Events.joined;
import static io.rankmesh.internal.client.Events.lost;
import static io.rankmesh.internal.client.Events.rank;
import static io.rankmesh.internal.client.Events.stopped;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.protocol.Notification.Unavailable;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A client's copy of the world train, whose ranks 0 and 1 are alive at first. */
class WorldWatchTest {
  private static final Duration RENEWAL = Duration.ofSeconds(5);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private final ManualTime time = ManualTime.get(kit.system());
  private final ScriptedControlPlane controlPlane =
      new ScriptedControlPlane(kit, Events.world(ALIVE, ALIVE));
  private final WorldClient world = controlPlane.world();
  private final WorldWatch watch = world.watch();

  @Test
  @DisplayName("SA-18: one subscription to one world serves all handles and requests of a client")
  void oneSubscriptionServesAll() {
    List<WorldEvent.ProcLost> first = ends();
    List<WorldEvent.ProcLost> second = ends();

    controlPlane.publish(lost(1, KILLED));

    assertThat(first).isEqualTo(second).isEqualTo(List.of(lost(1, KILLED)));
    assertThat(controlPlane.world().watch()).isSameAs(watch);
    assertThat(controlPlane.next(SystemMessage.Subscribe.class).filter())
        .isEqualTo(SnapshotFilter.world(world.ref()));
  }

  @Test
  @DisplayName("SA-18: the subscription is renewed unchanged before it times out")
  void theSubscriptionIsRenewed() {
    controlPlane.next(SystemMessage.Subscribe.class);
    SystemMessage.Subscribe last = controlPlane.next(SystemMessage.Subscribe.class);

    for (int renewal = 0; renewal < 2; renewal++) {
      time.expectNoMessageFor(RENEWAL.minusMillis(1), controlPlane.requests);
      time.timePasses(Duration.ofMillis(1));
      controlPlane.requests.expectMessage(last);
    }
  }

  @Test
  @DisplayName(
      "a listener that is added late finds the losses in the state, except of ranks that are back")
  void theStateHasEarlierLosses() {
    controlPlane.publish(lost(0, KILLED), joined(0), lost(1, KILLED));

    assertThat(watch.add(change -> {}).notAlive())
        .extracting(CachedRank::id, CachedRank::loss)
        .containsExactly(tuple(rank(1), Optional.of(KILLED)));
  }

  @Test
  @DisplayName("a listener that was removed receives no further changes")
  void aRemovedListenerReceivesNothing() {
    List<WorldDiff> changes = new ArrayList<>();
    WorldWatch.Listener listener = changes::add;
    watch.add(listener);
    watch.remove(listener);

    controlPlane.publish(lost(0, KILLED));

    assertThat(changes).isEmpty();
  }

  @Test
  @DisplayName("SA-19: a loss that a takeover has hidden is reported when the rank is back")
  void aMissedLossIsDetected() {
    List<WorldEvent.ProcLost> ends = ends();
    controlPlane.failsOver();
    controlPlane.publish(lost(1, KILLED), joined(1));

    time.timePasses(RENEWAL);

    assertThat(ends).isEqualTo(List.of(lost(1, new ProcHealth.Superseded())));
    assertThat(world.locations().procs())
        .extracting(proc -> proc.incarnation().number())
        .containsExactly(1L, 2L);
  }

  @Test
  @DisplayName("SA-10: an unreachable proc is not lost, also after a takeover")
  void anUnreachableProcIsNotLost() {
    List<WorldEvent.ProcLost> ends = ends();
    controlPlane.publish(new WorldEvent.ProcUnreachable(rank(1), UNREACHABLE));
    controlPlane.failsOver();

    time.timePasses(RENEWAL);

    assertThat(ends).isEmpty();
    assertThat(watch.state().end()).isEmpty();
  }

  @Test
  @DisplayName("SA-19: a wait judges no state from before its call")
  void aWaitBeginsWithTheCurrentState() {
    controlPlane.failsOver();
    controlPlane.publish(lost(1, KILLED));

    assertThatThrownBy(() -> get(world.whenRunning(Ranks.ALL)))
        .hasMessageContaining("proc train[1] was killed by signal 9");
  }

  @Test
  @DisplayName("SA-19: a change that was in transit when a wait began does not decide the wait")
  void anEarlierChangeDecidesNoWait() {
    controlPlane.isSilent(true);
    CompletableFuture<?> running = world.whenRunning(new Ranks(List.of(1)));

    controlPlane.publish(joined(1));
    assertThat(running).isNotDone();

    controlPlane.isSilent(false);
    time.timePasses(RENEWAL);
    assertThat(running).isCompleted();
  }

  @Test
  @DisplayName("SA-19: the late reply to an earlier renewal does not show that the copy is current")
  void anEarlierBookmarkCompletesNoSync() {
    long earlier = controlPlane.next(SystemMessage.Subscribe.class).request();
    controlPlane.isSilent(true);
    CompletableFuture<CachedWorld> state = watch.sync();

    watch
        .subscriber()
        .unsafeUpcast()
        .tell(new WorldUpdate.Bookmark(new WorldUpdate.Version(1, 0), earlier));

    assertThat(state).isNotDone();
  }

  @Test
  @DisplayName("SA-16: the copy ends with its world, and so does the subscription")
  void theWatchEndsWithItsWorld() {
    controlPlane.publish(stopped());

    assertThat(watch.state().end()).contains(TerminationCause.STOPPED);
    controlPlane.next(SystemMessage.Unsubscribe.class);
  }

  @Test
  @DisplayName(
      "SA-16, SA-19: a stop completes when the copy shows it, even if the control plane has forgotten it")
  void aWorldStoppedByThisClientEndsNormally() {
    CompletableFuture<ShutdownReport> stop = world.stop();
    controlPlane.forgetsTheWorld();
    controlPlane.isSilent(true);
    controlPlane
        .next(SystemMessage.Stop.class)
        .replyTo()
        .tell(new StopReply.Stopped(ShutdownReport.join(List.of())));
    assertThat(stop).isNotDone();

    controlPlane.isSilent(false);
    time.timePasses(RENEWAL);

    assertThat(stop).isCompleted();
    assertThat(watch.state().end()).contains(TerminationCause.STOPPED);
  }

  @Test
  @DisplayName("SA-16: a world that the control plane no longer knows has terminated")
  void anUnknownWorldHasEnded() {
    controlPlane.forgetsTheWorld();

    time.timePasses(RENEWAL);

    assertThat(watch.state().end()).contains(new TerminationCause.Forgotten(false));
    assertThat(get(controlPlane.client.watch(world.ref()).sync()).end())
        .contains(new TerminationCause.Forgotten(false));
  }

  @Test
  @DisplayName("SA-27: the handle of a world says so if another mesh has replaced its own")
  void aReplacedMeshIsNamed() {
    SystemSnapshot restored = new SystemSnapshot(List.of(), List.of(), "restored", 2);

    watch
        .subscriber()
        .unsafeUpcast()
        .tell(new WorldUpdate.State(new WorldUpdate.Version(2, 0), restored, false));

    assertThat(watch.state().end()).contains(new TerminationCause.Forgotten(true));
  }

  @Test
  @DisplayName("SA-18: a copy that an update has damaged is replaced by the whole state")
  void aDamagedCopyIsReplaced() {
    List<WorldEvent.ProcLost> ends = ends();
    controlPlane.publishDamaged(Events.lost(1, Events.KILLED));

    time.timePasses(RENEWAL);
    time.timePasses(RENEWAL);

    assertThat(ends).extracting(WorldEvent.ProcLost::proc).containsExactly(TRAIN.proc(1));
  }

  @Test
  @DisplayName("SA-13: the termination of an evicted world is reported with its causes")
  void theEndOfAnEvictedWorldHasItsCauses() {
    controlPlane.publish(
        new WorldEvent.Evicted(TRAIN, Events.causes("train[0] is gone", "train[1] too")));

    assertThat(watch.state().end().orElseThrow().how())
        .isEqualTo("was evicted: train[0] is gone; train[1] too");
  }

  @Test
  @DisplayName(
      "SA-19: a wait for the state outlasts a slow write, and fails with the reason if that goes on")
  void aSlowWriteIsNoOutage() {
    ActorRef<Object> subscriber = watch.subscriber().unsafeUpcast();
    controlPlane.isSilent(true);
    CompletableFuture<CachedWorld> state = watch.sync();
    subscriber.tell(new Unavailable("its disk is full"));
    assertThat(state).isNotDone();

    for (int step = 0; step < 100; step++) {
      time.timePasses(Duration.ofSeconds(10));
      subscriber.tell(new Unavailable("its disk is full"));
    }

    assertThatThrownBy(() -> get(state)).hasMessageContaining("its disk is full");
    assertThat(watch.state().end()).isEmpty();
  }

  private List<WorldEvent.ProcLost> ends() {
    List<WorldEvent.ProcLost> ends = new ArrayList<>();
    watch.add(change -> ends.addAll(change.ends()));
    return ends;
  }
}
