package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorRef;
import akka.actor.PoisonPill;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Worlds that change their size, and the meshes of actors that follow them, on four hosts. */
class ResizedWorldsTest {
  @AutoClose private static LocalMesh local;

  @BeforeAll
  static void start() {
    local = LocalMesh.start(4, ConfigFactory.defaultApplication());
    Waiting.until(
        "four hosts",
        () -> get(local.mesh().snapshot(SnapshotFilter.all())).idleHosts().size() == 4);
  }

  private static World create(String name, int hosts) {
    return get(local.mesh().createWorld(WorldSpec.named(name).shape("host=" + hosts + ",slot=2")));
  }

  private static ActorMesh<Command> spawn(World world) {
    return get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
  }

  private static WorldSnapshot snapshot(World world) {
    return get(local.mesh().snapshot(SnapshotFilter.world(world.id()))).worlds().get(0);
  }

  private static List<Integer> ranks(ActorMesh<Command> mesh) {
    return get(mesh.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values().stream()
        .map(Heard::rank)
        .toList();
  }

  /** Casts and questions that go on while the world changes. */
  private static final class Traffic {
    private final List<String> casts = new ArrayList<>();
    private final List<Question> questions = new ArrayList<>();

    private record Question(int size, CompletableFuture<Gathered<Heard>> answers) {}

    /** Casts and asks until the change is complete. */
    <T> T during(CompletableFuture<T> change, ActorMesh<Command> mesh) {
      Waiting.until(
          "change",
          () -> {
            String text = "" + casts.size();
            mesh.cast(new Echo.Remember(text));
            casts.add(text);
            questions.add(
                new Question(mesh.size(), mesh.ask(Heard.class, Echo.Recall::new).gather()));
            return change.isDone();
          });
      return get(change);
    }
  }

  @Test
  @DisplayName(
      "SA-28, AM-9: under steady traffic, a world grows from 2 to 4 hosts and shrinks to 1;"
          + " nothing is lost, and no failure is reported")
  void resizesUnderTraffic() {
    World two = create("elastic", 2);
    ActorMesh<Command> onTwo = spawn(two);
    Queue<MemberFailure> failures = new ConcurrentLinkedQueue<>();
    onTwo.onFailure(failures::add);
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
    Traffic traffic = new Traffic();

    World four = traffic.during(two.resize("host", 4), onTwo);
    ActorMesh<Command> onFour = traffic.during(onTwo.resize(four), onTwo);
    onFour.onReturned(returned::add);
    int early = traffic.casts.size();
    assertThat(ranks(onFour)).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
    World one = traffic.during(four.resize("host", 1), onFour);
    ActorMesh<Command> onOne = traffic.during(onFour.resize(one), onFour);

    assertThat(List.of(two.shape(), four.shape(), one.shape()))
        .extracting(Shape::size)
        .containsExactly(4, 8, 2);
    assertThat(onOne.size()).isEqualTo(2);
    for (Traffic.Question question : traffic.questions) {
      List<Reply<Heard>> answers = get(question.answers()).replies().values();
      assertThat(answers).hasSize(question.size());
      assertThat(answers.subList(0, 2)).allMatch(Reply.Value.class::isInstance);
    }
    assertThat(get(onOne.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values())
        .allSatisfy(
            heard -> assertThat(heard.texts()).containsExactlyInAnyOrderElementsOf(traffic.casts));
    assertThat(returned).allMatch(back -> back.destination().owner().owner().rank().value() >= 2);
    assertThat(early).isPositive();
    assertThat(failures).isEmpty();
    assertThat(onOne.whenFailed()).isNotDone();
    assertThat(snapshot(one).status()).isInstanceOf(WorldStatus.Live.class);
    assertThat(snapshot(one).problems().isEmpty()).isTrue();
    get(one.stop());
  }

  @Test
  @DisplayName("SA-28: casts and asks to removed ranks are returned with the reason")
  void removedRanksAreExplained() {
    World two = create("smaller", 2);
    ActorMesh<Command> mesh = spawn(two);
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
    mesh.onReturned(returned::add);

    get(two.resize("host", 1));
    mesh.cast(new Echo.Remember("late"));
    Gathered<Heard> answers = get(mesh.ask(Heard.class, Echo.Recall::new).gather());

    assertThat(answers.replies().size()).isEqualTo(4);
    assertThat(answers.failures())
        .hasSize(2)
        .allMatch(why -> why.contains("was removed: its world was scaled down"));
    Waiting.until("returned casts", () -> returned.size() == 2);
    assertThat(returned)
        .extracting(back -> back.destination().owner().owner().toString())
        .containsExactlyInAnyOrder("smaller[2]", "smaller[3]");
    get(two.stop());
  }

  @Test
  @DisplayName("AM-9: a mesh that follows its world keeps its failure policy and listeners")
  void aMeshKeepsItsOwnership() {
    World one = create("followed", 1);
    Ownership restart = Ownership.restartOnFailure();
    ActorMesh<Command> before = get(one.spawn("echo", Echo.TYPE, new Echo.Params(-1), restart));
    Queue<Integer> failed = new ConcurrentLinkedQueue<>();
    Queue<Integer> replaced = new ConcurrentLinkedQueue<>();
    before.onFailure(failure -> failed.add(failure.rank()));
    before.onReplaced(again -> replaced.add(again.rank()));

    ActorMesh<Command> mesh = get(before.resize(get(one.resize("host", 2))));
    mesh.at(3).cast(new Echo.Throw());

    Waiting.until("replacement", () -> !replaced.isEmpty());
    assertThat(failed).containsExactly(3);
    assertThat(replaced).containsExactly(3);
    assertThat(ranks(mesh)).containsExactly(0, 1, 2, 3);
    get(one.stop());
  }

  @Test
  @DisplayName("AM-9: the restarts of a resized mesh do not depend on the watch of the new view")
  void restartsUseTheWatchOfTheSupervisor() {
    World one = create("lagging", 1);
    ActorMesh<Command> before =
        get(one.spawn("echo", Echo.TYPE, new Echo.Params(-1), Ownership.restartOnFailure()));
    CompletableFuture<Object> first = new CompletableFuture<>();
    before.onFailure(first::complete);
    before.onReplaced(first::complete);
    World two = get(one.resize("host", 2));
    get(before.resize(two));
    Adapter.toClassic(two.client().watch().watch())
        .tell(PoisonPill.getInstance(), ActorRef.noSender());

    get(two.at(3).restart());

    assertThat(get(first)).hasToString("lagging[3].echo[0] was restarted on request");
    get(one.stop());
  }

  @Test
  @DisplayName("AM-9: ranks that were removed and added again get their actors again")
  void removedAndAddedAgain() {
    World two = create("again", 2);
    ActorMesh<Command> mesh = spawn(two);

    get(two.resize("host", 1));
    World again = get(two.resize("host", 2));
    ActorMesh<Command> whole = get(mesh.resize(again));

    assertThat(ranks(whole)).containsExactly(0, 1, 2, 3);
    get(whole.stop());
    assertThatThrownBy(() -> get(mesh.resize(again)))
        .hasMessageContaining("again.echo: the actor mesh has terminated; spawn it again");
    get(two.stop());
  }

  @Test
  @DisplayName("SA-28: a size that is impossible is refused with the reason")
  void impossibleSizes() {
    World world = create("fixed", 1);

    assertThatThrownBy(() -> get(world.resize("slot", 4)))
        .hasMessageContaining(
            "world fixed: resizing slot would renumber its ranks; only the"
                + " outermost dimension of host=1,slot=2 can be resized, which is host");
    assertThatThrownBy(() -> get(world.resize("gpu", 4)))
        .hasMessageContaining("world fixed: it has no dimension gpu; only");
    assertThatThrownBy(() -> get(world.resize("host", 0)))
        .hasMessageContaining("must be >= 1, was 0; stop the world to remove all its ranks");
    assertThatThrownBy(() -> get(world.resize("host", 1)))
        .hasMessageContaining(
            "world fixed: it already has the shape host=1,slot=2; choose a different size");
    assertThat(snapshot(world).shape()).isEqualTo(world.shape());
    get(world.stop());
  }

  @Test
  @DisplayName("SA-28: while a world grows, another size supersedes the older request")
  void twoResizesAtOnce() {
    World one = create("contested", 1);

    CompletableFuture<World> six = one.resize("host", 6); // there are only four hosts
    Waiting.until("new shape", () -> snapshot(one).shape().size() == 12);
    CompletableFuture<World> seven = one.resize("host", 7);
    assertThatThrownBy(() -> get(six))
        .hasMessageContaining(
            "world contested: its shape is now host=7,slot=2, not host=6,slot=2, because of another request");
    World two = get(one.resize("host", 2));

    assertThatThrownBy(() -> get(seven)).hasMessageContaining("its shape is now host=2,slot=2");
    assertThat(snapshot(two).shape()).isEqualTo(two.shape());
    get(two.stop());
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-28: without hosts for the new ranks, a world keeps its size")
  void notEnoughHosts() {
    try (LocalMesh small = impatientWithOneHost()) {
      WorldSpec spec = WorldSpec.named("alone").shape("host=1,slot=2").within(Waiting.LIMIT);
      World world = get(small.mesh().createWorld(spec));
      ActorMesh<Command> mesh = spawn(world);

      assertThatThrownBy(() -> get(world.resize("host", 2)))
          .hasMessageContaining(
              "world alone: the new ranks did not start, and it keeps the shape host=1,slot=2;")
          .hasMessageContaining("1 more host is needed")
          .hasMessageContaining("alone[2] to alone[3]: waiting for a host");

      assertThat(ranks(mesh)).containsExactly(0, 1);
      assertThat(get(small.mesh().world(world.id())).shape()).isEqualTo(world.shape());
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-28, SA-30: a resize is rolled back although its client is gone")
  void rollsBackWithoutAClient() {
    try (LocalMesh small = impatientWithOneHost()) {
      WorldSpec spec = WorldSpec.named("orphan").shape("host=1,slot=2").within(Waiting.LIMIT);
      World world = get(small.mesh().createWorld(spec));
      Queue<WorldEvent> events = new ConcurrentLinkedQueue<>();
      get(small.mesh().events(SnapshotFilter.world(world.id()), events::add));

      // All that remains of a client that is killed right after its request.
      Change grow = new Change.Resize(world.id(), "host", 2);
      NodeActors.receptionist(small.system(), small.mesh().address())
          .tell(new SystemMessage.ApplyChange("once", grow, small.system().ignoreRef()));

      Waiting.until("LIVE", () -> events.contains(new WorldEvent.Live(world.id())));
      assertThat(events)
          .containsSubsequence(
              new WorldEvent.Resized(world.id(), Shape.parse("host=2,slot=2")),
              new WorldEvent.Resized(world.id(), world.shape()))
          .noneMatch(WorldEvent.Unhealthy.class::isInstance);
      assertThat(get(small.mesh().world(world.id())).procs()).isEqualTo(world.procs());
    }
  }

  private static LocalMesh impatientWithOneHost() {
    return LocalMesh.start(
        1,
        ConfigFactory.parseString("mesh.system.change-timeout = 2s")
            .withFallback(ConfigFactory.defaultApplication()),
        Echo.TYPE);
  }
}
