package io.rankmesh.internal.client;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.protocol.Notification.ReplyInTransit;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.WorldUpdate.Version;
import io.rankmesh.protocol.system.SystemMessage;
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
  private static final Version FIRST = new Version(1, 0);
  private static final WorldEvent.Change WARNING =
      new WorldEvent.ProcWarning(new WorldId("a").proc(0), "is slow");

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
    Runnable close = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    subscriber.tell(listed("a", "b"));
    subscriber.tell(listed("a", "b"));
    subscriber.tell(
        new WorldUpdate.Next(FIRST, new Version(1, 1), new WorldUpdate.Notice(WARNING)));

    assertThat(events).containsExactly(state("a", "b"), WARNING);
    close.run();
  }

  @Test
  @DisplayName("SA-18: if the first state is lost, the events begin with the next state")
  void beginsWithAState() {
    Runnable close = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    subscriber.tell(
        new WorldUpdate.Next(FIRST, new Version(1, 1), new WorldUpdate.Notice(WARNING)));
    subscriber.tell(listed("a"));

    assertThat(events).containsExactly(state("a"));
    close.run();
  }

  @Test
  @DisplayName("SA-18: a subscription fails if the first state does not arrive in time")
  void failsWhenTheFirstStateIsOverdue() {
    subscribe();

    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(95));

    assertThatThrownBy(() -> get(ended))
        .hasMessageStartingWith("system: the control plane did not reply to a subscription");
  }

  @Test
  @DisplayName("SA-18: a subscription waits as long as its first state is in transit")
  void waitsForAStateInTransit() {
    Runnable close = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    for (int i = 0; i < 3; i++) {
      ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(20));
      subscriber.unsafeUpcast().tell(new ReplyInTransit());
    }
    subscriber.tell(listed("a"));

    assertThat(events).containsExactly(state("a"));
    close.run();
  }

  @Test
  @DisplayName("SA-18: a subscription ends with its subscriber")
  void unsubscribes() {
    Runnable close = subscribe();
    var subscriber = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();

    close.run();

    system.expectMessage(new SystemMessage.Unsubscribe(subscriber));
  }

  @Test
  @DisplayName("SA-18: a subscription is renewed unchanged until it is closed")
  void renewsASubscription() {
    Runnable close = subscribe();
    var first = system.expectMessageClass(SystemMessage.Subscribe.class);

    passRetryInterval();
    assertThat(system.expectMessageClass(SystemMessage.Subscribe.class)).isEqualTo(first);
    passRetryInterval();
    assertThat(system.expectMessageClass(SystemMessage.Subscribe.class)).isEqualTo(first);

    close.run();
    get(ended);
  }

  private Runnable subscribe() {
    return new EventStream(SnapshotFilter.all(), events::add, ended)
        .start(new ControlPlaneClient(kit.system(), system.ref()));
  }

  private static WorldUpdate listed(String... worlds) {
    return new WorldUpdate.State(FIRST, state(worlds).snapshot(), false);
  }

  private static void passRetryInterval() {
    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(2));
  }

  private static WorldEvent.Current state(String... worlds) {
    return new WorldEvent.Current(
        new SystemSnapshot(
            Arrays.stream(worlds)
                .map(world ->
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
