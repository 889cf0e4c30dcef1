package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSlice;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.diagnostics.ActorProgress;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@MeshTest(hosts = 2)
class AsyncCommunicatorTest {
  static final ActorType<Command, String> TYPE =
      ActorType.of("peer", Command.class, String.class, AsyncCommunicatorTest::create);

  private static World world;

  sealed interface Command extends MeshSerializable {}

  record Sum(ActorRef<String> replyTo) implements Command {}

  record Everything(ActorRef<String> replyTo) implements Command {}

  record Reduce(Defect defect, ActorRef<String> replyTo) implements Command {}

  record Listen() implements Command {}

  record Crash() implements Command {}

  /**
   * Closes the communicator under queued operations. The reply names the thread that fails the
   * last.
   */
  record Abandon(ActorRef<String> replyTo) implements Command {}

  /** Opens another communicator, and uses or closes it. */
  record Reopen(boolean closes, ActorRef<String> replyTo) implements Command {}

  private record Summed(Integer sum, Throwable failure, ActorRef<String> replyTo)
      implements Command {}

  private static Behavior<Command> create(SpawnContext spawn, String unused) {
    return Behaviors.setup(context -> running(context, spawn));
  }

  private static Behavior<Command> running(ActorContext<Command> context, SpawnContext spawn) {
    AsyncCommunicator peers = AsyncCommunicator.open(context.getSystem(), spawn, "sums");
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Sum request) {
        context.pipeToSelf(
            peers.allReduce(spawn.rank(), Op.SUM),
            (sum, failure) -> new Summed(sum, failure, request.replyTo()));
      } else if (command instanceof Reduce request) {
        context.pipeToSelf(
            peers.<Integer>allReduce(1, (left, right) -> request.defect().raise()),
            (sum, failure) -> new Summed(sum, failure, request.replyTo()));
      } else if (command instanceof Summed done) {
        done.replyTo().tell("" + (done.failure() == null ? done.sum() : done.failure()));
      } else if (command instanceof Everything request) {
        everything(peers).thenAccept(request.replyTo()::tell);
      } else if (command instanceof Reopen request) {
        AsyncCommunicator next = AsyncCommunicator.open(context.getSystem(), spawn, "next");
        if (request.closes()) {
          next.close();
        }
        context.pipeToSelf(
            next.allReduce(spawn.rank(), Op.SUM),
            (sum, failure) -> new Summed(sum, failure, request.replyTo()));
      } else if (command instanceof Abandon request) {
        Stream.generate(peers::barrier)
            .limit(1000)
            .toList()
            .get(999)
            .whenComplete(
                (done, failure) -> request.replyTo().tell(Thread.currentThread().getName()));
        peers.close();
      } else if (command instanceof Listen) {
        peers.receive(String.class, 1, 0);
      } else {
        throw new IllegalStateException("broken");
      }
      return Behaviors.same();
    });
  }

  /** Starts all operations before any has completed, and each receive before its send. */
  private static CompletableFuture<String> everything(AsyncCommunicator peers) {
    int own = peers.index();
    int other = 1 - own;
    List<CompletableFuture<?>> all =
        List.of(
            peers.receive(String.class, other, 0),
            peers.receiveAny(String.class, 1),
            peers.send("a" + own, other, 0),
            peers.send("b" + own, other, 1),
            peers.barrier(),
            peers.broadcast("c" + own, 1),
            peers.allReduce("d" + own, String::concat),
            peers.reduce(own + 1, Op.SUM, 0),
            peers.reduce("e" + own, String::concat, 1),
            peers.reduceScatter(new int[] {1, 2}, Op.SUM).thenApply(block -> block[0]),
            peers.reduceScatter(new int[3], new int[] {1, 2}, Op.SUM).thenApply(b -> b.length),
            peers.reduceScatter(List.of("f", "g"), String::concat),
            peers.gather(own, 0),
            peers.along("slot").allGather(own),
            peers.scatter(List.of("h", "i"), 0),
            peers.allToAll(List.of("j" + own, "k" + own)));
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> all.stream().map(CompletableFuture::join).toList().toString())
        .exceptionally(Throwable::toString);
  }

  @BeforeAll
  static void createWorld(TestMesh mesh) {
    world = mesh.world(WorldSpec.named("w").withShape("slot=4").withProcsPerHost(2));
  }

  private static ActorMesh<Command> spawn(WorldSlice ranks, String name) {
    Ownership quiet = Ownership.continueOnFailure().withFailureListener(expected -> {});
    return get(ranks.spawn(name, TYPE, "", quiet));
  }

  private static List<String> sums(ActorMesh<Command> actors) {
    return get(actors.ask(String.class, Sum::new).gather()).valuesOrThrow().values();
  }

  @Test
  @DisplayName("the actors of a slice get all operations as futures")
  void offersAllOperations() {
    ActorMesh<Command> actors = spawn(world.slice("slot", Selection.range(1, 3)), "all");

    assertThat(sums(actors)).containsExactly("3", "3");
    assertThat(get(actors.ask(String.class, Everything::new).gather()).valuesOrThrow().values())
        .containsExactly(
            "[a1, Message[source=1, value=b1], Done, Done, Done, c1, d0d1, Optional[3],"
                + " Optional.empty, 2, 1, ff, [0, 1], [0, 1], h, [j0, j1]]",
            "[a0, Message[source=0, value=b0], Done, Done, Done, c1, d0d1, Optional.empty,"
                + " Optional[e0e1], 4, 2, gg, [], [0, 1], i, [k0, k1]]");
  }

  @Test
  @DisplayName("CO-6: an actor that fails instead of entering fails the others, with its cause")
  void failsWithTheCauseOfAFailedActor() {
    ActorMesh<Command> actors = spawn(world, "crashing");
    var replies =
        Stream.of(0, 1, 2).map(rank -> actors.at(rank).ask(String.class, Sum::new).one()).toList();

    actors.at(3).cast(new Crash());

    assertThat(replies)
        .allSatisfy(reply -> assertThat(get(reply)).contains("RankException", "w[3]", "broken"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @DisplayName("CO-14: a restarted member joins only a new communicator, on any node")
  void keepsARestartedMemberOut(int first) {
    CompletableFuture<Object> replaced = new CompletableFuture<>();
    Ownership restarting =
        Ownership.restartOnFailure()
            .withFailureListener(expected -> {})
            .withReplacementListener(replaced::complete);
    WorldSlice pair = world.slice("slot", Selection.range(first, first + 2));
    ActorMesh<Command> actors = get(pair.spawn("restarted-" + first, TYPE, "", restarting));
    String sum = sums(actors).get(0);

    actors.at(1).cast(new Crash());
    get(replaced);

    assertThat(sums(actors)).allMatch(failure -> failure.contains("was restarted"));
    assertThat(reopen(actors, false)).containsExactly(sum, sum);
  }

  @Test
  @DisplayName("CO-6: the successor of a member that a peer has given up on does not wait for that")
  void refusesTheSuccessorOfAMemberThatWasNeverMet() {
    WorldSlice pair = world.slice("slot", Selection.range(1, 3));
    CompletableFuture<Object> replaced = new CompletableFuture<>();
    ActorMesh<Command> actors =
        get(
            pair.spawn(
                "unmet",
                TYPE,
                "",
                Ownership.restartOnFailure()
                    .withFailureListener(expected -> {})
                    .withReplacementListener(replaced::complete)));
    reopen(actors.at(1), true);
    assertThat(reopen(actors.at(0), false).get(0)).contains("has closed");

    actors.at(1).cast(new Crash());
    get(replaced);

    assertThat(reopen(actors.at(1), false).get(0)).contains("was restarted");
  }

  @Test
  @DisplayName("a member finds a peer although its first lookup goes to an outdated address")
  void repeatsAReturnedLookup(TestMesh mesh) {
    SystemSnapshot snapshot = get(mesh.mesh().snapshot(SnapshotFilter.world(world.ref())));
    ProcInfo member = snapshot.worlds().get(0).procs().get(1);
    ProcInfo peer = snapshot.worlds().get(0).procs().get(2);
    Incarnation onWrongNode =
        new Incarnation(peer.incarnation().number(), member.incarnation().nodeUid());
    ActorRefResolver.get(mesh.system())
        .resolveActorRef(member.address().reference())
        .tell(
            new UpdateAddress(
                new Epoch(snapshot.epoch()), peer.proc(), onWrongNode, member.address()));

    assertThat(sums(spawn(world.slice("slot", Selection.range(1, 3)), "moved"))).containsOnly("3");
  }

  private static List<String> reopen(ActorMesh<Command> actors, boolean closes) {
    return get(actors.ask(String.class, replyTo -> new Reopen(closes, replyTo)).gather())
        .valuesOrThrow()
        .values();
  }

  @Test
  @DisplayName("CO-14: a later spawn of the same name has communicators of its own")
  void separatesSpawns() {
    ActorMesh<Command> first = spawn(world, "twice");
    assertThat(sums(first)).containsOnly("6");
    get(world.slice("slot", Selection.range(2, 4)).stopActors("twice"));

    assertThat(sums(spawn(world.slice("slot", Selection.range(2, 4)), "twice"))).containsOnly("5");
    assertThat(sums(first.slice("slot", Selection.range(0, 2))))
        .allMatch(failure -> failure.contains("RankException"));
  }

  @Test
  @DisplayName("CO-6: a member that has closed its communicator fails those that wait for it")
  void failsIfAMemberHasClosed() {
    ActorMesh<Command> actors = spawn(world.slice("slot", Selection.range(1, 3)), "closing");
    reopen(actors.at(1), true);

    assertThat(reopen(actors.at(0), false).get(0)).contains("w[2]", "has closed");
  }

  @Test
  void failsTheOperationsOfAClosedCommunicatorOnNoDispatcher() {
    ActorMesh<Command> actors = spawn(world, "abandoning");

    assertThat(get(actors.at(0).ask(String.class, Abandon::new).one()))
        .doesNotContain("dispatcher");
  }

  @Test
  @Tag("faults")
  @DisplayName("CO-6: without a driver, the members learn how the process of another has ended")
  void failsWithTheCauseOfAKilledProcess(TestMesh mesh) {
    World jvms = mesh.world(WorldSpec.named("jvms").withShape("slot=2").withJvmProcs());
    ActorMesh<Command> actors = spawn(jvms, "killed");
    assertThat(sums(actors)).containsOnly("1");
    var sum = actors.at(0).ask(String.class, Sum::new).one();

    mesh.kill(jvms, 1);

    assertThat(get(sum)).contains("jvms[1] was killed by signal 9");
    get(jvms.stop());
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  void anOperatorThatThrowsFailsAllActors(Defect defect) {
    ActorMesh<Command> actors = spawn(world, "reducing-" + defect);

    var replies = actors.ask(String.class, replyTo -> new Reduce(defect, replyTo)).gather();

    assertThat(get(replies).valuesOrThrow().values()).allMatch(it -> it.contains(defect.text()));
  }

  @Test
  @DisplayName("an actor waits while a collective is pending, but not for a receive")
  void countsOnlyCollectivesAsWaiting(TestMesh mesh) {
    ActorMesh<Command> actors = spawn(world.slice("slot", Selection.range(0, 2)), "waiting");
    actors.at(0).cast(new Listen());
    Waiting.until("the receive", () -> !progress(mesh).waits().isEmpty());
    assertThat(progress(mesh).waited()).contains(Duration.ZERO);

    var sum = actors.at(0).ask(String.class, Sum::new).one();
    Waiting.until("the collective", () -> !progress(mesh).waited().orElseThrow().isZero());
    get(actors.at(1).ask(String.class, Sum::new).one());
    get(sum);

    Duration waited = progress(mesh).waited().orElseThrow();
    assertThat(waited).isPositive();
    assertThat(progress(mesh).waited()).contains(waited);
  }

  private static PeerProgress progress(TestMesh mesh) {
    return get(mesh.mesh().admin().stacks(SliceName.parse("w[0]"))).progress().stream()
        .filter(one -> one.actor().name().equals("waiting"))
        .map(ActorProgress::progress)
        .findFirst()
        .orElse(new PeerProgress(Map.of(), List.of(), Optional.empty()));
  }
}
