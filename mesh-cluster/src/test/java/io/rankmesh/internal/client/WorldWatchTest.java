package io.rankmesh.internal.client;

import static io.rankmesh.admin.ProcHealth.ConnectionFailure.SUPERSEDED;
import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.REMOVED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.UNREACHABLE;
import static io.rankmesh.internal.client.Events.current;
import static io.rankmesh.internal.client.Events.failed;
import static io.rankmesh.internal.client.Events.failure;
import static io.rankmesh.internal.client.Events.joined;
import static io.rankmesh.internal.client.Events.lost;
import static io.rankmesh.internal.client.Events.rank;
import static io.rankmesh.internal.client.Events.stopped;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.SuppressedDeadLetter;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.WorldWatch.Command;
import io.rankmesh.internal.client.WorldWatch.Listen;
import io.rankmesh.internal.client.WorldWatch.News;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.WorldId.WorldRef;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WorldWatchTest {
  private static final Duration RENEWAL = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofSeconds(2);

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private TestProbe<SystemMessage> controlPlane;
  private CompletableFuture<TerminationCause> end;
  private CompletableFuture<Done> state;
  private WorldClient world;
  private ControlPlaneClient client;
  private ActorRef<Command> watch;
  private SystemMessage.Subscribe subscription;
  private ActorRef<WorldEvent> events;

  @BeforeEach
  void startOne() {
    controlPlane = KIT.createTestProbe(SystemMessage.class);
    client = new ControlPlaneClient(KIT.system(), controlPlane.ref());
    end = new CompletableFuture<>();
    state = new CompletableFuture<>();
    WorldSnapshot first = Events.world(List.of(Events.proc(0, 1, ALIVE), Events.proc(1, 1, ALIVE)));
    world = new WorldClient(client, first);
    watch = KIT.spawn(WorldWatch.create(world, end, state, new Losses()));
    subscription = controlPlane.expectMessageClass(SystemMessage.Subscribe.class);
    events = subscription.subscriber();
  }

  @Test
  @DisplayName("SA-18: one subscription to one world serves all gathers")
  void oneSubscriptionServesAllGathers() {
    TestProbe<News> first = listener();
    TestProbe<News> second = listener();
    events.tell(current(ALIVE, ALIVE));
    events.tell(lost(1, KILLED));

    first.expectMessage(news(lost(1, KILLED)));
    second.expectMessage(news(lost(1, KILLED)));
    assertThat(subscription.filter())
        .isEqualTo(SnapshotFilter.world(new WorldRef(TRAIN, WorldUid.NONE)));
    controlPlane.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-18: the subscription is renewed unchanged before its lease expires")
  void theSubscriptionIsRenewed() {
    answer();
    TIME.timePasses(RENEWAL);
    SystemMessage.Snapshot areYouThere =
        controlPlane.expectMessageClass(SystemMessage.Snapshot.class);
    controlPlane.expectMessage(subscription);
    areYouThere.replyTo().tell(new SystemSnapshot(List.of(), List.of(), "run", 1));
    settle();
    TIME.expectNoMessageFor(RENEWAL.minusMillis(1), controlPlane);
    TIME.timePasses(Duration.ofMillis(1));
    controlPlane.expectMessageClass(SystemMessage.Snapshot.class);
    controlPlane.expectMessage(subscription);
  }

  /** Answers the watch with the current state. Returns when the watch has received it. */
  private void answer() {
    events.tell(current(ALIVE, ALIVE));
    settle();
  }

  private void settle() {
    TestProbe<News> owner = KIT.createTestProbe();
    events.tell(failed(failure(0, "settled", "boom", 1)));
    listen(owner, WorldEvent.ActorFailed.class);
    owner.receiveMessage();
  }

  @Test
  @DisplayName("a gather receives the losses that occurred before its start")
  void aGatherReceivesEarlierLosses() {
    events.tell(current(KILLED, ALIVE, ALIVE));
    events.tell(lost(1, KILLED));

    listener().expectMessage(news(lost(0, KILLED), lost(1, KILLED)));
  }

  @Test
  @DisplayName("a gather does not receive the loss of a rank that has joined again")
  void aGatherReceivesNoLossOfARejoinedRank() {
    events.tell(lost(0, KILLED));
    events.tell(joined(0));
    TestProbe<News> listener = listener();
    events.tell(lost(1, KILLED));

    listener.expectMessage(news(lost(1, KILLED)));
  }

  @Test
  @DisplayName("SA-22: the exit of a process is reported even if its node was removed first")
  void anExitIsWaitedForWhenANodeIsRemoved() {
    TestProbe<News> listener = listener();
    events.tell(lost(0, REMOVED));
    TestProbe<News> later = listener();
    events.tell(lost(0, KILLED));

    listener.expectMessage(news(lost(0, KILLED)));
    later.expectMessage(news(lost(0, KILLED)));
    TIME.timePasses(client.settings().lateReportTimeout());
    listener.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("a removed node is reported as a loss when no exit arrives in time")
  void aRemovedNodeIsALoss() {
    TestProbe<News> listener = listener();
    events.tell(lost(0, REMOVED));
    events.tell(lost(1, KILLED));
    listener.expectMessage(news(lost(1, KILLED)));

    TIME.timePasses(client.settings().lateReportTimeout());

    listener.expectMessage(news(lost(0, REMOVED)));
    listener().expectMessage(news(lost(0, REMOVED), lost(1, KILLED)));
  }

  @Test
  @DisplayName("SA-16: the watch stops with its world and returns the cause")
  void theWatchEndsWithItsWorld() {
    events.tell(stopped());

    controlPlane.expectTerminated(watch);
    assertThat(end).isCompletedWithValue(new TerminationCause("was stopped"));
  }

  @Test
  @DisplayName("a gather that has completed receives no further losses")
  void anEndedGatherReceivesNothing() {
    TestProbe<News> other = listener();
    TestProbe<News> ended = KIT.createTestProbe();
    watch.tell(new Listen(ended.ref()));
    ActorRef<News> gone = ended.ref();
    ended.stop();
    other.expectTerminated(gone);
    TestProbe<SuppressedDeadLetter> dead = KIT.createTestProbe();
    KIT.system()
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(dead.ref()), SuppressedDeadLetter.class);

    events.tell(lost(0, KILLED));

    other.expectMessage(news(lost(0, KILLED)));
    dead.expectNoMessage();
  }

  @Test
  @DisplayName("AM-7: an owner receives each failed actor once, starting with earlier failures")
  void anOwnerReceivesFailedActors() {
    events.tell(failed(failure(1, "a", "boom", 1)));
    TestProbe<News> owner = KIT.createTestProbe(News.class);
    listen(owner, WorldEvent.ActorFailed.class);
    owner.expectMessage(news(failed(failure(1, "a", "boom", 1))));

    events.tell(current(failure(0, "b", "bang", 2)));
    events.tell(failed(failure(0, "b", "bang", 2)));
    events.tell(failed(failure(1, "a", "boom", 3)));

    owner.expectMessage(news(failed(failure(0, "b", "bang", 2))));
    owner.expectMessage(news(failed(failure(1, "a", "boom", 3))));
    owner.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-19: an unanswered subscription is repeated after a short pause")
  void anUnansweredSubscriptionIsRepeatedSoon() {
    TIME.timePasses(RETRY);
    controlPlane.expectMessageClass(SystemMessage.Snapshot.class);
    controlPlane.expectMessage(subscription);
    TIME.timePasses(RETRY);
    controlPlane.expectMessageClass(SystemMessage.Snapshot.class);
    controlPlane.expectMessage(subscription);
    answer();
    TIME.expectNoMessageFor(RENEWAL.minusMillis(1), controlPlane);
  }

  @Test
  @DisplayName("SA-19: a repeated state does not report unreachable procs as lost")
  void aRepeatedStateReportsNoLoss() {
    TestProbe<News> listener = listener();
    answer();
    events.tell(current(ALIVE));
    events.tell(current(ALIVE, UNREACHABLE));
    settle();
    listener.expectNoMessage(Duration.ZERO);
    assertThat(end).isNotDone();
  }

  @Test
  @DisplayName(
      "SA-14: a restarted rank is placed in its new incarnation after its loss was reported")
  void aRestartedRankIsPlaced() {
    TestProbe<News> listener = listener();
    TestProbe<News> owner = KIT.createTestProbe();
    listen(owner, WorldEvent.ProcJoined.class);
    events.tell(lost(1, KILLED));
    listener.expectMessage(news(lost(1, KILLED)));
    events.tell(joined(1));

    owner.expectMessage(news(joined(1)));
    assertThat(world.placement().proc(1).orElseThrow().incarnation().start()).isEqualTo(2);
    assertThat(world.placement().proc(0).orElseThrow().incarnation().start()).isEqualTo(1);
    listener.expectNoMessage(Duration.ZERO);
    TestProbe<News> later = KIT.createTestProbe();
    listen(later, WorldEvent.ProcJoined.class);
    later.expectMessage(news(joined(1)));
  }

  @Test
  @DisplayName("SA-19: an unreported loss is reported when the rank joins in a newer incarnation")
  void anUnreportedLossIsDetected() {
    TestProbe<News> listener = listener();
    answer();
    events.tell(joined(1));
    listener.expectMessage(news(lost(1, SUPERSEDED)));

    events.tell(lost(1, REMOVED)); // the watch waits for the exit of the process
    events.tell(Events.joined(1, 3));
    listener.expectMessage(news(lost(1, REMOVED)));
    TIME.timePasses(client.settings().lateReportTimeout());
    listener.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "SA-19: a world that this client has stopped counts as stopped normally when it is no longer known")
  void aWorldStoppedByThisClientEndsNormally() {
    answer();
    client.stop(new WorldRef(TRAIN, WorldUid.NONE));
    events.tell(Events.nothing("run"));

    controlPlane.expectTerminated(watch);
    assertThat(end).isCompletedWithValue(TerminationCause.STOPPED);
  }

  @Test
  @DisplayName("SA-10: an unreachable proc is not lost, because it may be reachable again")
  void anUnreachableProcIsNotLost() {
    TestProbe<News> listener = listener();
    events.tell(new WorldEvent.ProcUnreachable(rank(1), UNREACHABLE));
    settle();
    listener.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-16: a world that the control plane no longer knows has terminated")
  void anUnknownWorldHasEnded() {
    events.tell(current(ALIVE));
    settle();
    assertThat(end).isNotDone();
    events.tell(Events.nothing("run"));

    controlPlane.expectTerminated(watch);
    assertThat(end).isCompletedWithValue(TerminationCause.GONE);
  }

  @Test
  @DisplayName("SA-1: an unknown world has not terminated if the system was restarted")
  void aRestartedSystemMayReportTheWorldLater() {
    events.tell(current(ALIVE));
    events.tell(Events.nothing("another run"));
    settle();
    assertThat(end).isNotDone();
    events.tell(Events.state("another run", 0, ALIVE));
    events.tell(Events.nothing("another run"));

    controlPlane.expectTerminated(watch);
    assertThat(end).isDone();
  }

  @Test
  @DisplayName("SA-13: the termination of an evicted world is reported with its causes")
  void theEndOfAnEvictedWorldHasItsCauses() {
    events.tell(new WorldEvent.Evicted(TRAIN, Events.causes("train[0] is gone", "train[1] too")));

    controlPlane.expectTerminated(watch);
    assertThat(end.join().of(rank(2)))
        .isEqualTo("train[2]: the world was evicted: train[0] is gone; train[1] too");
  }

  @Test
  @DisplayName("SA-22: the text for a lost proc starts with the proc and how it exited")
  void theCauseComesFirst() {
    assertThat(TerminationCause.ofProc(rank(2), KILLED, rank(2)))
        .isEqualTo("proc train[2] was killed by signal 9");
    assertThat(TerminationCause.ofProc(rank(2), KILLED, rank(2).actor("echo", 0)))
        .isEqualTo("proc train[2] was killed by signal 9\n  so train[2].echo[0] cannot reply");
  }

  private TestProbe<News> listener() {
    TestProbe<News> listener = KIT.createTestProbe(News.class);
    listen(listener, WorldEvent.ProcLost.class);
    return listener;
  }

  /** Subscribes a probe to the changes of one type. */
  private void listen(TestProbe<News> probe, Class<? extends WorldEvent.Change> type) {
    Behavior<News> filter =
        Behaviors.receiveMessage(
            news -> {
              List<WorldEvent.Change> wanted =
                  news.changes().stream().filter(type::isInstance).toList();
              if (!wanted.isEmpty()) {
                probe.ref().tell(new News(wanted));
              }
              return Behaviors.same();
            });
    watch.tell(new Listen(KIT.spawn(filter)));
  }

  private static News news(WorldEvent.Change... changes) {
    return new News(List.of(changes));
  }
}
