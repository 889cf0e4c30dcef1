package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WorldTest {
  private static final ByteArrayOutputStream OUTPUT = new ByteArrayOutputStream();
  @AutoClose private static LocalMesh local;

  @BeforeAll
  static void start() {
    local = RedirectedMesh.start(OUTPUT);
  }

  @AfterEach
  void noWorldIsLeft() {
    get(local.mesh().snapshot(SnapshotFilter.all()))
        .worlds()
        .forEach(world -> get(local.mesh().stop(world.world())));
  }

  @Test
  @DisplayName(
      "SA-8: snapshots and slices select procs by the labels of their world's specification")
  void procsAreSelectedByLabel() {
    World big = get(local.mesh().createWorld(WorldSpec.named("big").withProcLabel("gpu", "a100")));
    ActorMesh<Command> echo = big.sliceByLabel("gpu", "a100").actors("echo", Command.class);
    assertThat(echo.sliceByLabel("gpu", "a100").size()).isEqualTo(1);
    assertThatThrownBy(() -> big.sliceByLabel("gpu", "h100"))
        .hasMessageStartingWith("world big: no slice has exactly the procs with label gpu=h100");
    create("small", "slot=1");

    SnapshotFilter filter = new SnapshotFilter(List.of(), Labels.none(), Labels.of("gpu", "a100"));
    assertThat(get(local.mesh().snapshot(filter)).worlds())
        .flatExtracting(WorldSnapshot::procs)
        .extracting(proc -> proc.proc().toString())
        .containsExactly("big[0]");
  }

  @Test
  @DisplayName("createWorld returns a LIVE world with its ranks in order")
  void aWorldHasItsRanksInOrder() {
    World world = create("ranks", "slot=4");
    assertThat(world.procs())
        .extracting(proc -> proc.proc().toString())
        .containsExactly("ranks[0]", "ranks[1]", "ranks[2]", "ranks[3]");
  }

  @Test
  @DisplayName("RT-5, SA-16: actors that members spawn on other ranks stop with the world")
  void membersSpawnActorsOnOtherRanks() {
    World world = create("chain", "slot=3");
    ActorMesh<Chain.Grow> first = get(world.at(0).spawn("first", Chain.TYPE, new Chain.Params()));

    assertThat(get(first.ask(Integer.class, replyTo -> new Chain.Grow(7, replyTo)).one()))
        .isEqualTo(7 % 3);

    ShutdownReport report = get(world.stop());
    assertThat(report.actorsStopped()).hasSize(1 + 7);
    assertThat(report.unresponsive()).isEmpty();
  }

  @Test
  @DisplayName("SA-20: the error for a name in use contains what to do next")
  void aNameInUseIsRefused() {
    create("twice", "slot=1");
    assertThatThrownBy(() -> create("twice", "slot=1"))
        .isInstanceOf(MeshException.class)
        .hasMessage(
            "world twice: it already exists; choose another name, or stop it if nothing uses it");
  }

  @Test
  @DisplayName(
      "HA-4: the error for a proc that exits during its start contains the"
          + " exit code and stderr")
  void reportsAProcThatEndsDuringItsStart() {
    WorldSpec spec = WorldSpec.named("dies").withJvmProcs("-XX:+NoSuchOption");
    assertThatThrownBy(() -> get(local.mesh().createWorld(spec)))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("world dies: proc dies[0] exited with code 1")
        .hasMessageContaining("Unrecognized VM option 'NoSuchOption'");
    Waiting.untilAsserted(() ->
        assertThat(OUTPUT.toString(StandardCharsets.UTF_8))
            .contains("dies[0] | Unrecognized VM option"));
    assertThat(get(local.mesh().snapshot(SnapshotFilter.all())).worlds()).isEmpty();
  }

  @Test
  @DisplayName(
      "when a rank cannot start its actor, the error names the rank and the others are "
          + "stopped")
  void aFailedSpawnNamesTheRankAndStopsTheOthers() {
    World world = create("half", "slot=3");
    assertThatThrownBy(() -> get(world.spawn("echo", Echo.TYPE, new Echo.Params(1))))
        .isInstanceOf(MeshException.class)
        .hasMessageContaining("world half: cannot spawn echo")
        .hasMessageContaining("half[1].echo: did not start")
        .hasMessageContaining("no echo on rank 1");
    assertThat(spawn(world).shape().size()).isEqualTo(3);
  }

  @Test
  @DisplayName("the error for an unknown actor type lists the known types")
  void anUnknownTypeIsAnError() {
    World world = create("unknown", "slot=2");
    ActorType<Greeter.Greet, Greeter.Params> inNoField =
        ActorType.of("greeter", Greeter.Greet.class, Greeter.Params.class, Greeter::create);
    assertThatThrownBy(() -> get(world.spawn("greeter", inNoField, new Greeter.Params("Hello"))))
        .hasMessageContaining("unknown[0].greeter: no actor type is named greeter")
        .hasMessageContaining("unknown[1].greeter")
        .hasMessageContaining("echo");
  }

  @Test
  @DisplayName("AM-3: a cast reaches each member once and in order, also through a slice")
  void aCastReachesEveryMember() {
    ActorMesh<Command> mesh = spawn(create("cast", "slot=3"));
    mesh.cast(new Echo.Remember("all"));
    Echo.castEach(mesh, rank -> new Echo.Remember("rank " + rank));
    assertThat(recall(mesh).valuesOrThrow().values())
        .containsExactly(
            new Heard(0, List.of("all", "rank 0")),
            new Heard(1, List.of("all", "rank 1")),
            new Heard(2, List.of("all", "rank 2")));
  }

  @Test
  void onlyAServiceHasReplicas() {
    ActorMesh<Command> mesh = spawn(create("single", "slot=1"));
    Ask<Heard> ask = mesh.ask(Heard.class, Echo.Recall::new);

    assertThatThrownBy(ask::asReplicaRead).hasMessageContaining("asReplicaRead needs a service");
    assertThatThrownBy(ask::gatherReplicas).hasMessageContaining("gatherReplicas needs a service");
    assertThatThrownBy(() -> mesh.replica(0)).hasMessageContaining("replica needs a service");
  }

  @Test
  @DisplayName("a member that does not reply in time fails, and the failure names the member")
  void aMemberThatDoesNotAnswerFails() {
    ActorMesh<Command> mesh = spawn(create("silent", "slot=3"));
    Gathered<Heard> gathered =
        get(
            mesh.askEach(
                    Heard.class,
                    (rank, replyTo) ->
                        rank == 1 ? new Echo.StaySilent(replyTo) : new Echo.Recall(replyTo))
                .withTimeout(Duration.ofMillis(200))
                .gather());
    assertThat(gathered.failures()).contains("silent[1].echo[0]: did not reply within 200 ms");
    assertThatThrownBy(gathered::valuesOrThrow).isInstanceOf(MeshException.class);
  }

  @Test
  @DisplayName(
      "PA-18, PA-23: a member that has thrown fails immediately, and the failure "
          + "contains the cause")
  void anEndedMemberFailsImmediately() {
    ActorMesh<Command> mesh =
        get(
            create("ended", "slot=3")
                .spawn("echo", Echo.TYPE, new Echo.Params(-1), Ownership.continueOnFailure()));
    get(mesh.member(2)).tell(new Echo.Throw());
    Gathered<Heard> gathered = recall(mesh);
    assertThat(gathered.failures())
        .containsExactly("ended[2].echo[0]: failed: java.lang.IllegalStateException: told to");
  }

  @Test
  @DisplayName("AM-3: an ask keeps its place among the casts of the same thread")
  void aQuestionIsInOrderWithCasts() {
    ActorMesh<Command> mesh = spawn(create("order", "slot=2"));
    List<CompletionStage<Gathered<Heard>>> asked = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      asked.add(mesh.ask(Heard.class, Echo.Recall::new).gather());
      mesh.cast(new Echo.Remember("next"));
    }
    for (int i = 0; i < 100; i++) {
      assertThat(get(asked.get(i)).valuesOrThrow().get(1).texts()).hasSize(i);
    }
  }

  @Test
  @DisplayName("an exception in the caller's callback fails the ask")
  void aQuestionFailsWithTheCallersCode() {
    ActorMesh<Command> mesh = spawn(create("mine", "slot=2"));
    CompletionStage<?> streamed =
        mesh.ask(Heard.class, Echo.Recall::new).stream((rank, answer) -> {
          throw new IllegalStateException("mine");
        });
    assertThatThrownBy(() -> get(streamed)).hasMessageContaining("mine");
    assertThatThrownBy(
            () -> mesh.ask(Heard.class, Echo.Recall::new).withTimeout(Duration.ofDays(10_000)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  @DisplayName("SA-20, SA-22: times that are too long for a timer are refused immediately")
  void tooLongTimesAreRefused() {
    Duration tooLong = Duration.ofDays(365);
    List<ThrowingCallable> requests =
        List.of(
            () -> WorldSpec.named("long").withTimeout(tooLong),
            () -> WorldSpec.named("long").withTimeout(Duration.ZERO),
            () -> local.mesh().stop(List.of(new WorldId("long")), tooLong));
    assertThat(requests)
        .allSatisfy(request ->
            assertThatThrownBy(request)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("a timeout "));
  }

  @Test
  @DisplayName("the status of a mesh combines equal ranks and contains the causes of failures")
  void theStatusOfAMeshIsReadable() {
    ActorMesh<Command> mesh =
        get(
            create("state", "slot=4")
                .spawn("echo", Echo.TYPE, new Echo.Params(-1), Ownership.continueOnFailure()));
    mesh.at(3).cast(new Echo.Throw());
    recall(mesh); // then it has ended
    assertThat(get(mesh.status()))
        .hasToString(
            "ranks 0-2 Running, rank 3 Failed: java.lang.IllegalStateException: told to in"
                + " state[3].echo[0]");
    assertThat(get(mesh.slice("slot", 1).status())).hasToString("rank 0 Running");
  }

  @Test
  @DisplayName("PA-5: stopping a mesh returns a result for each rank and frees the name")
  void aStoppedMeshFreesItsName() {
    World world = create("again", "slot=2");
    OwnedActorMesh<Command> first = spawn(world);
    assertThat(get(first.stop())).hasToString("ranks 0-1 stopped");
    assertThat(recall(spawn(world)).failures()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: stopping a world returns the stopped actors and frees the name")
  void aStoppedWorldFreesItsName() {
    World world = create("phoenix", "slot=2");
    spawn(world);
    ShutdownReport outcome = get(world.stop());
    assertThat(outcome.actorsStopped()).hasSize(2);
    assertThat(outcome.actorsAborted()).isEmpty();
    assertThat(outcome.unresponsive()).isEmpty();
    assertThat(create("phoenix", "slot=1").procs()).hasSize(1);
  }

  @Test
  @DisplayName(
      "SA-16: in a stopped world, a gather sends no requests, and each"
          + " failure contains the reason")
  void aGatherInAStoppedWorldFails() {
    World world = create("over", "slot=2");
    ActorMesh<Command> mesh = spawn(world);
    get(world.stop());
    assertThat(recall(mesh).failures())
        .containsExactly(
            "over[0].echo[0]: the world was stopped", "over[1].echo[0]: the world was stopped");
    assertThatThrownBy(() -> spawn(world))
        .hasMessage(
            """
            world over: cannot spawn echo:
              over[0]: the world was stopped
              over[1]: the world was stopped\
            """);
  }

  @Test
  @DisplayName("SA-16: a running gather completes when its world is stopped")
  void aRunningGatherEndsWithItsWorld() {
    World world = create("cut", "slot=2");
    CompletionStage<Gathered<Heard>> gathered =
        spawn(world)
            .ask(Heard.class, Echo.StaySilent::new)
            .withTimeout(Duration.ofHours(1))
            .gather();
    get(world.stop());
    assertThat(get(gathered).failures()).hasSize(2);
  }

  private static World create(String name, String shape) {
    return get(local.mesh().createWorld(WorldSpec.named(name).withShape(shape)));
  }

  private static OwnedActorMesh<Command> spawn(World world) {
    return get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
  }

  private static Gathered<Heard> recall(ActorMesh<Command> mesh) {
    return get(mesh.ask(Heard.class, Echo.Recall::new).gather());
  }
}
