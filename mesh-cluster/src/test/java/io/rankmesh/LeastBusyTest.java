package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.testing.Waiting;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeastBusyTest {
  @AutoClose private static LocalMesh local;

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
  }

  @Test
  @DisplayName("AM-12: a task farm loses at most the asks that are in flight when a proc is lost")
  void aFarmLosesOnlyTheAsksInFlight() {
    World world = get(local.mesh().createWorld(WorldSpec.named("farm").shape("slot=4")));
    ActorMesh<Command> mesh = spawn(world, Ownership.continueOnFailure());
    int window = 8;
    Queue<CompletableFuture<Integer>> inFlight = new ArrayDeque<>();
    int lost = 0;

    for (int task = 0; task < 2000; task++) {
      if (task == 400) {
        LostProcs.end(local.system(), world.procs().get(1));
      }
      inFlight.add(ask(mesh).handle((rank, failure) -> failure == null ? 0 : 1));
      lost += inFlight.size() == window ? get(inFlight.remove()) : 0;
    }

    assertThat(lost + inFlight.stream().mapToInt(Waiting::get).sum()).isLessThanOrEqualTo(window);
    get(world.stop());
  }

  @Test
  @Tag("faults")
  @DisplayName("AM-12: an unused name is forgotten, unless it has a handler or is load-balanced")
  void forgetsUnusedNames() {
    World world = get(local.mesh().createWorld(WorldSpec.named("names").shape("slot=2")));
    get(spawn(world, Ownership.continueOnFailure()).at(0).stop());
    assertThat(chosen(world.actors("echo", Command.class))).containsOnly(1);
    CompletableFuture<Undeliverable> returned = new CompletableFuture<>();
    world.actors("absent", Command.class).onReturned(returned::complete);
    WeakReference<String> unused =
        new WeakReference<>(world.actors("job-" + UUID.randomUUID(), Command.class).name());

    Waiting.until(
        "the name to be collected",
        () -> {
          System.gc();
          world.actors("next", Command.class);
          return unused.get() == null;
        });

    world.actors("absent", Command.class).at(0).cast(new Echo.Speak());
    get(returned);
    assertThat(chosen(world.actors("echo", Command.class))).containsOnly(1);
    get(world.stop());
  }

  @Test
  @DisplayName("AM-12: busy, failed and stopped members are skipped, until none is left")
  void skipsMembersUntilNoneIsLeft() {
    World world = get(local.mesh().createWorld(WorldSpec.named("few").shape("slot=4")));
    ActorMesh<Command> mesh = spawn(world, Ownership.continueOnFailure());
    AtomicInteger failures = new AtomicInteger();
    mesh.onFailure(failure -> failures.incrementAndGet());
    assertThat(chosen(mesh)).containsOnly(0, 1, 2, 3);

    mesh.at(0).cast(new Echo.Throw());
    get(mesh.at(1).stop());
    mesh.at(2).ask(Heard.class, Echo.StaySilent::new).gather();
    Waiting.until("the failure", () -> failures.get() == 1);
    assertThat(chosen(mesh)).containsOnly(3);

    ActorMesh<Command> other = get(local.mesh().world(world.id())).actors("echo", Command.class);
    assertThat(get(other.ask(Heard.class, Echo.Recall::new).gather()).failures()).hasSize(2);
    assertThat(chosen(other)).containsOnly(2, 3);

    assertThatThrownBy(() -> get(ask(mesh.at(0))))
        .hasMessageStartingWith("few[0].echo[0]: failed: java.lang.IllegalStateException: told to");
    get(world.stop());
  }

  @Test
  @DisplayName("AM-12: the owner and other applications use a restarted member again")
  void usesARestartedMemberAgain() {
    WorldSpec spec = WorldSpec.named("again").shape("slot=2").local().respawn();
    World world = get(local.mesh().createWorld(spec));
    ActorMesh<Command> mesh = spawn(world, Ownership.restartOnFailure());
    ActorMesh<Command> other = get(local.mesh().world(world.id())).actors("echo", Command.class);
    CompletableFuture<?> open = other.at(1).ask(Heard.class, Echo.StaySilent::new).gather();
    CompletableFuture<MemberReplacement> restarted = new CompletableFuture<>();
    mesh.onReplaced(restarted::complete);
    assertThat(chosen(other.at(1))).containsOnly(1); // so the open ask has arrived

    LostProcs.end(local.system(), world.procs().get(1));
    get(open);
    get(restarted);

    assertThat(chosen(mesh)).containsOnly(0, 1);
    Waiting.until("the use of rank 1", () -> chosen(other).contains(1));
    get(world.stop());
  }

  private static ActorMesh<Command> spawn(World world, Ownership ownership) {
    return get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1), ownership));
  }

  private static CompletableFuture<Integer> ask(ActorMesh<Command> mesh) {
    return mesh.leastBusy().ask(Heard.class, Echo.Recall::new).one().thenApply(Heard::rank);
  }

  /** Returns the ranks that answer a series of asks, none of which may fail. */
  private static Set<Integer> chosen(ActorMesh<Command> mesh) {
    return IntStream.range(0, 8).mapToObj(i -> get(ask(mesh))).collect(Collectors.toSet());
  }
}
