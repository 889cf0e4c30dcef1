package io.rankmesh.internal.client;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Snapshots and states that arrive in parts, and renewals of subscriptions. A probe acts as the
 * control plane.
 */
class PartsTest {
  @AutoClose("shutdownTestKit")
  private static ActorTestKit kit;

  private final TestProbe<SystemMessage> system = kit.createTestProbe(SystemMessage.class);
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private final LinkedBlockingQueue<WorldEvent> events = new LinkedBlockingQueue<>();

  @BeforeAll
  static void start() {
    kit = SynchronousKits.create();
  }

  @Test
  @DisplayName("SA-8: a snapshot that arrives in parts is combined")
  void combinesASnapshot() {
    var snapshot =
        new ControlPlaneClient(kit.system(), system.ref()).snapshot(SnapshotFilter.all());
    var asked = system.expectMessageClass(SystemMessage.Snapshot.class);
    asked.replyTo().tell(part(false, "a", "b"));
    asked.replyTo().tell(part(true, "c"));

    assertThat(get(snapshot)).isEqualTo(part(true, "a", "b", "c"));
  }

  @Test
  @DisplayName("SA-16: a stop result that arrives in parts is combined")
  void combinesAStopResult() {
    WorldId train = new WorldId("train");
    var outcome = new ControlPlaneClient(kit.system(), system.ref()).stop(train);
    var asked = system.expectMessageClass(SystemMessage.Stop.class);
    asked.replyTo().tell(stopped(false, List.of(train), List.of(train.proc(0))));
    asked.replyTo().tell(stopped(true, List.of(), List.of(train.proc(1))));

    assertThat(get(outcome))
        .isEqualTo(stopped(true, List.of(train), List.of(train.proc(0), train.proc(1))).report());
  }

  private static StopReply.Stopped stopped(
      boolean last, List<WorldId> worlds, List<MeshName> stopped) {
    return new StopReply.Stopped(
        new ShutdownReport(worlds, stopped, List.of(), List.of(), List.of(), List.of()), last);
  }

  @Test
  @DisplayName("SA-22: a request fails if one part of its reply does not arrive in time")
  void failsWhenAPartIsMissing() {
    CompletableFuture<SystemSnapshot> snapshot = new CompletableFuture<>();
    kit.spawn(
        ReplyAssembler.create(
            system.ref(),
            new ReplyAssembler.Request<>(
                "a snapshot",
                Duration.ofMillis(100),
                replyTo -> new SystemMessage.Snapshot(SnapshotFilter.all(), replyTo),
                SystemSnapshot::last,
                SystemSnapshot::join,
                /* isQuery= */ true),
            Duration.ofSeconds(1),
            snapshot));
    system.expectMessageClass(SystemMessage.Snapshot.class).replyTo().tell(part(false, "a"));
    ManualTime.get(kit.system()).timePasses(Duration.ofMillis(100));

    assertThatThrownBy(() -> get(snapshot))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith(
            "system: the control plane did not reply to all of a snapshot within");
  }

  @Test
  @DisplayName(
      "SA-18: the parts of a state are delivered as one event, and an unchanged state is not "
          + "repeated")
  void deliversOneState() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();
    for (int i = 0; i < 2; i++) {
      subscriber.tell(new WorldEvent.Current(part(false, "a")));
      subscriber.tell(new WorldEvent.Current(part(true, "b")));
    }
    subscriber.tell(new WorldEvent.Live(new WorldId("a")));
    assertThat(next()).isEqualTo(new WorldEvent.Current(part(true, "a", "b")));
    assertThat(next()).isEqualTo(new WorldEvent.Live(new WorldId("a")));
    stream.tell(new EventStream.Close());
  }

  @Test
  @DisplayName("SA-18: a state with a missing part is not delivered, and the subscription fails")
  void failsWhenAPartOfTheStateIsLost() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();
    subscriber.tell(new WorldEvent.Current(part(false, "a")));
    subscriber.tell(new WorldEvent.Live(new WorldId("a")));

    assertThatThrownBy(() -> get(ended))
        .isInstanceOf(MeshException.class)
        .hasMessage("system: part of the state of the worlds was lost; try again");
    assertThat(events).isEmpty();
  }

  @Test
  @DisplayName("SA-18: a subscription fails if a change arrives instead of the first state")
  void failsWhenTheFirstStateIsLost() {
    subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    subscriber.tell(new WorldEvent.Live(new WorldId("a")));

    assertThat(ended).isCompletedExceptionally();
    assertThat(events).isEmpty();
  }

  @Test
  @DisplayName("SA-18: a subscription fails if the first state does not arrive in time")
  void failsWhenTheFirstStateIsOverdue() {
    subscribe();

    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(30));

    assertThatThrownBy(() -> get(ended))
        .hasMessageStartingWith("system: the control plane did not reply to a subscription");
  }

  @Test
  @DisplayName("SA-18: a delay between the parts of a state loses none of them")
  void aDelayLosesNoPart() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    subscriber.tell(new WorldEvent.Current(part(false, "a")));
    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(20));
    subscriber.tell(new WorldEvent.Current(part(true, "b")));

    assertThat(events).containsExactly(new WorldEvent.Current(part(true, "a", "b")));
    stream.tell(new EventStream.Close());
  }

  @Test
  @DisplayName("SA-18: a repeated state replaces one whose last part was lost")
  void aRepeatedStateReplacesAnIncompleteOne() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    subscriber.tell(new WorldEvent.Current(part(false, "a")));
    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(5));
    system.expectMessageClass(SystemMessage.Snapshot.class).replyTo().tell(part(true));
    subscriber.tell(new WorldEvent.Current(part(true, "b")));

    assertThat(events).containsExactly(new WorldEvent.Current(part(true, "b")));
    stream.tell(new EventStream.Close());
  }

  @Test
  @DisplayName("SA-19: parts of the states of two control planes are not combined")
  void statesOfTwoControlPlanesAreNotCombined() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();
    var next = new WorldEvent.Current(new SystemSnapshot(List.of(), List.of(), "run", 2, true));

    subscriber.tell(new WorldEvent.Current(part(false, "a")));
    subscriber.tell(next);

    assertThat(events).containsExactly(next);
    stream.tell(new EventStream.Close());
  }

  @Test
  @DisplayName("SA-18: a subscription is renewed unchanged until it is closed")
  void renewsASubscription() {
    ActorRef<EventStream.Command> stream = subscribe();
    var first = system.expectMessageClass(SystemMessage.Subscribe.class);

    passRetryInterval();
    system.expectMessageClass(SystemMessage.Snapshot.class);
    assertThat(system.expectMessageClass(SystemMessage.Subscribe.class)).isEqualTo(first);
    passRetryInterval();
    system.expectMessageClass(SystemMessage.Snapshot.class);
    assertThat(system.expectMessageClass(SystemMessage.Subscribe.class)).isEqualTo(first);

    stream.tell(new EventStream.Close());
    get(ended);
  }

  @Test
  @DisplayName("AM-1, SA-18: a creation renews its subscription while it waits")
  void renewsWhileAWorldIsCreated() {
    CompletableFuture<WorldSnapshot> live = new CompletableFuture<>();
    var creation =
        kit.spawn(
            WorldCreation.create(
                new ControlPlaneClient(kit.system(), system.ref()), WorldSpec.named("slow"), live));
    var first = system.expectMessageClass(SystemMessage.Subscribe.class);
    system
        .expectMessageClass(SystemMessage.UpsertWorld.class)
        .replyTo()
        .tell(new UpsertWorldReply.Accepted(new WorldId("slow")));

    passRetryInterval();
    system.expectMessageClass(SystemMessage.Snapshot.class);
    assertThat(system.expectMessageClass(SystemMessage.Subscribe.class)).isEqualTo(first);
    passRetryInterval();
    system.expectMessageClass(SystemMessage.Snapshot.class);
    assertThat(system.expectMessageClass(SystemMessage.Subscribe.class)).isEqualTo(first);
    kit.stop(creation);
  }

  private ActorRef<EventStream.Command> subscribe() {
    return new ControlPlaneClient(kit.system(), system.ref())
        .events(SnapshotFilter.all(), events::add, ended);
  }

  private static void passRetryInterval() {
    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(2));
  }

  private WorldEvent next() {
    return Waiting.present("event", () -> Optional.ofNullable(events.poll()));
  }

  private static SystemSnapshot part(boolean last, String... worlds) {
    return new SystemSnapshot(
        Arrays.stream(worlds)
            .map(
                world ->
                    new WorldSnapshot(
                        new WorldId(world),
                        Shape.of(1),
                        new WorldStatus.Live(),
                        Labels.none(),
                        List.of(),
                        List.of(),
                        List.of()))
            .toList(),
        List.of(),
        "run",
        1,
        last);
  }
}
