package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** World events received by an application outside the cluster. */
class AttachedEventsTest {
  @AutoClose private static LocalMesh local;

  @AutoClose private final Outside outside = new Outside();

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
  }

  @Test
  @DisplayName("SA-18: a subscriber receives the current state first, then the events in order")
  void receivesEventsInOrder() {
    Mesh mesh = attach(outside.client("remote"));
    ConcurrentLinkedQueue<WorldEvent> events = new ConcurrentLinkedQueue<>();
    WorldId seen = new WorldId("seen");

    EventSubscription subscription = get(mesh.events(SnapshotFilter.world(seen), events::add));
    assertThat(events.poll())
        .isInstanceOfSatisfying(
            WorldEvent.Current.class, now -> assertThat(now.snapshot().worlds()).isEmpty());
    get(local.mesh().createWorld(WorldSpec.named("seen").withShape("slot=2")));
    get(local.mesh().createWorld(WorldSpec.named("unseen")));
    get(local.mesh().stop(List.of(seen), Duration.ofMinutes(1)));

    assertThat(changesUntilStopped(events))
        .extracting(event -> event.getClass().getSimpleName())
        .containsExactly("Created", "ProcJoined", "ProcJoined", "Live", "Stopped");

    subscription.close();
    get(subscription.whenTerminated());
    get(local.mesh().stop(new WorldId("unseen")));
  }

  @Test
  @DisplayName("SA-18: an action right after subscribing is an event, even if the client is slow")
  void anActionAfterSubscribingIsAnEvent() {
    ActorSystem<Void> client =
        outside.client(
            "remote",
            "mesh.default-dispatcher.executor = thread-pool-executor",
            "mesh.default-dispatcher.thread-pool-executor.fixed-pool-size = 1");
    Mesh mesh = attach(client);
    World world = get(local.mesh().createWorld(WorldSpec.named("brief")));
    ConcurrentLinkedQueue<WorldEvent> events = new ConcurrentLinkedQueue<>();
    CountDownLatch resume = new CountDownLatch(1);
    MeshProps.executor(client).execute(() -> Waiting.await(resume));

    var subscription = mesh.events(SnapshotFilter.world(world.id()), events::add);
    boolean isEarly = subscription.isDone();
    resume.countDown();
    get(subscription.thenCompose(established -> world.stop()));

    assertThat(isEarly).as("established while the client was paused").isFalse();
    assertThat(changesUntilStopped(events)).containsExactly(new WorldEvent.Stopped(world.id()));
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  @DisplayName(
      "an exception thrown by the consumer terminates the subscription with that exception")
  void endsWithTheExceptionOfTheConsumer(Defect defect) {
    CompletableFuture<EventSubscription> subscription =
        attach(outside.client("remote")).events(SnapshotFilter.all(), event -> defect.raise());

    assertThatThrownBy(() -> get(subscription)).hasStackTraceContaining(defect.text());
  }

  @Test
  @DisplayName("SA-17: a subscription completes when the mesh is shut down")
  void completesWhenTheMeshIsShutDown() {
    LocalMesh shortLived = LocalMesh.start();
    ActorSystem<Void> client = outside.client("remote");
    Mesh mesh = get(Mesh.attach(client, List.of(shortLived.mesh().address())));
    var subscription = mesh.events(SnapshotFilter.all(), event -> {});
    Waiting.until("the subscription", subscription::isDone);

    assertThat(get(mesh.admin().shutdown()).unresponsive()).isEmpty();
    shortLived.close();

    get(subscription.thenCompose(EventSubscription::whenTerminated));
  }

  private static List<WorldEvent> changesUntilStopped(ConcurrentLinkedQueue<WorldEvent> events) {
    List<WorldEvent> changes = new ArrayList<>();
    boolean stopped = false;
    while (!stopped) {
      WorldEvent event = next(events);
      if (event instanceof WorldEvent.Change) {
        changes.add(event);
      }
      stopped = event instanceof WorldEvent.Stopped;
    }
    return changes;
  }

  private static WorldEvent next(ConcurrentLinkedQueue<WorldEvent> events) {
    return Waiting.present("event", () -> Optional.ofNullable(events.poll()));
  }

  private static Mesh attach(ActorSystem<Void> client) {
    return get(Mesh.attach(client, List.of(local.mesh().address())));
  }
}
