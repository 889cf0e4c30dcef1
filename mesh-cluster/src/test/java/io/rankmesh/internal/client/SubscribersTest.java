package io.rankmesh.internal.client;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.protocol.ReplyInTransit;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.UpsertWorldReply;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The client side of subscriptions. A probe acts as the control plane. */
class SubscribersTest {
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
  @DisplayName("SA-18: an unchanged state is not repeated")
  void deliversOneState() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    subscriber.tell(state("a", "b"));
    subscriber.tell(state("a", "b"));
    subscriber.tell(new WorldEvent.Live(new WorldId("a")));

    assertThat(events).containsExactly(state("a", "b"), new WorldEvent.Live(new WorldId("a")));
    stream.tell(new EventStream.Close());
  }

  @Test
  @DisplayName("SA-18: if the first state is lost, the events begin with the next state")
  void beginsWithAState() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    subscriber.tell(new WorldEvent.Live(new WorldId("a")));
    subscriber.tell(state("a"));

    assertThat(events).containsExactly(state("a"));
    stream.tell(new EventStream.Close());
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
  @DisplayName("SA-18: a subscription waits as long as its first state is in transit")
  void waitsForAStateInTransit() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    for (int i = 0; i < 3; i++) {
      ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(20));
      subscriber.unsafeUpcast().tell(new ReplyInTransit());
    }
    subscriber.tell(state("a"));

    assertThat(events).containsExactly(state("a"));
    stream.tell(new EventStream.Close());
  }

  @Test
  @DisplayName("SA-18: a subscription ends with its subscriber")
  void unsubscribes() {
    ActorRef<EventStream.Command> stream = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    stream.tell(new EventStream.Close());

    system.expectMessage(new SystemMessage.Unsubscribe(subscriber));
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
  @DisplayName("SA-18: a creation renews its subscription while it waits")
  void renewsWhileAWorldIsCreated() {
    CompletableFuture<WorldSnapshot> live = new CompletableFuture<>();
    var creation =
        kit.spawn(
            new WorldCreator(new ControlPlaneClient(kit.system(), system.ref()))
                .creation(WorldSpec.named("slow"), live, taken -> {}));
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

  private static WorldEvent state(String... worlds) {
    return new WorldEvent.Current(
        new SystemSnapshot(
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
            1));
  }
}
