package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Mesh;
import io.rankmesh.Reply;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Services on the nodes of a test mesh. The test's own node is no host, and only gets handles. */
@MeshTest(hosts = 2, settings = "mesh.link.advanced.queue = 5000")
class ServiceTest {
  private static final Duration BRIEFLY = Duration.ofMillis(1);

  /** The texts that each rank has handled, in all its starts. */
  private final Map<Integer, List<String>> handled = new ConcurrentHashMap<>();

  sealed interface Command extends MeshSerializable {}

  record Note(String text) implements Command {}

  record Save(String text, ActorRef<String> replyTo) implements Command {}

  record Where(ActorRef<String> replyTo) implements Command {}

  record Crash(ActorRef<String> replyTo) implements Command {}

  private Behavior<Command> member(SpawnContext spawn, String version) {
    List<String> notes =
        handled.computeIfAbsent(
            spawn.rank(), rank -> Collections.synchronizedList(new ArrayList<>()));
    return Behaviors.receiveMessage(message -> {
      if (message instanceof Where where) {
        where.replyTo().tell(version);
        return Behaviors.same();
      } else if (message instanceof Save save) {
        notes.add(save.text());
        save.replyTo().tell(save.text());
        return Behaviors.same();
      } else if (message instanceof Note note) {
        notes.add(note.text());
        return note.text().equals("stop") ? Behaviors.stopped() : Behaviors.same();
      }
      throw new IllegalStateException("out of order");
    });
  }

  private ActorMesh<Command> declare(ActorSystem<?> node, String name, String version) {
    return Mesh.get(node).service(name, "part=2", Command.class, spawn -> member(spawn, version));
  }

  private ActorMesh<Command> declareEverywhere(TestMesh mesh, String name) {
    mesh.nodes().forEach(node -> declare(node, name, "1"));
    return declare(mesh.system(), name, "none");
  }

  private static List<String> versions(ActorMesh<Command> service) {
    return get(service.ask(String.class, Where::new).gather()).valuesOrThrow().values();
  }

  private static FailureCause failureOf(Ask<String> ask) {
    return ((Reply.Failure<String>) get(ask.gather()).replies().get(0)).cause();
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  @Test
  @DisplayName(
      "AM-8: messages wait for the first host, within a limit, and an expired ask is not sent")
  void messagesWaitForAHost(TestMesh mesh) {
    ActorMesh<Command> service = declare(mesh.system(), "late", "none");
    assertThat(
            failureOf(
                service.at(1).ask(String.class, to -> new Note("expired")).withTimeout(BRIEFLY)))
        .isInstanceOf(MemberUnavailable.class);
    var ofEach = service.at(1).askEach(String.class, (rank, to) -> new Where(to)).one();
    List<Undeliverable> returned = new CopyOnWriteArrayList<>();
    ActorMesh<Command> first = service.at(0).withReturnHandler(returned::add);
    numbers(5001).forEach(text -> first.cast(new Note(text)));

    mesh.nodes().forEach(node -> declare(node, "late", "1"));

    assertThat(get(ofEach)).isEqualTo("1");
    assertThat(handled.get(1)).isEmpty();
    Waiting.until(
        "all notes", () -> numbers(5000).equals(List.copyOf(handled.getOrDefault(0, List.of()))));
    assertThat(returned)
        .map(Undeliverable::cause)
        .singleElement()
        .isInstanceOf(FailureCause.Overflow.class);
  }

  @Test
  void aMemberThatFailsOrStopsIsRestarted(TestMesh mesh) {
    ActorMesh<Command> first = declareEverywhere(mesh, "sturdy").at(0);

    assertThat(failureOf(first.ask(String.class, Crash::new))).asString().contains("out of order");
    get(first.deliver(new Note("stop")));
    get(first.deliver(new Note("again")));

    assertThat(versions(first)).containsExactly("1");
    assertThat(handled.get(0)).containsExactly("stop", "again");
    Waiting.untilAsserted(() -> {
      WorldSnapshot world =
          get(mesh.mesh().snapshot(SnapshotFilter.world(new WorldId("sturdy")))).worlds().get(0);
      assertThat(world.procs().get(0).failedActors()).hasSize(1);
      assertThat(world.status()).isEqualTo(new WorldStatus.Live());
    });
  }

  @Test
  void aMemberThatCannotStartAffectsOnlyItsOwnRequestsAndNamesTheCause(TestMesh mesh) {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    for (ActorSystem<?> node : mesh.nodes()) {
      Mesh.get(node)
          .service(
              "broken",
              "part=2",
              Command.class,
              spawn -> {
                if (spawn.rank() == 0 && isBroken.get()) {
                  throw new IllegalStateException("no database");
                }
                return member(spawn, "1");
              });
    }
    ActorMesh<Command> service = declare(mesh.system(), "broken", "none");
    Ask<String> first = service.at(0).ask(String.class, Where::new);
    CompletableFuture<String> patient = first.one();

    assertThat(versions(service.at(1))).containsExactly("1");
    Waiting.untilAsserted(
        () -> assertThat(failureOf(first.withTimeout(BRIEFLY))).asString().contains("no database"));
    isBroken.set(false);

    assertThat(get(patient)).isEqualTo("1");
  }

  @Test
  void anotherShapeIsRefusedAndDisturbsNothing(TestMesh mesh) {
    mesh.nodes().forEach(node -> declare(node, "shaped", "1"));
    ActorMesh<Command> service = declare(mesh.nodes().get(0), "shaped", "ignored");
    assertThat(versions(service)).containsExactly("1", "1");

    ActorMesh<Command> other =
        mesh.mesh().service("shaped", "part=3", Command.class, spawn -> member(spawn, "2"));

    assertThat(failureOf(other.ask(String.class, Crash::new)))
        .asString()
        .contains("part=3", "part=2");
    assertThatThrownBy(() -> declare(mesh.system(), "shaped", "2")).hasMessageContaining("part=3");

    assertThat(versions(service)).containsExactly("1", "1");
  }

  @Test
  void theHandleOutlastsEveryWorldOfItsName(TestMesh mesh) {
    World squatter = mesh.world(WorldSpec.named("reborn").withShape("part=2"));
    ActorMesh<Command> service = declareEverywhere(mesh, "reborn");
    Ask<String> where = service.ask(String.class, Where::new);
    assertThat(failureOf(where)).asString().contains("not a service");

    get(squatter.stop());
    Waiting.until("the service", () -> get(where.gather()).failures().isEmpty());
    get(mesh.mesh().stop(squatter.id()));

    assertThat(versions(service)).containsExactly("1", "1");
  }

  @Test
  void aStreamFeedsTheMembersByKeyWhileTheyRestart(TestMesh mesh) {
    ActorMesh<Command> service = declareEverywhere(mesh, "keyed");
    versions(service);
    World world = get(mesh.mesh().world(new WorldId("keyed")));
    List<String> keys = numbers(12_000);

    var fed =
        Source.from(keys)
            .via(
                service.flow(
                    500, key -> service.forKey(key).ask(String.class, to -> new Save(key, to))))
            .map(replies -> replies.get(0))
            .runWith(Sink.seq(), mesh.system());
    get(world.restart());

    assertThat(get(fed)).isEqualTo(keys);
    assertThat(handled)
        .isEqualTo(keys.stream().collect(Collectors.groupingBy(service.shape()::rankOfKey)));
  }

  @Test
  void aKeyedStreamFailsIfAnElementIsNotAnswered(TestMesh mesh) {
    ActorMesh<Command> service = declareEverywhere(mesh, "failing");

    var fed =
        Source.single("a")
            .via(service.flow(1, key -> service.forKey(key).ask(String.class, Crash::new)))
            .run(mesh.system());

    assertThatThrownBy(() -> get(fed)).hasMessageContaining("out of order");
  }

  @Test
  void badMessagesFromAnotherNodeCostNoGoodOne(TestMesh mesh) {
    ActorMesh<Command> first = declareEverywhere(mesh, "flooded").at(0);

    for (String text : numbers(300)) {
      first.cast(new Crash(mesh.system().ignoreRef()));
      first.cast(new Note(text));
    }

    versions(first);
    assertThat(handled.get(0)).isEqualTo(numbers(300));
  }

  /** An actor type that reports the text of its stop message. */
  static final ActorType<Command, Where> BUFFERING =
      ActorType.of(
              "buffering",
              Command.class,
              Where.class,
              (spawn, report) ->
                  Behaviors.<Command>receiveMessage(stop -> {
                    report.replyTo().tell(((Note) stop).text());
                    return Behaviors.stopped();
                  }))
          .withStopMessage(new Note("flushed"));

  @Test
  void anOwnedMemberGetsItsStopMessageToo(TestMesh mesh) {
    TestProbe<String> reports = TestProbe.create(mesh.system());
    var owned = get(mesh.world("slot=1").spawn("buffer", BUFFERING, new Where(reports.ref())));

    get(owned.stop());

    reports.expectMessage(Waiting.LIMIT, "flushed");
  }

  @Test
  void aMemberWritesItsLastBatchBeforeARestart(TestMesh mesh) {
    List<String> database = new CopyOnWriteArrayList<>();
    mesh.nodes().forEach(node -> Batcher.init(node, database));
    get(Batcher.init(mesh.system(), database).deliver(new Batcher.Add("a")));

    get(get(mesh.mesh().world(new WorldId("batcher"))).restart());

    assertThat(database).containsExactly("a", "a");
  }

  @Test
  void aRollingUpdateBringsInTheNewCode(TestMesh mesh) {
    mesh.nodes().forEach(node -> declare(node, "index", "1"));
    ActorMesh<Command> index = declare(mesh.system(), "index", "none"); // only a handle
    assertThat(versions(index)).containsExactly("1", "1");

    Config next = ConfigFactory.parseString("akka.cluster.app-version = 2.0.0");
    for (ActorSystem<?> old : mesh.nodes()) {
      declare(mesh.join(next), "index", "2");
      mesh.leave(old);
    }

    assertThat(versions(index)).containsExactly("2", "2");
  }
}
