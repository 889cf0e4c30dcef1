package io.rankmesh.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.agent.TestProcAgent;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ResourceMessage.GetState;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.system.TestSystemActor;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestActorMesh;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the examples in the Javadoc of the API packages. */
@MeshTest
class PackageExamplesTest {
  private static final List<String> NOT_API = List.of("internal", "cli", "agent", "system");
  private static final ActorTestKit kit = TestKits.create(ManualTime.config());

  record Params(String salutation) implements MeshSerializable {}

  record Greet(ActorRef<String> replyTo) implements MeshSerializable {}

  static final ActorType<Greet, Params> GREETER =
      ActorType.of(
          "greeter",
          Greet.class,
          Params.class,
          (spawn, params) ->
              Behaviors.receiveMessage(greet -> {
                greet.replyTo().tell(params.salutation() + " from rank " + spawn.rank());
                return Behaviors.same();
              }));

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @ParameterizedTest
  @MethodSource("apiPackages")
  void eachApiPackageHasAnExampleThatATestRuns(Path directory) {
    Documentation.assertJavadocIsPartOf(
        directory.resolve("package-info.java"),
        Path.of("src/test/java/io/rankmesh/it/PackageExamplesTest.java"),
        Path.of("../mesh-http/src/test/java/io/rankmesh/http/MountedRoute.java"),
        Path.of("../mesh-http/src/test/java/io/rankmesh/metrics/MeshMetricsTest.java"),
        Path.of("../mesh-http/src/test/java/io/rankmesh/metrics/service/ServiceMetricsTest.java"),
        Path.of("../examples/shop/src/main/java/com/example/shop/Shop.java"));
  }

  static List<Path> apiPackages() throws IOException {
    List<Path> packages = new ArrayList<>();
    try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of(".."), "mesh-*")) {
      for (Path module : modules) {
        Path root = module.resolve("src/main/java/io/rankmesh");
        if (Files.exists(root)) {
          try (Stream<Path> files = Files.walk(root)) {
            files
                .filter(Files::isRegularFile)
                .map(Path::getParent)
                .distinct()
                .filter(directory ->
                    !NOT_API.contains(root.relativize(directory).getName(0).toString()))
                .forEach(packages::add);
          }
        }
      }
    }
    return packages;
  }

  @Test
  void aWorldRunsActors(Mesh mesh) {
    WorldSpec spec = WorldSpec.named("hello").withShape("slot=2").withProcsPerHost(2);
    World world = mesh.createWorld(spec).join();
    ActorMesh<Greet> greeters = world.spawn("greeter", GREETER, new Params("Hello")).join();
    Gathered<String> replies = greeters.ask(String.class, Greet::new).gather().join();
    world.stop().join();

    assertThat(replies.valuesOrThrow().values()).hasSize(2);
  }

  @Test
  void greetsFromEveryRank(TestMesh mesh) {
    World world = mesh.world("slot=2");
    ActorMesh<Greet> greeters = world.spawn("greeter", GREETER, new Params("Hi")).join();

    Gathered<String> replies = greeters.ask(String.class, Greet::new).gather().join();

    assertEquals(List.of("Hi from rank 0", "Hi from rank 1"), replies.valuesOrThrow().values());
  }

  @Test
  void allRanksGetTheSum(TestMesh mesh) {
    World world = mesh.world("slot=4");

    ValueMesh<Integer> sums =
        Compute.on(world).run(rank -> rank.allReduce(rank.index(), Op.SUM)).join();
    List<Integer> values = sums.values(); // [6, 6, 6, 6] on four ranks

    assertThat(values).containsExactly(6, 6, 6, 6);
  }

  @Test
  void aSnapshotListsTheLiveWorlds(TestMesh test, Mesh mesh) {
    WorldId created = test.world("slot=1").id();

    SystemSnapshot snapshot = mesh.snapshot(SnapshotFilter.all()).join();
    List<WorldId> live =
        snapshot.worlds().stream()
            .filter(world -> world.status() instanceof WorldStatus.Live)
            .map(WorldSnapshot::world)
            .toList();

    assertThat(live).contains(created);
  }

  @Test
  void theLastDimensionVariesFastest() {
    Shape shape = Shape.parse("host=2,gpu=4");
    int rank = shape.rank(1, 2); // 6
    Slice slice = Slice.all(shape).at("host", 1); // ranks 4 to 7

    assertThat(rank).isEqualTo(6);
    assertThat(slice.baseRanks()).containsExactly(4, 5, 6, 7);
  }

  @Test
  void aNewControlPlaneHasNoWorlds() {
    TestSystemActor system = TestSystemActor.spawn(kit);
    TestProbe<SystemSnapshot> caller = kit.createTestProbe();
    system.ref().tell(new SystemMessage.Snapshot(SnapshotFilter.all(), caller.ref()));
    SystemSnapshot snapshot = caller.receiveMessage();

    assertThat(snapshot.worlds()).isEmpty();
  }

  @Test
  void aHostIsToldToStartTheRanks() {
    TestSystemActor system = TestSystemActor.spawn(kit);
    TestProbe<HostMessage> host = system.hostUp("a");
    system.createWorld("train", "gpu=2", 2);
    HostMessage.SpawnProc request = host.expectMessageClass(HostMessage.SpawnProc.class);

    assertThat(request.shape()).hasToString("gpu=2");
  }

  @Test
  void aProcReportsTheStateOfAnActor() {
    TestProcAgent agent = TestProcAgent.spawn(kit, GREETER);
    agent.spawnActor("greeter", GREETER, new Params("Hello"));
    TestProbe<ResourceState> caller = kit.createTestProbe();
    agent.ref().tell(new GetState(new ResourceName("greeter"), caller.ref()));
    Status status = caller.receiveMessage().status(); // Running

    assertThat(status).isEqualTo(new Status.Running());
  }

  @Test
  void oneReplicaOfEachShardReplies() {
    Function<SpawnContext, Behavior<Greet>> behavior =
        spawn ->
            Behaviors.receiveMessage(greet -> {
              greet.replyTo().tell("Hi");
              return Behaviors.same();
            });
    ServiceSpec<Greet> spec =
        ServiceSpec.of("greeter", "shard=2", Greet.class, behavior)
            .withReplicas(2)
            .withMemoryPerRank(1 << 20);

    ActorTestKit node = TestKits.create();
    try (TestActorMesh<Greet> service = TestActorMesh.of(node, spec)) {
      Gathered<String> replies =
          service.handle().ask(String.class, Greet::new).asReplicaRead().gather().join();

      assertThat(replies.valuesOrThrow().values()).containsExactly("Hi", "Hi");
    } finally {
      node.shutdownTestKit();
    }
  }

  @Test
  void anEnvelopeIsAddressedToAPort() {
    ActorId sender = new WorldId("train").proc(0).actor("worker", 0);
    ActorId receiver = new WorldId("train").proc(1).actor("worker", 0);
    MessageEnvelope envelope = MessageEnvelope.of(sender, receiver.inbox(), MessageBody.of("hi"));

    assertThat(envelope.destination().owner()).isEqualTo(receiver);
  }
}
