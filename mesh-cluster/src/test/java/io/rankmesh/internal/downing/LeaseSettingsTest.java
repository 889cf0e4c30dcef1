package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseSettingsTest {
  @ParameterizedTest
  @CsvSource({"mesh-system, 1, 1", "mesh-system, 3, 2", "mesh-system, 5, 3", "mesh-host, 5, 1"})
  @DisplayName(
      "SY-3: a lease lasts as long as a node may be silent, and the control plane nodes set its majority")
  void followsTheClusterSettings(String role, int nodes, int majority) {
    String config =
        """
        akka.cluster.roles = [%s]
        akka.cluster.downing-provider-class = io.rankmesh.internal.downing.MeshDowning
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 3s
        akka.cluster.split-brain-resolver.stable-after = 7s
        mesh.tolerated-outage = 600s
        mesh.control-plane-nodes = %d
        """
            .formatted(role, nodes);

    assertThat(LeaseSettings.from(ConfigFactory.parseString(config)))
        .isEqualTo(Clusters.leases(majority));
  }

  @Test
  @DisplayName("SY-3: a host of a former cluster may also hold its lease for the tolerated outage")
  void aFormerClusterMayExtendLeases() {
    assertThat(Clusters.LEASES.afterLoss(true)).hasSeconds(11);
    assertThat(Clusters.LEASES.afterLoss(false)).hasSeconds(611);
  }

  @Test
  @DisplayName("SA-30: in an application, a lease outlasts the latest decision of Akka's resolver")
  void outlastsTheResolver() {
    assertThat(LeaseSettings.from(ConfigFactory.defaultReference()).duration()).hasSeconds(44);
  }

  @Test
  @DisplayName(
      "SA-30: slower heartbeats mean fewer renewals, but no longer lease than other nodes wait for")
  void followsTheHeartbeatsOfAnApplication() {
    LeaseSettings settings =
        LeaseSettings.from(
            ConfigFactory.parseString("akka.cluster.failure-detector.heartbeat-interval = 4s")
                .withFallback(ConfigFactory.defaultReference()));

    assertThat(settings.duration()).hasSeconds(44);
    assertThat(settings.interval()).hasSeconds(4);
  }
}
