package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import akka.pattern.StatusReply;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.link.Links;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What becomes of an application's open futures when its own ActorSystem terminates. */
class OwnTerminationTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster { roles = [mesh-system, mesh-host], jmx.enabled = off }
      """;

  @AutoClose private static LocalMesh local;

  @AutoClose private final Outside outside = new Outside();
  private final List<ActorSystem<?>> nodes = new ArrayList<>();
  private final CompletableFuture<Done> resume = new CompletableFuture<>();

  enum Ending {
    GRACEFUL,
    WITHOUT_COORDINATED_SHUTDOWN,
    DOWNED;

    String settings() {
      return """
      akka.coordinated-shutdown.run-by-actor-system-terminate = %s
      akka.coordinated-shutdown.terminate-actor-system = on
      akka.coordinated-shutdown.default-phase-timeout = 1h
      akka.cluster.run-coordinated-shutdown-when-down = on
      """
          .formatted(this != WITHOUT_COORDINATED_SHUTDOWN);
    }

    void begin(ActorSystem<?> system) {
      if (this == DOWNED) {
        Cluster.get(system).manager().tell(new Down(system.address()));
      } else {
        system.terminate();
      }
    }
  }

  record Refuse(ActorRef<StatusReply<String>> replyTo) implements MeshSerializable {}

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
  }

  @AfterEach
  void stop() {
    resume.complete(Done.getInstance());
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @ParameterizedTest
  @EnumSource(names = {"GRACEFUL", "WITHOUT_COORDINATED_SHUTDOWN"})
  @DisplayName("SY-14: the futures of a node that has never joined fail with its ActorSystem")
  void theFuturesOfANodeThatHasNeverJoinedFail(Ending ending) {
    Mesh mesh = embedded(ending);
    ActorMesh<Echo.Command> service = service(mesh);
    var open =
        Map.of(
            "whenUp", mesh.whenUp(),
            "whenTerminated", mesh.whenTerminated(),
            "events", mesh.events(SnapshotFilter.all(), event -> {}),
            "deliver", service.deliver(new Echo.Speak()),
            "gather", unanswered(service).gather());

    ending.begin(mesh.system());

    open.forEach(OwnTerminationTest::assertTerminated);
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("SY-14: a node does not report the ranks that end with it as failed")
  void aNodeDoesNotReportItsOwnRanksAsFailed(Ending ending) {
    Mesh mesh = embedded(ending);
    ActorMesh<Echo.Command> service = service(mesh);
    OwnedActorMesh<Echo.Command> owned = spawn(join(mesh), WorldSpec.named("own"));
    get(service.ask(Echo.Heard.class, Echo.Recall::new).barrier());
    List<Reply<Echo.Heard>> streamed = new CopyOnWriteArrayList<>();
    var open =
        Map.of(
            "gather", unanswered(owned).gather(),
            "one", unanswered(owned).one(),
            "reduce", unanswered(service).reduce(Echo.Heard.NOTHING, Echo.Heard::followedBy),
            "stream", unanswered(owned).stream((rank, reply) -> streamed.add(reply)),
            "read", unanswered(service).asReplicaRead().gather(),
            "sink", Source.<Echo.Command>never().runWith(service.sink(), mesh.system()),
            "whenFailed", owned.whenFailed());
    get(service.ask(Echo.Heard.class, Echo.Recall::new).barrier());
    assertThat(mesh.whenUp()).succeedsWithin(Waiting.LIMIT);

    ending.begin(mesh.system());

    open.forEach(OwnTerminationTest::assertTerminated);
    assertThat(streamed).isEmpty();
    assertThat(mesh.isReady()).isFalse();
  }

  @Test
  @DisplayName("SY-14: a client whose links have closed does not report the ranks as failed")
  void aClientWithClosedLinksDoesNotReportTheRanksAsFailed() {
    Mesh mesh = attached();
    OwnedActorMesh<Echo.Command> echo = spawn(mesh, WorldSpec.named("closed"));
    CompletableFuture<Gathered<Echo.Heard>> open = unanswered(echo).gather();

    // An ordinary shutdown continues at once, and would race with the failures of the links.
    shutDownUntil(mesh, CoordinatedShutdown.PhaseBeforeActorSystemTerminate());
    get(Links.get(mesh.system()).exit().close(new FailureCause.SenderTerminated()));

    assertTerminated("gather", unanswered(echo).gather());
    assertTerminated("deliver", echo.deliver(new Echo.Speak()));
    assertTerminated("status", echo.status());
    assertTerminated("stop", echo.stop());
    assertTerminated(
        "flow",
        Source.single(1)
            .via(echo.flow(1, any -> unanswered(echo)))
            .runWith(Sink.ignore(), mesh.system()));
    resume.complete(Done.getInstance());
    assertTerminated("the open gather", open);
  }

  @Test
  @DisplayName("SY-14: a world that stops with its creator is not reported as failed to it")
  void aWorldThatStopsWithItsCreatorIsNotReportedAsFailed() {
    Mesh mesh = attached();
    OwnedActorMesh<Echo.Command> echo =
        spawn(mesh, WorldSpec.named("tied").withStopOnCreatorExit());
    CompletableFuture<Gathered<Echo.Heard>> open = unanswered(echo).gather();

    shutDownUntil(mesh, CoordinatedShutdown.PhaseServiceUnbind());

    assertTerminated("gather", open);
  }

  @Test
  @DisplayName("SY-14: the application's last requests have their usual results and failures")
  void theLastRequestsHaveTheirUsualOutcomes() {
    Mesh mesh = join(embedded(Ending.GRACEFUL));
    World world = get(mesh.createWorld(WorldSpec.named("last").withLocalProcs()));
    ActorMesh<Echo.Command> echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));

    shutDownUntil(mesh, CoordinatedShutdown.PhaseServiceRequestsDone());

    assertThat(get(echo.ask(Echo.Heard.class, Echo.Recall::new).one()).rank()).isZero();
    assertThat(get(unanswered(world.actors("nobody", Echo.Command.class)).gather()).failures())
        .hasSize(1);
  }

  @Test
  @DisplayName("SY-14: a reply still counts, also an error, while the node stops its ranks")
  void aReplyStillCountsInTheLatePhases() {
    Mesh server = local.mesh();
    var spec = ServiceSpec.of("refusing", "part=1", Refuse.class, spawn -> refusing());
    server.service(spec);
    Mesh mesh = attached();
    Ask<String> refused = mesh.service(spec).askWithStatus(String.class, Refuse::new);
    ActorMesh<Echo.Command> echo = spawn(mesh, WorldSpec.named("late"));

    shutDownUntil(mesh, CoordinatedShutdown.PhaseClusterShardingShutdownRegion());

    assertThat(get(echo.ask(Echo.Heard.class, Echo.Recall::new).one()).rank()).isZero();
    assertThat(get(refused.gather()).failures()).singleElement().asString().contains("sold out");
  }

  @Test
  void aFutureThatHasEndedIsNotKeptUntilTheTermination() {
    var snapshot = new WeakReference<>(get(local.mesh().snapshot(SnapshotFilter.all())));

    Waiting.until(
        "the collection of the result",
        () -> {
          System.gc();
          return snapshot.refersTo(null);
        });
  }

  private static void assertTerminated(String what, CompletionStage<?> future) {
    assertThatThrownBy(() -> get(what, future), what)
        .isInstanceOfSatisfying(
            MeshException.class,
            failure ->
                assertThat(failure.isSystemTerminated()).as("%s: %s", what, failure).isTrue())
        .hasMessageContaining("was terminated");
  }

  /** Begins the shutdown, and returns when it waits in this phase for {@link #resume}. */
  private void shutDownUntil(Mesh mesh, String phase) {
    CompletableFuture<Done> reached = new CompletableFuture<>();
    CoordinatedShutdown.get(mesh.system())
        .addTask(
            phase,
            "pause",
            () -> {
              reached.complete(Done.getInstance());
              return resume;
            });
    mesh.system().terminate();
    get(reached);
  }

  private Mesh embedded(Ending ending) {
    ActorSystem<Void> node =
        ActorSystem.create(
            Behaviors.empty(),
            "app",
            ConfigFactory.parseString(SETTINGS + ending.settings())
                .withFallback(ConfigFactory.load()));
    nodes.add(node);
    return Mesh.get(node);
  }

  private static Mesh join(Mesh mesh) {
    Cluster.get(mesh.system()).manager().tell(Join.create(mesh.system().address()));
    get(mesh.whenUp());
    return mesh;
  }

  private Mesh attached() {
    ActorSystem<Void> client = outside.client("remote", Ending.GRACEFUL.settings());
    return get(Mesh.attach(client, List.of(local.mesh().address())));
  }

  private static ActorMesh<Echo.Command> service(Mesh mesh) {
    return mesh.service(
        ServiceSpec.of(
                "echo",
                "shard=2",
                Echo.Command.class,
                spawn -> Echo.create(spawn, new Echo.Params(-1)))
            .withReplicas(1));
  }

  private static OwnedActorMesh<Echo.Command> spawn(Mesh mesh, WorldSpec spec) {
    World world = get(mesh.createWorld(spec.withLocalProcs()));
    return get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
  }

  private static Ask<Echo.Heard> unanswered(ActorMesh<Echo.Command> members) {
    return members.ask(Echo.Heard.class, Echo.StaySilent::new).withTimeout(LONG);
  }

  private static Behavior<Refuse> refusing() {
    return Behaviors.receiveMessage(request -> {
      request.replyTo().tell(StatusReply.error("sold out"));
      return Behaviors.same();
    });
  }
}
