package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assertions.assertEquals;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.Reduced;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.Tally.Add;
import io.rankmesh.testkit.Tally.Params;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Nodes that join and leave a test mesh. Each test ends with three hosts. */
@MeshTest(hosts = 3)
class DeploymentTest {
  @Test
  void theGuideShowsTheTestedService() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/build-a-service.md",
        Path.of("src/test/java/io/rankmesh/testkit/Index.java"),
        Path.of("src/test/java/io/rankmesh/testkit/Catalog.java"),
        Path.of("src/test/java/io/rankmesh/testkit/Batcher.java"),
        Path.of("src/test/java/io/rankmesh/testkit/ReplicatedCatalog.java"),
        Path.of("src/test/java/io/rankmesh/testkit/ReplicatedServiceTest.java"),
        Path.of("src/test/java/io/rankmesh/testkit/DiskIndex.java"),
        Path.of("src/test/java/io/rankmesh/testkit/PooledIndex.java"));
  }

  @Test
  void aRollingUpdateReplacesEveryNode(TestMesh mesh) {
    List<ActorSystem<?>> before = mesh.nodes();

    Set<String> database = ConcurrentHashMap.newKeySet();
    mesh.nodes().forEach(node -> Index.init(node, database));
    ActorMesh<Index.Command> index = Index.init(mesh.system(), database); // only a handle
    index.forKey("x").askWithStatus(Done.class, to -> new Index.Put("x", to)).one().join();

    Config next = ConfigFactory.parseString("akka.cluster.app-version = 2.0.0");
    for (ActorSystem<?> old : mesh.nodes()) {
      Index.init(mesh.join(next), database);
      mesh.leave(old);
    }

    var count = index.ask(Integer.class, Index.Count::new).reduce(0, Integer::sum).join();
    assertEquals(1, count.value());

    assertThat(Index.fill(index, List.of("b", "c"), mesh.system())).isEqualTo(4);
    World service = mesh.mesh().world(new WorldId("index")).join();
    mesh.kill(service, 0);
    Waiting.untilAsserted(() -> {
      var recount = index.ask(Integer.class, Index.Count::new).reduce(0, Integer::sum);
      assertThat(recount).succeedsWithin(Waiting.LIMIT).returns(4, Reduced::value);
    });

    assertThat(before).hasSize(3).allMatch(node -> node.whenTerminated().isCompleted());
    assertThat(mesh.nodes())
        .map(node -> Cluster.get(node).selfMember().appVersion().version())
        .containsExactly("2.0.0", "2.0.0", "2.0.0");
    World world = mesh.world(WorldSpec.named("updated").withShape("host=3,slot=1"));
    get(world.spawn("tally", Tally.TYPE, new Params(0)));
    for (ActorSystem<?> node : mesh.nodes()) {
      Mesh own = Mesh.get(node);
      assertThat(own.address()).isEqualTo(node.address().toString());
      assertThat(world.procs()).anyMatch(proc -> proc.node().equals(own.address()));
      ActorMesh<Add> tallies = get(own.world(world.id())).actors("tally", Add.class);
      get(tallies.ask(Long.class, replyTo -> new Add(1, replyTo)).barrier());
    }
    get(world.stop());
  }

  @Test
  void aNodeJoinsInThePlaceOfOneThatHasLeftWithARank(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("moved").withShape("host=3,slot=1").withRespawn());

    mesh.leave(mesh.nodes().get(0));
    String address = mesh.join().address().toString();

    Waiting.untilAsserted(
        () -> assertThat(world.procs()).anyMatch(proc -> proc.node().equals(address)));
    get(world.stop());
  }

  @Test
  void aNodeLeavesOnceAndRunsItsShutdownTasks(TestMesh mesh) {
    ActorSystem<?> node = mesh.join();
    CompletableFuture<Done> task = new CompletableFuture<>();
    CoordinatedShutdown.get(node)
        .addTask(
            CoordinatedShutdown.PhaseServiceRequestsDone(),
            "application",
            () -> task.completeAsync(Done::getInstance));

    mesh.leave(node);

    assertThat(task).isDone();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> mesh.leave(node))
        .withMessageContaining("is not a running node");
  }

  @Test
  void anIdleHandleFollowsAMoveAfterATakeover() {
    String rareRenewals =
        "mesh.client.advanced.subscription-renewal = 1h, mesh.system.subscription-timeout = 4h";
    try (TestMesh own = TestMesh.start(2, rareRenewals)) {
      Set<String> database = ConcurrentHashMap.newKeySet();
      List<ActorSystem<?>> old = own.nodes();
      old.forEach(node -> Index.init(node, database));
      ActorMesh<Index.Command> busy = Index.init(own.system(), database);
      get(busy.ask(Integer.class, Index.Count::new).barrier());
      ActorMesh<Index.Command> idle = Index.init(own.join(), database);

      for (ActorSystem<?> node : old) {
        own.leave(node);
        get(busy.ask(Integer.class, Index.Count::new).barrier());
      }

      get(idle.ask(Integer.class, Index.Count::new).barrier());
    }
  }

  @Test
  void theFirstNodeCanLeaveAndThenTheLast() {
    try (TestMesh own = TestMesh.start()) {
      WorldId kept = own.world(WorldSpec.named("kept").withShape("slot=1").withRespawn()).id();
      ActorSystem<?> second = own.join();

      own.leave(own.system());

      assertThat(own.system()).isSameAs(second);
      assertThat(get(own.mesh().world(kept)).procs())
          .singleElement()
          .matches(proc -> proc.node().equals(own.mesh().address()));

      own.leave(second);
      own.join();

      assertThat(get(own.mesh().snapshot(SnapshotFilter.all())).worlds()).isEmpty();
    }
  }
}
