package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Nodes of an application start while one of their seed nodes runs outside their cluster. */
@Tag("faults")
class SecondClusterTest {
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical.hostname = "127.0.0.1"
      akka.cluster.downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
      akka.cluster.jmx.enabled = off
      akka.cluster.seed-node-timeout = 1s
      """;

  private final int first = ReservedPorts.next();
  private final int second = ReservedPorts.next();
  private final List<ActorSystem<Void>> nodes = new ArrayList<>();
  private final Queue<String> logged = new ConcurrentLinkedQueue<>();
  private final Logger log = (Logger) LoggerFactory.getLogger("io.rankmesh");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          logged.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    log.addAppender(appender);
  }

  @AfterEach
  void stop() {
    log.detachAppender(appender);
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName("SY-8: a second cluster gets no mesh until the first has stopped")
  void aSecondClusterGetsNoMeshUntilTheFirstHasStopped() {
    ActorSystem<Void> old = start(second, List.of(address(second)), MeshRoles.SYSTEM);
    get(Mesh.get(old).whenUp());
    ActorSystem<Void> wrong = start(first, List.of(address(first)));
    ActorSystem<Void> follower = startInClusterOf(wrong, MeshRoles.SYSTEM, MeshRoles.HOST);
    ActorSystem<Void> host = startInClusterOf(wrong, MeshRoles.HOST);

    awaitWarning("starts no rank and is not ready", second);
    assertThat(List.of(follower, host)).noneMatch(node -> Mesh.get(node).isReady());
    get(Mesh.get(startInClusterOf(old, MeshRoles.HOST)).whenUp());
    assertThat(Mesh.get(follower).whenUp()).isNotDone();

    old.terminate();

    get(Mesh.get(follower).whenUp());
    Waiting.until("the readiness of the host", Mesh.get(host)::isReady);
  }

  @Test
  @DisplayName("SY-8: the first seed begins no mesh beside a paused seed")
  void theFirstSeedBeginsNoMeshBesideAPausedSeed() throws IOException {
    ActorSystem<Void> node;
    // Like the port of a paused JVM, this one accepts connections, and nothing replies.
    try (var _ = new ServerSocket(second, /* backlog= */ 50, InetAddress.getLoopbackAddress())) {
      node = start(first, bothSeeds(), MeshRoles.SYSTEM);

      awaitWarning("To go on without them", second);
      assertThat(Mesh.get(node).isReady()).isFalse();
    }

    get(Mesh.get(node).whenUp());
  }

  @Test
  void aSeedAtLocalhostIsNoSecondCluster() {
    List<String> seeds = List.of(address(first).replace("127.0.0.1", "localhost"));

    ActorSystem<Void> seed = start(first, seeds, MeshRoles.HOST);
    get(Mesh.get(start(second, seeds, MeshRoles.SYSTEM)).whenUp());

    Waiting.until("the readiness of the seed", Mesh.get(seed)::isReady);
  }

  @Test
  void aSeedThatIsLookingForAClusterDelaysNobody() {
    int absent = ReservedPorts.next();
    ActorSystem<Void> looking = start(second, List.of(address(absent)));

    get(Mesh.get(start(first, bothSeeds(), MeshRoles.SYSTEM)).whenUp());

    assertThat(Cluster.get(looking).selfMember().status()).isEqualTo(MemberStatus.removed());
  }

  @Test
  @DisplayName("SY-8: the smaller of two meshes gives way with all its nodes once the seeds meet")
  void theSmallerOfTwoMeshesGivesWayWithAllItsNodesOnceTheSeedsMeet() {
    ActorSystem<Void> small = start(first, bothSeeds(), MeshRoles.SYSTEM);
    get(Mesh.get(small).whenUp());
    // The second seed was absent so far. These nodes don't list the first, so they begin a mesh.
    int third = ReservedPorts.next();
    ActorSystem<Void> large = start(third, List.of(address(third)), MeshRoles.SYSTEM);
    ActorSystem<Void> host = start(ReservedPorts.next(), List.of(address(first)), MeshRoles.HOST);
    ActorSystem<Void> other = start(ReservedPorts.next(), List.of(address(third)), MeshRoles.HOST);
    ActorSystem<Void> last = start(ReservedPorts.next(), List.of(address(third)), MeshRoles.HOST);
    List.of(large, host, other, last).forEach(node -> get(Mesh.get(node).whenUp()));

    ActorSystem<Void> seed = start(second, List.of(address(third)), MeshRoles.HOST);
    get(Mesh.get(seed).whenUp());

    get("the end of the first seed", small.getWhenTerminated());
    get("the end of its host", host.getWhenTerminated());
    assertThat(logged)
        .filteredOn(it -> it.contains("The cluster of " + address(third) + " stays"))
        .hasSize(2);
    assertThat(List.of(large, other, last, seed)).allMatch(node -> Mesh.get(node).isReady());
  }

  private void awaitWarning(String text, int seed) {
    Waiting.until(
        "the warning",
        () -> logged.stream().anyMatch(it -> it.contains(text) && it.contains(":" + seed)));
  }

  /** Starts a node that lists both seeds, and has joined this one. */
  private ActorSystem<Void> startInClusterOf(ActorSystem<Void> seed, String... roles) {
    int own = seed.address().getPort().orElseThrow();
    // Akka would join the seed that replies first. It never replies under another system's name.
    String other = "akka://other@127.0.0.1:" + (own == first ? second : first);
    ActorSystem<Void> node = start(ReservedPorts.next(), List.of(address(own), other), roles);
    Waiting.until("the join", () -> Cluster.get(node).selfMember().status() == MemberStatus.up());
    return node;
  }

  private ActorSystem<Void> start(int port, List<String> seeds, String... roles) {
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    "akka.cluster.roles", List.of(roles),
                    "akka.remote.artery.canonical.port", port,
                    "akka.cluster.seed-nodes", seeds))
            .withFallback(ConfigFactory.parseString(SETTINGS))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", config);
    nodes.add(node);
    return node;
  }

  private List<String> bothSeeds() {
    return List.of(address(first), address(second));
  }

  private String address(int port) {
    return "akka://shop@127.0.0.1:" + port;
  }
}
