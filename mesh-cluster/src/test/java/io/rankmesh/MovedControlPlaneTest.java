package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user's view of a control plane that moves to another node. */
@Tag("faults") // Waits for the renewal of a subscription.
class MovedControlPlaneTest {
  @TempDir private static Path stores;
  private static Nodes nodes;
  private static ActorSystem<Void> first;
  private static ActorSystem<Void> client;

  @BeforeAll
  static void start() {
    nodes = new Nodes();
    first = nodes.voter(stores);
    Nodes.join(
        first,
        nodes.voter(stores),
        nodes.voter(stores),
        nodes.host("hostmoved[0]"),
        nodes.host("hostother[0]"));
    client = nodes.client();
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @Test
  @DisplayName(
      "SA-19: after a takeover, calls get replies, and events and history continue without"
          + " duplicates or losses")
  void callsAndEventsContinueAfterATakeover() {
    Mesh mesh = Mesh.get(client);
    World world = get(mesh.createWorld(WorldSpec.named("moved").withShape("slot=2")));
    OwnedActorMesh<Echo.Command> echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    Queue<WorldEvent> events = new ConcurrentLinkedQueue<>();
    EventSubscription subscription = get(mesh.events(SnapshotFilter.all(), events::add));
    assertThat(next(events)).isInstanceOf(WorldEvent.Current.class);
    get(mesh.requestWorld(WorldSpec.named("earlier").withShape("slot=1")));
    get(mesh.stop(new WorldId("earlier")));
    FinishedWorld earlier = get(mesh.admin().finishedWorlds()).get(0);
    Waiting.until("its end", () -> next(events) instanceof WorldEvent.Stopped);

    CoordinatedShutdown.get(first).runAll(CoordinatedShutdown.clusterLeavingReason());
    var other = mesh.createWorld(WorldSpec.named("other").withShape("slot=2"));
    var snapshot = mesh.snapshot(SnapshotFilter.world(world.id()));
    get(first.getWhenTerminated());

    assertThat(get(other).procs()).hasSize(2);
    assertThat(get(snapshot).worlds()).hasSize(1);
    assertThat(get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather()).failures()).isEmpty();
    // A world that begins and ends between two renewals would have no events.
    Waiting.until("the other world", () -> events.contains(new WorldEvent.Live(get(other).id())));
    get(mesh.admin().finishedWorlds()); // answered once the recorder has subscribed again
    assertThat(get(mesh.stop(world.id(), new WorldId("other"))).worlds()).hasSize(2);
    List<String> told = new ArrayList<>();
    while (told.stream().filter(one -> one.startsWith("Stopped")).count() < 2) {
      WorldEvent event = next(events);
      String whose = event instanceof WorldEvent.Change change ? change.world().name() : "";
      told.add(event.getClass().getSimpleName() + " " + whose);
    }
    assertThat(told)
        .containsExactlyInAnyOrder(
            "Created other",
            "ProcJoined other",
            "ProcJoined other",
            "Live other",
            "Stopped other",
            "Stopped moved");
    assertThat(get(mesh.admin().finishedWorlds()))
        .hasSize(3)
        .last()
        .extracting(FinishedWorld::id)
        .isEqualTo(earlier.id());
    assertThat(subscription.whenTerminated().toCompletableFuture()).isNotDone();
    assertThat(echo.whenFailed().toCompletableFuture()).isNotDone();
  }

  private static WorldEvent next(Queue<WorldEvent> events) {
    return Waiting.present("event", () -> Optional.ofNullable(events.poll()));
  }
}
