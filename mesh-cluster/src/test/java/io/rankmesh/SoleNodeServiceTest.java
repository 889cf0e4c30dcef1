package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.serialization.JSerializer;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service in an application with a single node, which is both the sender and the host. */
class SoleNodeServiceTest {
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.actor.serializers.broken = "%s"
      akka.actor.serialization-bindings { "%s" = broken }
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster { roles = [mesh-system, mesh-host], jmx.enabled = off }
      akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 1h
      akka.coordinated-shutdown.run-by-actor-system-terminate = on
      mesh.link.delivery-timeout = 1h
      """
          .formatted(BrokenSerializer.class.getName(), Unreadable.class.getName());

  static final ActorType<Object, String> SLOW =
      ActorType.of("slow", Object.class, String.class, (spawn, none) -> stoppingAtPing())
          .withStopMessage("finish");

  private ActorSystem<Void> node;

  record Ping(ActorRef<String> replyTo) implements MeshSerializable {}

  record Unreadable() {}

  /** Blocks each read until the test permits it, and then throws an Error. */
  public static final class BrokenSerializer extends JSerializer {
    static final Semaphore READS = new Semaphore(0);

    @Override
    public int identifier() {
      return 77123;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object message) {
      return new byte[1];
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, Class<?> type) {
      READS.acquireUninterruptibly();
      throw new AssertionError("corrupt");
    }
  }

  @AfterEach
  void stop() {
    node.terminate();
    get(node.getWhenTerminated());
  }

  @Test
  void aSerializerThatBlocksOrThrowsHangsNoAsk() {
    ActorMesh<Object> service = declare("");
    formCluster(service);
    CompletableFuture<Done> bad = service.deliver(new Unreadable());
    Waiting.until("the read", BrokenSerializer.READS::hasQueuedThreads);

    Ask<String> ping = service.ask(String.class, Ping::new);
    assertThat(get(ping.withTimeout(Duration.ofMillis(1)).gather()).failures()).hasSize(1);
    BrokenSerializer.READS.release();

    assertThatThrownBy(() -> get(bad)).hasMessageContaining("corrupt");
    assertThat(get(ping.one())).isEqualTo("pong");
  }

  @Test
  void theRecorderStartsOnlyWhenTheHistoryIsRead() {
    formCluster(declare("mesh.history.sample-interval = 100ms"));
    assertThat(node.printTree()).doesNotContain("-> recorder");

    Waiting.until(
        "a sample of the service's usage",
        () ->
            !get(Mesh.get(node).admin().usage(new WorldId("echo"), Optional.empty()))
                .ranks()
                .isEmpty());

    assertThat(node.printTree()).contains("-> recorder");
  }

  @Test
  void aWorldBesideTheServicesIsRecordedBeforeAnyoneReadsTheHistory() {
    formCluster(declare(""));
    Mesh mesh = Mesh.get(node);

    get(
        get(mesh.createWorld(WorldSpec.named("batch").withShape("rank=1").withLocalProcs()))
            .stop());

    assertThat(get(mesh.admin().finishedWorlds()))
        .extracting(world -> world.last().world().name())
        .containsExactly("batch");
  }

  @Test
  void aCopyOfTheMeshKnowsWhatTheOriginalHasDeclared() {
    formCluster(declare(""));
    Mesh.get(node).service("index", "part=2", Object.class, spawn -> Behaviors.ignore());
    Mesh copy = Mesh.get(node).onClose(() -> {});

    assertThatThrownBy(
            () -> copy.service("index", "part=3", Object.class, spawn -> Behaviors.ignore()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void errorsNameTheShardTheReplicaAndTheNodeOfAMember() {
    formCluster(declare(""));
    ActorMesh<Object> index =
        Mesh.get(node)
            .service(
                ServiceSpec.of(
                        "index",
                        "part=2",
                        Object.class,
                        spawn ->
                            Behaviors.<Object>receiveMessage(any -> {
                              throw new IllegalStateException("corrupt");
                            }))
                    .withReplicas(2));
    ActorMesh<Object> shard = index.slice("part", 1);
    String here = "node " + node.address().hostPort().replaceFirst(".*@", "");

    // One node has room for only one of the two replicas.
    assertThat(get(shard.ask(String.class, Ping::new).gather()).failures())
        .singleElement()
        .asString()
        .startsWith("index[1] (shard 1, replica 0, " + here + "): ")
        .contains("corrupt");
    assertThat(get(shard.replica(1).ask(String.class, Ping::new).gather()).failures())
        .singleElement()
        .asString()
        .startsWith("index[3] (shard 1, replica 1): ");
    assertThatThrownBy(() -> get(shard.replica(1).deliver("update")))
        .hasMessageContaining("index[3] (shard 1, replica 1): a ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itsShutdownWaitsForNoSuccessor(boolean hasStarted) {
    ActorMesh<Object> service =
        declare("akka.coordinated-shutdown.phases.service-stop.timeout = 1h");
    if (hasStarted) {
      formCluster(service);
    }
    CompletableFuture<Undeliverable> returned = new CompletableFuture<>();
    in(
        CoordinatedShutdown.PhaseBeforeClusterShutdown(),
        () -> service.withReturnHandler(returned::complete).cast("late"));

    node.terminate();

    assertThat(get(returned).cause()).isInstanceOf(FailureCause.SenderTerminated.class);
  }

  @Test
  @Tag("slow")
  void aMemberMayFinishAsLateAsAnEntityOfSharding() {
    ActorMesh<Object> service =
        declare("akka.coordinated-shutdown.phases.before-cluster-shutdown.timeout = 1s");
    formCluster(service);
    var slow = ServiceSpec.of("slow", "part=1", Object.class, spawn -> stoppingAtPing());

    assertFinishesInThePhaseOfSharding(Mesh.get(node).service(slow.withStopMessage("finish")));
  }

  @Test
  @DisplayName("SA-26: a service that is stopped starts again only when its stuck member has ended")
  void aStuckMemberOutlastsTheStopOfItsWorld() {
    formCluster(declare(""));
    CountDownLatch entered = new CountDownLatch(1);
    CompletableFuture<Done> database = new CompletableFuture<>();
    Behavior<Ping> member =
        Behaviors.receiveMessage(ping -> {
          entered.countDown();
          database.join();
          ping.replyTo().tell("pong");
          return Behaviors.same();
        });
    Mesh mesh = Mesh.get(node);
    ActorMesh<Ping> ledger = mesh.service("ledger", "part=1", Ping.class, spawn -> member);
    WorldId world = new WorldId("ledger");
    try {
      ledger.cast(new Ping(node.ignoreRef()));
      Waiting.await(entered);

      assertThat(get(mesh.stop(List.of(world), Duration.ZERO)).unresponsive()).hasSize(1);
      assertThat(get(mesh.snapshot(SnapshotFilter.world(world))).worlds()).isEmpty();
      Ask<String> hurried = ledger.ask(String.class, Ping::new).withTimeout(Duration.ofMillis(10));
      Waiting.untilAsserted(
          () -> assertThatThrownBy(() -> get(hurried.one())).hasMessageContaining("interrupt"));
    } finally {
      database.complete(Done.getInstance());
    }

    assertThat(get(ledger.ask(String.class, Ping::new).one())).isEqualTo("pong");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName(
      "SA-46: at its stop, a member can still ask a service that was declared before its own")
  void servicesStopInReverseOrder(boolean outlastsThePhase) {
    ActorMesh<Object> echo =
        declare(
            "akka.coordinated-shutdown.phases.service-stop.timeout = "
                + (outlastsThePhase ? "1s" : "1h"));
    formCluster(echo);
    CompletableFuture<Done> mayWrite = new CompletableFuture<>();
    in(
        outlastsThePhase
            ? CoordinatedShutdown.PhaseBeforeClusterShutdown()
            : CoordinatedShutdown.PhaseServiceStop(),
        () -> mayWrite.complete(Done.done()));
    CompletableFuture<String> last = new CompletableFuture<>();
    Behavior<Object> batcher =
        Behaviors.receive(Object.class)
            .onMessageEquals(
                "finish",
                () -> {
                  get(mayWrite);
                  for (int row = 0; row < 1000; row++) {
                    get(echo.ask(String.class, Ping::new).one());
                  }
                  last.complete(get(echo.ask(String.class, Ping::new).one()));
                  return Behaviors.stopped();
                })
            .build();
    var spec = ServiceSpec.of("batcher", "part=1", Object.class, spawn -> batcher);
    get(Mesh.get(node).service(spec.withStopMessage("finish")).deliver("row"));

    node.terminate();

    assertThat(get(last)).isEqualTo("pong");
  }

  @Test
  @Tag("slow")
  void withoutAControlPlaneNoServiceWaitsForItsTurn() {
    ActorSystem<Void> controlPlane = create("akka.cluster.roles = [mesh-system]");
    Mesh.get(controlPlane);
    Cluster.get(controlPlane).manager().tell(Join.create(controlPlane.address()));
    ActorMesh<Object> echo =
        declare(
            """
            akka.cluster.roles = [mesh-host]
            akka.coordinated-shutdown.phases.service-stop.timeout = 1s
            mesh.client.grace-period = 1h
            """);
    Cluster.get(node).manager().tell(Join.create(controlPlane.address()));
    ActorMesh<Object> later =
        Mesh.get(node).service("later", "part=1", Object.class, spawn -> Behaviors.ignore());
    get(echo.deliver("row"));
    get(later.deliver("row"));
    controlPlane.terminate();
    get(controlPlane.getWhenTerminated());

    node.terminate();

    assertThat(node.getWhenTerminated()).succeedsWithin(Waiting.LIMIT);
  }

  private static Behavior<Object> stoppingAtPing() {
    return Behaviors.receive(Object.class)
        .onMessage(
            Ping.class,
            ping -> {
              ping.replyTo().tell("finished");
              return Behaviors.stopped();
            })
        .build();
  }

  private void assertFinishesInThePhaseOfSharding(ActorMesh<Object> slow) {
    get(slow.deliver("work"));
    ActorRef<Object> member = get(slow.member(0));
    CompletableFuture<String> finished = new CompletableFuture<>();
    CoordinatedShutdown.get(node)
        .addTask(
            CoordinatedShutdown.PhaseBeforeClusterShutdown(),
            "use-up-the-phase",
            () -> new CompletableFuture<Done>());
    in(
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
        () ->
            AskPattern.<Object, String>ask(member, Ping::new, Waiting.LIMIT, node.scheduler())
                .thenAccept(finished::complete));

    node.terminate();

    assertThat(get(finished)).isEqualTo("finished");
  }

  /** No control plane hands such a rank over, so its host stops it by itself. */
  @Test
  @Tag("slow")
  void aMemberOfARankThatCannotRestartMayFinishAsLate() {
    formCluster(declare("akka.coordinated-shutdown.phases.before-cluster-shutdown.timeout = 1s"));
    World world = get(Mesh.get(node).createWorld(WorldSpec.named("owned").withLocalProcs()));

    assertFinishesInThePhaseOfSharding(get(world.spawn("slow", SLOW, "")));
  }

  private static ActorSystem<Void> create(String settings) {
    return ActorSystem.create(
        Behaviors.empty(),
        "app",
        ConfigFactory.parseString(SETTINGS + settings).withFallback(ConfigFactory.load()));
  }

  private ActorMesh<Object> declare(String settings) {
    node = create(settings);
    return Mesh.get(node)
        .service(
            "echo",
            "part=1",
            Object.class,
            spawn ->
                Behaviors.receive(Object.class)
                    .onMessage(
                        Ping.class,
                        ping -> {
                          ping.replyTo().tell("pong");
                          return Behaviors.same();
                        })
                    .build());
  }

  private void formCluster(ActorMesh<Object> service) {
    Cluster.get(node).manager().tell(Join.create(node.address()));
    get(service.ask(String.class, Ping::new).one());
  }

  private void in(String phase, Runnable task) {
    CoordinatedShutdown.get(node)
        .addTask(
            phase,
            "test",
            () -> {
              task.run();
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }
}
