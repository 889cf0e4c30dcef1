package io.rankmesh;

import static io.rankmesh.Diary.START;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Diary.Command;
import io.rankmesh.Diary.Ignore;
import io.rankmesh.Diary.NestedQuery;
import io.rankmesh.Diary.Query;
import io.rankmesh.Diary.Write;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages to members that restart on request, on three hosts . */
class HeldMessagesTest {
  private static final String INIT = "init";
  private static final AtomicInteger WORLDS = new AtomicInteger();

  @AutoClose private static LocalMesh local;

  private final Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
  private final Queue<MemberFailure> failures = new ConcurrentLinkedQueue<>();
  private final Queue<Successor> successors = new ConcurrentLinkedQueue<>();
  private World world;
  private ActorMesh<Command> mesh;

  /** A successor that stays closed until the test completes its initialization. */
  private record Successor(ActorMesh<Command> handle, CompletableFuture<Done> initialized) {
    void open() {
      handle.cast(new Write(INIT));
      initialized.complete(Done.getInstance());
    }
  }

  @BeforeAll
  static void start() {
    String settings = Nodes.QUICK_RETRY;
    local =
        LocalMesh.start(
            3,
            ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultApplication()),
            Diary.TYPE);
    Waiting.until(
        "three hosts",
        () -> get(local.mesh().snapshot(SnapshotFilter.all())).idleHosts().size() == 3);
  }

  @AfterEach
  void stop() {
    world.stop().exceptionally(alreadyStopped -> null).join();
  }

  @Test
  @DisplayName("AM-50, AM-51: successors get their state, then each sender's casts once, in order")
  void movesLoseNothing() {
    spawn(spec());
    mesh.onReplaced(replaced -> mesh.at(replaced.rank()).cast(new Write(INIT)));

    assertNothingIsLost(
        () -> {
          for (int rank : new int[] {3, 3, 0, 3}) {
            get(world.at(rank).move());
          }
          get(world.at(1).restart());
        });
  }

  @Test
  @DisplayName("AM-50: a world that restarts all ranks on request loses no message")
  void jointRestartsLoseNothing() {
    spawn(spec().restartAll());
    mesh.onReplaced(replaced -> mesh.at(replaced.rank()).cast(new Write(INIT)));

    assertNothingIsLost(() -> get(world.at(1).restart()));
  }

  @Test
  @DisplayName("AM-50: every kind of message waits for the successor, and the others do not wait")
  void holdsEveryKindOfMessage() {
    spawnWithInitializer();
    Successor successor = restart(3);

    mesh.cast(new Write("cast"));
    mesh.scatter(rank -> new Write("scatter " + rank));
    var delivered = mesh.deliver(new Write("deliver"));
    var gathered = mesh.ask(String.class, to -> new Query("gather", to)).gather();
    var reduced = mesh.ask(String.class, to -> new Query("reduce", to)).reduce("", String::concat);
    var each =
        mesh.slice("host", 1).askEach(String.class, (i, to) -> new Query("each " + i, to)).gather();
    var flowed =
        Source.single("flow")
            .via(mesh.flow(1, String.class, Query::new))
            .runWith(Sink.head(), local.system());
    Waiting.until("rank 2", () -> diary(2).contains("flow"));
    assertThat(diary(3)).containsExactly(START, START);
    assertThat(delivered).isNotDone();
    successor.open();

    get(delivered);
    assertThat(get(gathered).valuesOrThrow().values()).containsExactly("0", "1", "2", "3");
    assertThat(get(reduced).valueOrThrow()).isEqualTo("0123");
    assertThat(get(each).valuesOrThrow().values()).containsExactly("2", "3");
    assertThat(get(flowed).values()).hasSize(4);
    assertThat(diary(3))
        .hasSize(10)
        .startsWith(START, START, INIT)
        .containsSubsequence("cast", "deliver", "gather", "reduce", "flow")
        .containsSubsequence("scatter 3", "each 1");
    assertThat(returned).isEmpty();
  }

  @Test
  @DisplayName("AM-50: a hold follows a member that moves again, and stops the timeout of an ask")
  void followsASecondMove() {
    spawnWithInitializer();
    restart(3);
    hold(3);
    var nested = mesh.ask(String.class, to -> new NestedQuery(new Query("nested", to))).gather();
    Duration timeout = Duration.ofMillis(50);
    var impatient =
        mesh.at(3).ask(String.class, to -> new Ignore("late", to)).within(timeout).one();
    get(
        mesh.at(0)
            .ask(String.class, to -> new Ignore("", to))
            .within(timeout.multipliedBy(2))
            .gather());

    get(world.at(3).move());
    Successor second = nextSuccessor();
    assertThat(impatient).isNotDone();
    second.open();

    assertThat(get(nested).valuesOrThrow().values()).containsExactly("0", "1", "2", "3");
    assertThatThrownBy(() -> get(impatient)).hasMessageContaining("did not reply");
    get(mesh.at(3).ask(String.class, to -> new Query("last", to)).one());
    assertThat(diary(3))
        .containsOnlyOnce("nested")
        .filteredOn(text -> !text.equals("nested"))
        .containsExactly(START, START, START, INIT, "held", "late", "last");
    assertThat(failures).isEmpty();
  }

  @Test
  @DisplayName("AM-50: an ask that the predecessor has begun but not answered fails")
  void failsAnAbandonedAsk() {
    spawn(spec());
    var ignored =
        mesh.at(3).ask(String.class, to -> new Ignore("ask", to)).within(Duration.ofHours(1)).one();
    Waiting.until("the request", () -> diary(3).contains("ask"));

    get(world.at(3).move());

    assertThatThrownBy(() -> get(ignored)).hasMessageContaining(world.id() + "[3]");
    get(mesh.at(3).deliver(new Write("next")));
    Waiting.untilAsserted(() -> assertThat(diary(3)).containsExactly(START, "ask", START, "next"));
  }

  @Test
  @DisplayName("AM-51: after a failed initialization, the messages reach the next successor")
  void survivesFailedInitializations() {
    spawnWithInitializer();
    Successor first = restart(3);
    var held = hold(3);

    first.initialized().completeExceptionally(new IllegalStateException("no state"));
    get(nextSuccessor().handle().ask(String.class, Diary.Throw::new).gather());
    nextSuccessor().open();

    get(held);
    Waiting.untilAsserted(
        () -> assertThat(diary(3)).containsExactly(START, START, START, START, INIT, "held"));
    assertThat(failures)
        .map(MemberFailure::cause)
        .satisfiesExactly(
            cause -> assertThat(cause).contains("its initialization has failed", "no state"),
            cause -> assertThat(cause).contains("told to"));
  }

  @Test
  @DisplayName("AM-52: a stop of the actor mesh returns what its owner and others hold")
  void aStopReturnsHeldMessages() {
    spawnWithInitializer();
    restart(3);
    var ofOwner = hold(3);
    var ofOther = remoteHandle().at(3).deliver(new Write("other"));
    var drained = Casts.get(local.system()).drain();
    get(mesh.status());
    assertThat(drained).isNotDone();

    get(mesh.stop());

    assertThatThrownBy(() -> get(ofOwner)).hasMessageContaining("does not exist");
    assertThatThrownBy(() -> get(ofOther)).hasMessageContaining("does not exist");
    get(drained);
    assertThat(returned).hasSize(2);
  }

  @Test
  @DisplayName("AM-52: the stop of a world returns held messages")
  void theStopOfAWorldReturnsHeldMessages() {
    spawnWithInitializer();
    restart(1);
    var ofStopped = hold(1);
    get(world.stop());

    assertThatThrownBy(() -> get(ofStopped)).hasMessageContaining(world.id() + "[1]");
    assertThat(returned).hasSize(1).allMatch(back -> back.reason().isCertain());
  }

  @Test
  @DisplayName("AM-50: a view from a time when a rank had no proc holds the messages to it")
  void holdsForARankWithoutAProc() {
    spawn(spec());
    WorldSnapshot all =
        get(local.mesh().snapshot(SnapshotFilter.world(world.id()))).worlds().get(0);
    WorldSnapshot incomplete =
        new WorldSnapshot(
            all.world(),
            all.shape(),
            all.status(),
            all.labels(),
            all.hosts(),
            all.procs().subList(0, 3),
            all.pending(),
            all.problems(),
            all.restartsLostRanks(),
            all.gracePeriod());
    WorldClient view = new WorldClient(world.client().controlPlaneClient(), incomplete);
    Group members = view.members("diary", Slice.all(all.shape()), Optional.empty()).get();
    Caster caster = Casts.get(local.system()).caster(returned::add);

    caster.cast(members, new Write("cast"));
    get(caster.deliverEach(members, rank -> new Write("scatter")).outcome());

    Waiting.untilAsserted(
        () -> assertThat(diary(3)).containsExactlyInAnyOrder(START, "cast", "scatter"));
  }

  /** Runs operations while the owner and a host of the world cast. */
  private void assertNothingIsLost(Runnable operations) {
    AtomicBoolean isOver = new AtomicBoolean();
    List<ActorMesh<Command>> senders = List.of(mesh, remoteHandle());
    List<CompletableFuture<List<String>>> sent = new ArrayList<>();
    for (ActorMesh<Command> sender : senders) {
      String prefix = sent.size() + ":";
      sent.add(
          CompletableFuture.supplyAsync(
              () -> send(sender, prefix, isOver), task -> new Thread(task).start()));
    }
    try {
      operations.run();
    } finally {
      isOver.set(true);
    }

    sent.forEach(Waiting::get);
    senders.forEach(sender -> get(sender.ask(String.class, to -> new Query("", to)).barrier()));
    assertThat(returned) // a successor may move again before its initialization arrives
        .allMatch(back -> back.message().equals(new Write(INIT)));
    assertThat(failures).isEmpty();
    for (int rank = 0; rank < 4; rank++) {
      List<String> diary = diary(rank);
      assertThat(diary).filteredOn(text -> text.startsWith("0:")).isEqualTo(get(sent.get(0)));
      assertThat(diary).filteredOn(text -> text.startsWith("1:")).isEqualTo(get(sent.get(1)));
      assertThat(IntStream.range(2, diary.size()).filter(i -> diary.get(i - 1).equals(START)))
          .allMatch(i -> List.of(INIT, START).contains(diary.get(i)));
    }
  }

  /** Sends bursts at the pace of rank 2, so that messages are in flight at any time. */
  private static List<String> send(ActorMesh<Command> to, String prefix, AtomicBoolean isOver) {
    List<String> sent = new ArrayList<>();
    while (!isOver.get()) {
      for (int i = 0; i < 5; i++) {
        sent.add(prefix + sent.size());
        to.cast(new Write(sent.get(sent.size() - 1)));
      }
      get(to.at(2).ask(String.class, replyTo -> new Query("", replyTo)).one());
    }
    return sent;
  }

  private static WorldSpec spec() {
    return WorldSpec.named("held" + WORLDS.incrementAndGet()).shape("host=2,slot=2").local();
  }

  private void spawn(WorldSpec spec) {
    world = get(local.mesh().createWorld(spec));
    mesh = get(world.spawn("diary", Diary.TYPE, new Diary.Params(), Ownership.restartOnFailure()));
    mesh.onReturned(returned::add);
    mesh.onFailure(failures::add);
  }

  private void spawnWithInitializer() {
    spawn(spec());
    mesh.onReplacedAsync(
        (replaced, handle) -> {
          Successor successor = new Successor(handle, new CompletableFuture<>());
          successors.add(successor);
          return successor.initialized();
        });
  }

  /** Returns a handle on a host of the world other than the owner's node. */
  private ActorMesh<Command> remoteHandle() {
    var last = Diary.node(world.id().proc(3));
    var node = last == local.system() ? Diary.node(world.id().proc(0)) : last;
    ActorMesh<Command> handle =
        get(Mesh.get(node).world(world.id())).actors("diary", Command.class);
    handle.onReturned(returned::add);
    return handle;
  }

  private Successor restart(int rank) {
    get(world.at(rank).restart());
    return nextSuccessor();
  }

  private Successor nextSuccessor() {
    Waiting.until("a successor", () -> !successors.isEmpty());
    return successors.remove();
  }

  /** Sends a message to an odd rank, and waits for its rejection, which its neighbour reveals. */
  private CompletableFuture<Done> hold(int rank) {
    CompletableFuture<Done> held = mesh.at(rank).deliver(new Write("held"));
    get(mesh.at(rank - 1).deliver(new Write("")));
    return held;
  }

  private List<String> diary(int rank) {
    return Diary.of(world.id().proc(rank));
  }
}
