package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.RankLocations;
import io.rankmesh.internal.client.WorldScript;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Restarts, moves and drains that a user requests, on three hosts. The last test ends a host. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RequestedRestartsTest {
  @AutoClose private static LocalMesh local;

  @BeforeAll
  static void start() {
    local =
        LocalMesh.start(
            3,
            ConfigFactory.parseString(Nodes.QUICK_RETRY)
                .withFallback(ConfigFactory.defaultApplication()));
    Waiting.until(
        "three hosts",
        () -> get(local.mesh().snapshot(SnapshotFilter.all())).idleHosts().size() == 3);
  }

  private static List<String> nodes(World world) {
    WorldId id = world.id();
    return get(local.mesh().snapshot(SnapshotFilter.world(id))).worlds().get(0).procs().stream()
        .map(ProcInfo::node)
        .toList();
  }

  @Test
  @DisplayName("SA-26: a restart completes when the rank is running again, even without recovery")
  void restartsARank() {
    World world = get(local.mesh().createWorld(WorldSpec.named("again").withShape("slot=3")));
    ProcInfo before = world.procs().get(1);

    Queue<WorldEvent> events = new ConcurrentLinkedQueue<>();
    get(local.mesh().events(SnapshotFilter.world(world.id()), events::add));

    List<ProcInfo> restarted = get(world.at(1).restart());

    Waiting.until("LIVE", () -> events.contains(new WorldEvent.Live(world.id())));
    assertThat(events)
        .contains(new WorldEvent.Updating(world.id()))
        .noneMatch(WorldEvent.Unhealthy.class::isInstance);
    assertThat(restarted).hasSize(1);
    assertThat(restarted.get(0).proc()).isEqualTo(before.proc());
    assertThat(restarted.get(0).incarnation().isNewerThan(before.incarnation())).isTrue();
    assertThat(get(local.mesh().snapshot(SnapshotFilter.world(world.id()))).worlds().get(0))
        .satisfies(now -> assertThat(now.status()).isInstanceOf(WorldStatus.Live.class));
    get(world.stop());
  }

  @Test
  @DisplayName("SA-26, RT-5: casts wait while a rank moves")
  void castsContinueWhileARankMoves() {
    WorldSpec spec = WorldSpec.named("moving").withShape("host=2,slot=2").withLocalProcs();
    World world = get(local.mesh().createWorld(spec));
    Queue<MemberReplacement> replaced = new ConcurrentLinkedQueue<>();
    Ownership ownership = Ownership.restartOnFailure().withReplacementListener(replaced::add);
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
    ActorMesh<Command> mesh =
        get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1), ownership))
            .withReturnHandler(returned::add);
    String before = nodes(world).get(3);
    List<String> casts = new ArrayList<>();

    var moved = world.at(3).move();
    Waiting.until(
        "replacement",
        () -> {
          casts.add("" + casts.size());
          mesh.cast(new Echo.Remember(casts.getLast()));
          return !replaced.isEmpty();
        });
    casts.add("last");
    mesh.cast(new Echo.Remember("last"));

    assertThat(get(moved)).hasSize(1).noneMatch(proc -> proc.node().equals(before));
    List<List<String>> heard =
        get(mesh.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values().stream()
            .map(Heard::texts)
            .toList();
    assertThat(heard.subList(0, 3)).allMatch(casts::equals);
    int missed = casts.size() - heard.get(3).size();
    assertThat(heard.get(3)).isEqualTo(casts.subList(missed, casts.size())).contains("last");
    assertThat(returned).isEmpty();
    get(world.stop());
  }

  @Test
  @DisplayName("while a local rank moves, each message is handled once or returned as planned")
  void messagesFollowALocalRank() {
    assertMessagesFollow(WorldSpec.named("followed").withShape("slot=1").withLocalProcs(), 3);
  }

  @Test
  @Tag("faults")
  @DisplayName("while a JVM proc moves, each message is handled once or returned as planned")
  void messagesFollowAProcess() {
    assertMessagesFollow(WorldSpec.named("pursued").withShape("slot=1").withJvmProcs(), 1);
  }

  /** Each host has a sender. The one on the owner's node also casts and asks. */
  private static void assertMessagesFollow(WorldSpec spec, int moves) {
    World senders =
        get(
            local
                .mesh()
                .createWorld(
                    WorldSpec.named("to-" + spec.id())
                        .withShape("host=3")
                        .withProcsPerHost(1)
                        .withLocalProcs()));
    get(senders.spawn("source", NumberStream.SOURCE, ""));
    World world = get(local.mesh().createWorld(spec));
    Queue<MemberReplacement> replaced = new ConcurrentLinkedQueue<>();
    Ownership ownership = Ownership.restartOnFailure().withReplacementListener(replaced::add);
    var sink = get(world.spawn("sink", NumberStream.SINK, "", ownership));
    ActorId name = world.id().proc(0).actor("sink", 0);
    String self = local.system().address().toString();

    List<String> hosts = senders.procs().stream().map(ProcInfo::node).toList();
    var state = get(local.mesh().snapshot(SnapshotFilter.world(world.id()))).worlds().get(0);
    int first = hosts.indexOf(state.hosts().get(0).node());

    NumberStream own = NumberStream.ALL.get(senders.id().proc(hosts.indexOf(self)));
    Runnable burst =
        () -> {
          streams(senders).forEach(stream -> stream.sendTo(name));
          own.sendTo(sink);
        };
    burst.run();
    streams(senders).forEach(NumberStream::assertComplete);

    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    try {
      clock.scheduleWithFixedDelay(burst, 0, 2, TimeUnit.MILLISECONDS);
      for (int step = 0; step <= moves; step++) {
        var change = step == 0 ? world.restart() : world.moveTo(hosts.get((first + step) % 3));
        long incarnation = get(change).get(0).incarnation().number();
        Waiting.until(
            "the new member",
            () -> streams(senders).allMatch(stream -> stream.hasReached(incarnation)));
      }
    } finally {
      clock.shutdown();
    }

    streams(senders).forEach(NumberStream::assertComplete);
    assertThat(get(sink.failures())).isEmpty();
    assertThat(replaced).hasSize(moves + 1).allMatch(again -> again.failure().isEmpty());
    get(world.stop());
    get(senders.stop());
  }

  @Test
  @DisplayName("an ask that a member has begun but not answered before a move fails")
  void failsAnAbandonedAsk() {
    World world =
        get(
            local
                .mesh()
                .createWorld(WorldSpec.named("silent").withShape("slot=1").withLocalProcs()));
    ActorMesh<Command> mesh =
        get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1), Ownership.restartOnFailure()));
    var ignored =
        mesh.ask(Heard.class, Echo.StaySilent::new).withTimeout(Duration.ofHours(1)).one();
    get(mesh.deliver(new Echo.Remember("after the ask")));

    get(world.move());

    assertThatThrownBy(() -> get(ignored))
        .hasMessageContainingAll("silent[0]", "stopped on request");
    get(world.stop());
  }

  /** Its actor replies to the first question when it is released, which bypasses its inbox. */
  record Question(byte[] data, ActorRef<String> replyTo) implements MeshSerializable {
    static final ActorType<Question, String> TYPE =
        ActorType.of("late", Question.class, String.class, (where, none) -> Question.keep());
    static final CompletableFuture<Runnable> RELEASE = new CompletableFuture<>();

    private static Behavior<Question> keep() {
      return Behaviors.receive((context, first) -> {
        ActorRef<Question> self = context.getSelf();
        RELEASE.complete(() -> self.tell(new Question(null, first.replyTo())));
        return Behaviors.receiveMessage(Question::replyIfReleased);
      });
    }

    private Behavior<Question> replyIfReleased() {
      if (data == null) {
        replyTo.tell("late");
      }
      return Behaviors.same();
    }
  }

  @Test
  @DisplayName("PA-27: a restart waits for the reply to an ask whose default timeout has grown")
  void waitsForTheReplyToALargeAsk() {
    World world =
        get(
            local
                .mesh()
                .createWorld(WorldSpec.named("large").withShape("slot=1").withLocalProcs()));
    ActorMesh<Question> mesh =
        get(world.spawn("late", Question.TYPE, "", Ownership.restartOnFailure()));
    var reply = mesh.ask(String.class, replyTo -> new Question(new byte[1 << 20], replyTo)).one();
    Runnable release = get(Question.RELEASE);
    Ask<String> probe =
        mesh.ask(String.class, to -> new Question(new byte[0], to))
            .withTimeout(Duration.ofMillis(1));

    var restart = world.restart();
    Waiting.untilAsserted(() ->
        assertThatThrownBy(() -> get(probe.one())).hasMessageContaining("could not be delivered"));
    release.run();

    assertThat(get(reply)).isEqualTo("late");
    get(restart);
    get(world.stop());
  }

  @Test
  @DisplayName("a cast is returned for a rank whose proc the sender does not know")
  void returnsACastToARankWithoutAProc() {
    World world =
        get(
            local
                .mesh()
                .createWorld(WorldSpec.named("partial").withShape("slot=2").withLocalProcs()));
    get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    WorldSnapshot all =
        get(local.mesh().snapshot(SnapshotFilter.world(world.id()))).worlds().get(0);
    RankLocations view =
        new RankLocations(
            new WorldScript(all.with(all.hosts(), all.procs().subList(0, 1), List.of())).state());
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();

    var sent =
        Cast.ofAll(
                world.client().router(),
                Receivers.of(view, world.id(), "echo", world.slice()),
                new Echo.Remember(""))
            .deliver(returned::add, Runnable::run);

    assertThatThrownBy(() -> get(sent)).hasMessageContaining("partial[1]");
    assertThat(returned).hasSize(1);
    get(world.stop());
  }

  private static Stream<NumberStream> streams(World senders) {
    return senders.procs().stream().map(proc -> NumberStream.ALL.get(proc.proc()));
  }

  @Test
  @DisplayName("SA-26: a request for an unknown rank or host fails with the existing ones")
  void refusesTheUnknown() {
    World world = get(local.mesh().createWorld(WorldSpec.named("known").withShape("slot=1")));

    assertThatThrownBy(() -> get(local.mesh().admin().restart(SliceName.parse("known[1]"))))
        .hasMessageContaining("world known: ");
    assertThatThrownBy(() -> get(world.moveTo("10.0.0.1:1")))
        .hasMessageStartingWith("host on 10.0.0.1:1: there is no such host; the hosts are on akka");
    get(world.stop());
  }

  @Test
  @Order(Integer.MAX_VALUE)
  @DisplayName("SA-26: a drain completes when the ranks run elsewhere and the host has shut down")
  void drainsAHost() {
    WorldSpec spec =
        WorldSpec.named("drained").withShape("host=2,slot=2").withLocalProcs().withRespawn();
    World world = get(local.mesh().createWorld(spec));
    String left = nodes(world).get(3);

    get(local.mesh().admin().drain(left));

    assertThat(nodes(world)).hasSize(4).doesNotContain(left);
    assertThat(get(local.mesh().world(world.id())).procs()).hasSize(4);
    assertThatThrownBy(() -> get(local.mesh().admin().drain(nodes(world).get(3))))
        .hasMessageContaining("no other host has room for drained[2-3]");
    assertThatThrownBy(
            () -> get(local.mesh().admin().move(SliceName.parse("drained[0]"), Optional.empty())))
        .hasMessageContaining("no other host has room for drained[0]");
    get(world.stop());
  }
}
