package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import io.rankmesh.StopReport.Outcome;
import io.rankmesh.actor.Status;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage.KeepaliveGetState;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ValueMesh;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Meshes with an owner, in running worlds. */
class OwnedMeshTest {
  private static final Duration SHORT = Duration.ofMillis(500);

  @AutoClose private static Nodes nodes;
  private static ActorSystem<Void> node;

  @BeforeAll
  static void start() {
    nodes = new Nodes("mesh.proc.advanced.orphan-timeout = 500ms");
    node = nodes.control();
    Nodes.join(node, nodes.node(MeshRoles.HOST));
  }

  @Test
  @DisplayName(
      "AM-6, AM-7: orphans stop, owned members fail with their mesh, and the next "
          + "mesh starts without failures")
  void anOwnedMeshRunsAndFails() {
    World world = get(Mesh.get(node).createWorld(WorldSpec.named("owned").withShape("slot=3")));
    spawnForNobody(world, "orphan", SHORT);
    OwnedActorMesh<Echo.Command> echo = spawn(world, Ownership.stopAllOnFailure());
    assertThat(get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather()).failures()).isEmpty();
    awaitStopped(world, "orphan");
    assertThat(statuses(world, "echo")).hasSize(3).allMatch(new Status.Running()::equals);

    echo.at(1).cast(new Echo.Throw());
    assertThat(get(echo.whenFailed()))
        .hasMessage(
            "owned[1].echo[0]: failed: java.lang.IllegalStateException: told to\n"
                + "  so mesh owned.echo has failed");
    assertThat(get(echo.failures())).extracting(MemberFailure::rank).containsExactly(1);
    assertThat(get(echo.stop()).ranks()).isEqualTo(ValueMesh.filled(3, Outcome.NOT_RUNNING));

    Queue<MemberFailure> failures = new ConcurrentLinkedQueue<>();
    var next = spawn(world, Ownership.continueOnFailure().withFailureListener(failures::add));
    next.at(2).cast(new Echo.Throw());
    Waiting.until("failure", () -> !failures.isEmpty());
    assertThat(get(next.stop())).hasToString("ranks 0-1 stopped, rank 2 was not running");
    TestProbe.<String>create(node).expectTerminated(next.lifecycleRef(), Waiting.LIMIT);
    assertThat(failures).extracting(MemberFailure::rank).containsExactly(2);
    assertThat(get(next.failures())).containsExactlyElementsOf(failures);
  }

  @Test
  @DisplayName("PA-12: an open ask learns that its member was stopped because its owner timed out")
  void anAskNamesAnOwnerTimeout() {
    World world = get(Mesh.get(node).createWorld(WorldSpec.named("lapsed").withShape("slot=1")));
    spawnForNobody(world, "orphan", Duration.ofHours(1));
    ActorMesh<Echo.Command> orphan = world.actors("orphan", Echo.Command.class);
    var open = orphan.ask(Echo.Heard.class, Echo.StaySilent::new).gather();
    get(orphan.ask(Echo.Heard.class, Echo.Recall::new).one());

    world
        .actors(ProcMessage.AGENT_NAME, KeepaliveGetState.class)
        .cast(
            new KeepaliveGetState(
                new ResourceName("orphan"),
                Optional.empty(),
                Duration.ofMillis(1),
                node.ignoreRef()));

    assertThat(get(open).failures())
        .containsExactly(
            "lapsed[0].orphan[0]: was stopped: orphaned, because its owner has sent no keepalive in time");
  }

  @Test
  @DisplayName("AM-6: a mesh does not stop an actor that reuses the name of its failed member")
  void aMeshDoesNotStopTheActorOfAnother() {
    World world = get(Mesh.get(node).createWorld(WorldSpec.named("heirs").withShape("slot=2")));
    Queue<MemberFailure> failures = new ConcurrentLinkedQueue<>();
    var mine = spawn(world, Ownership.continueOnFailure().withFailureListener(failures::add));
    mine.at(1).cast(new Echo.Throw());
    Waiting.until("failure", () -> !failures.isEmpty());
    get(world.at(1).spawn("echo", Echo.TYPE, new Echo.Params(-1)));

    assertThat(get(mine.stop())).hasToString("rank 0 stopped, rank 1 was not running");

    assertThat(statuses(world, "echo")).element(1).isEqualTo(new Status.Running());
  }

  @Test
  @DisplayName("PA-12: members outlast a pause of their owner if their world does")
  void membersWaitForASilentCreator() {
    Mesh mesh = Mesh.get(node);
    World tied = get(mesh.createWorld(WorldSpec.named("tied").withStopOnCreatorExit()));
    World free = get(mesh.createWorld(WorldSpec.named("free")));
    var client = tied.client().controlPlaneClient();

    assertThat(client.ownerTimeout(tied.ref())).hasHours(5);
    assertThat(client.ownerTimeout(free.ref())).isEqualTo(free.client().settings().ownerTimeout());
  }

  @Test
  @Tag("faults")
  @DisplayName(
      "AM-6, PA-12: when the process of its owner exits, a mesh stops, and other"
          + " actors keep running")
  void theMeshOfAnEndedOwnerStops() {
    World world = get(Mesh.get(node).createWorld(WorldSpec.named("widow").withShape("slot=2")));
    get(world.spawn("other", Echo.TYPE, new Echo.Params(-1)));
    try (Outside outside = new Outside()) {
      // The first owner timeout includes the spawn timeout, in case no keepalive follows.
      ActorSystem<Void> owner =
          outside.client("remote", "mesh.client.advanced.spawn-timeout = 30s");
      Mesh attached = get(Mesh.attach(owner, List.of(Nodes.address(node))));
      World seen = get(attached.world(world.id()));
      ActorMesh<Echo.Command> echo =
          spawn(seen, Ownership.stopAllOnFailure().withOwnerTimeout(SHORT));
      // Gives the first keepalive time to arrive, which replaces that long timeout.
      get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather());
    }

    awaitStopped(world, "echo");
    assertThat(statuses(world, "other")).hasSize(2).allMatch(new Status.Running()::equals);
  }

  private static OwnedActorMesh<Echo.Command> spawn(World world, Ownership ownership) {
    return get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1), ownership));
  }

  private static void awaitStopped(World world, String name) {
    Waiting.untilAsserted(
        () -> assertThat(statuses(world, name)).allMatch(new Status.Stopped()::equals));
  }

  private static List<Status> statuses(World world, String name) {
    return get(world.actors(name, Echo.Command.class).status()).statuses().values();
  }

  /** Spawns a mesh that gets no keepalives. */
  private static void spawnForNobody(World world, String name, Duration ownerTimeout) {
    get(
        new ActorCalls(world.client(), name)
            .spawn(
                world.client().agents(IntStream.range(0, world.shape().size())),
                world.slice(),
                Echo.TYPE.name(),
                world.client().router().codec().encode(new Echo.Params(-1)),
                Optional.of(ownerTimeout)));
  }
}
