package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.downing.LeaseSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest {
  private static final String STABLE_AFTER = "akka.cluster.split-brain-resolver.stable-after";

  @Test
  void settingsOfTheProgramOverrideTheApplication() {
    Config config =
        NodeConfig.withRoles(MeshRoles.HOST)
            .withAddress("127.0.0.1", 4711)
            .withSeeds(List.of("akka://mesh@127.0.0.1:25520"))
            .over(ConfigFactory.parseString("akka.remote.artery.canonical.port = 1"));
    assertThat(config.getInt("akka.remote.artery.canonical.port")).isEqualTo(4711);
    assertThat(config.getStringList("akka.cluster.roles")).containsExactly("mesh-host");
  }

  @Test
  void aControlPlaneNodeFindsItselfAmongSeedsAtLocalhost() {
    List<String> seeds = List.of("localhost:1", "localhost:2", "localhost:3");

    for (String host : List.of("127.0.0.1", "localhost")) {
      Config config =
          NodeConfig.withRoles(MeshRoles.SYSTEM).withAddress(host, 2).withSeeds(seeds).load();

      assertThat(config.getStringList("akka.cluster.seed-nodes"))
          .hasSize(3)
          .contains("akka://mesh@" + host + ":2");
      assertThat(config.getInt("mesh.control-plane-nodes")).isEqualTo(3);
    }
  }

  @Test
  void theApplicationOverridesTheProgramsTuning() {
    Config config =
        NodeConfig.withRoles()
            .over(ConfigFactory.parseString("akka.cluster.gossip-interval = 500ms"));
    assertThat(config.getDuration("akka.cluster.gossip-interval").toMillis()).isEqualTo(500);
    assertThat(config.getDuration("akka.cluster.leader-actions-interval").toMillis())
        .isEqualTo(200);
  }

  @Test
  void aProgramIsAClusterNodeWithoutJavaSerialization() {
    Config config = NodeConfig.withRoles().load();
    assertThat(config.getString("akka.actor.provider")).isEqualTo("cluster");
    assertThat(config.getBoolean("akka.actor.allow-java-serialization")).isFalse();
    assertThat(config.getString("akka.cluster.downing-provider-class")).endsWith("MeshDowning");
  }

  @Test
  void aMessageHasRoomForOneGibibyteOfData() {
    assertThat(NodeConfig.detached().load().getBytes("mesh.max-message-size"))
        .isGreaterThan(1L << 30);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "mesh.tolerated-silence = 10m", STABLE_AFTER + " = 10m"})
  void aHandshakeOutlastsEachPauseThatIsTolerated(String settings) {
    Config config = NodeConfig.withRoles().over(ConfigFactory.parseString(settings));
    Config akka = config.getConfig("akka");
    Duration watch = akka.getDuration("remote.watch-failure-detector.acceptable-heartbeat-pause");

    assertThat(akka.getDuration("remote.artery.advanced.handshake-timeout")).isGreaterThan(watch);
    assertThat(watch).isGreaterThan(LeaseSettings.from(config).expiry());
  }

  @Test
  void aProgramWritesSeveralLargeMessagesAtOnce() {
    Config writes =
        NodeConfig.withRoles().load().getConfig("akka.remote.artery.advanced.materializer.io.tcp");
    assertThat(writes.getBytes("write-buffer-size")).isEqualTo(128 * 1024);
    assertThat(writes.hasPath("coalesce-writes")).isTrue(); // one of Akka's other settings there
  }

  @Test
  @DisplayName("SY-8: a cluster without seeds works with a majority of the control plane nodes")
  void aClusterWithoutSeedsNeedsAMajority() {
    String needed = "akka.cluster.role.mesh-system.min-nr-of-members";
    Config five = ConfigFactory.parseString("mesh.control-plane-nodes = 5");
    NodeConfig system = NodeConfig.withRoles(MeshRoles.SYSTEM);

    assertThat(system.load().hasPath(needed)).isFalse();
    assertThat(system.withDiscovery("dns:mesh").load().getInt(needed)).isEqualTo(2);
    assertThat(system.over(five).getInt(needed)).isEqualTo(3);
    assertThat(system.withSeeds(List.of()).over(five).getInt(needed)).isEqualTo(3);
  }

  @Test
  @DisplayName("SY-8: the seeds of a standalone mesh are its control plane nodes")
  void theSeedsAreTheControlPlaneNodes() {
    assertThat(nodes("akka://mesh@a:1", "akka://mesh@self:1", "akka://mesh@c:1")).isEqualTo(3);
    assertThat(nodes("akka://mesh@a:1", "akka://mesh@c:1")).isEqualTo(1);
    assertThat(nodes("akka://shop@a:1", "akka://shop@self:1")).isEqualTo(1);
  }

  @Test
  @DisplayName(
      "SA-19: an even number of control plane nodes is refused, but a host may have two seeds")
  void refusesAnEvenNumber() {
    String[] seeds = {"akka://mesh@a:1", "akka://mesh@self:1"};
    Config four = ConfigFactory.parseString("mesh.control-plane-nodes = 4");

    assertThatThrownBy(() -> nodes(seeds)).hasMessageContainingAll("2 is even", "1 or 3", "seeds");
    assertThatThrownBy(() -> NodeConfig.withRoles(MeshRoles.SYSTEM).over(four))
        .hasMessageContainingAll("mesh.control-plane-nodes", "4 is even", "3 or 5");
    NodeConfig.withRoles(MeshRoles.HOST).withAddress("self", 1).withSeeds(List.of(seeds)).load();
  }

  private static int nodes(String... seeds) {
    return NodeConfig.withRoles(MeshRoles.SYSTEM)
        .withAddress("self", 1)
        .withSeeds(List.of(seeds))
        .load()
        .getInt("mesh.control-plane-nodes");
  }

  @Test
  @DisplayName("SY-8: nodes that discover each other gossip less, unless set otherwise")
  void discoveredNodesGossipLess() {
    String interval = "akka.cluster.gossip-interval";
    NodeConfig host = NodeConfig.withRoles(MeshRoles.HOST);
    assertThat(host.over(ConfigFactory.empty()).getDuration(interval))
        .isEqualTo(Duration.ofMillis(200));

    host = host.withDiscovery("dns:mesh");
    assertThat(host.over(ConfigFactory.empty()).getDuration(interval))
        .isEqualTo(Duration.ofSeconds(1));
    Config own = ConfigFactory.parseString(interval + " = 2s");
    assertThat(host.over(own).getDuration(interval)).isEqualTo(Duration.ofSeconds(2));
  }

  @ParameterizedTest
  @DisplayName(
      "SY-3: a silent node is suspected within seconds, and removed after the tolerated silence")
  @ValueSource(ints = {3, 10, 75, 600})
  void oneSettingSaysHowLongSilenceIsTolerated(int seconds) {
    Config config =
        NodeConfig.withRoles(MeshRoles.HOST)
            .over(ConfigFactory.parseString("mesh.tolerated-silence = " + seconds + "s"));
    Duration suspected =
        config.getDuration("akka.cluster.failure-detector.acceptable-heartbeat-pause");

    assertThat(suspected).isLessThanOrEqualTo(Duration.ofSeconds(3));
    assertThat(suspected.plus(config.getDuration(STABLE_AFTER))).hasSeconds(seconds);
    assertThat(LeaseSettings.from(config).duration()).hasSeconds(seconds);
  }

  @Test
  void theResolverOfAnApplicationKeepsItsTimes() {
    Config config =
        NodeConfig.withRoles(MeshRoles.HOST)
            .withSeeds(List.of("akka://shop@a:1"))
            .over(ConfigFactory.empty());

    assertThat(config.getDuration(STABLE_AFTER))
        .isEqualTo(ConfigFactory.defaultReference().getDuration(STABLE_AFTER));
  }

  @Test
  void debuggingOverridesTheTimeoutsOfTheApplication() {
    String timeout = "mesh.client.ask-timeout";
    Config config =
        NodeConfig.detached()
            .over(ConfigFactory.parseString(timeout + " = 3s, mesh.debug.enabled = on"));

    assertThat(config.getDuration(timeout)).isGreaterThan(Duration.ofHours(1));
  }

  @Test
  void theApplicationOverridesADerivedTimeout() {
    Config config = NodeConfig.withRoles().over(ConfigFactory.parseString(STABLE_AFTER + " = 3s"));

    assertThat(config.getDuration(STABLE_AFTER)).isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void aSilenceOfZeroIsRefusedByName() {
    assertThatThrownBy(() ->
            NodeConfig.withRoles().over(ConfigFactory.parseString("mesh.tolerated-silence = 0s")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("mesh.tolerated-silence");
  }

  @Test
  @DisplayName("SA-19: the first seed node waits longer than the others before it forms a cluster")
  void theFirstSeedWaitsForTheOthers() {
    List<String> seeds =
        List.of(
            "akka://mesh@127.0.0.1:4711",
            "akka://mesh@127.0.0.1:4712",
            "akka://mesh@127.0.0.1:4713");

    assertThat(seedTimeout(4711, seeds)).isEqualTo(Duration.ofSeconds(5));
    assertThat(seedTimeout(4712, seeds)).isEqualTo(Duration.ofSeconds(1));
  }

  private static Duration seedTimeout(int port, List<String> seeds) {
    return NodeConfig.withRoles(MeshRoles.SYSTEM)
        .withAddress("127.0.0.1", port)
        .withSeeds(seeds)
        .load()
        .getDuration("akka.cluster.seed-node-timeout");
  }

  @Test
  @DisplayName("SY-3: without TCP ports, a program uses the failure detector of Akka")
  void aProgramWithoutTcpPorts() {
    String detector = "akka.cluster.failure-detector.implementation-class";
    NodeConfig node = NodeConfig.withRoles(MeshRoles.HOST);

    assertThat(node.over(ConfigFactory.empty()).getString(detector))
        .isEqualTo("io.rankmesh.internal.downing.ProbingFailureDetector");
    assertThat(
            node.over(ConfigFactory.parseString("akka.remote.artery.transport = aeron-udp"))
                .getString(detector))
        .isEqualTo("akka.remote.PhiAccrualFailureDetector");
  }

  @ParameterizedTest
  @ValueSource(strings = {"fd00::a", "[fd00::a]", "FD00:0:0:0:0:0:0:000A"})
  void aNodeFindsItselfAmongItsSeedsInAnyFormOfItsIpv6Address(String host) {
    Config config =
        NodeConfig.withRoles(MeshRoles.SYSTEM)
            .withAddress(host, 7)
            .over(
                ConfigFactory.parseString(
                    "akka.cluster.seed-nodes = [\"akka://mesh@[fd00:0::a]:7\"]"));

    assertThat(DiscoverySettings.hostAndPort(config)).isEqualTo("[fd00::a]:7");
    assertThat(DiscoverySettings.seedIndex(config)).isZero();
  }

  @Test
  void seedsFromSystemPropertiesKeepTheirNumberedKeys() {
    String first = "akka.cluster.seed-nodes.0";
    Config config =
        NodeConfig.detached().over(ConfigFactory.parseMap(Map.of(first, "akka://mesh@[0::1]:7")));

    assertThat(config.getString(first)).isEqualTo("akka://mesh@[::1]:7");
  }
}
