package io.rankmesh.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.cluster.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.launch.MeshNode;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.TestKits;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DowningCheckTest {
  @Test
  @DisplayName("SY-3: the default settings of the mesh's programs pass the check")
  void theProgramsOwnSettingsAreFine() {
    assertThat(DowningCheck.complaints(NodeConfig.withRoles().load())).isEmpty();
    assertThat(DowningCheck.complaints(NodeConfig.withRoles().load())).isEmpty();
  }

  @Test
  @DisplayName("Akka's split brain resolver passes the check")
  void akkasResolverIsFine() {
    Config config =
        ConfigFactory.parseString(
                "akka.cluster.downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider")
            .withFallback(ConfigFactory.defaultReference());

    assertThat(DowningCheck.complaints(config)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "akka.cluster.downing-provider-class = \"\", is empty",
    "akka.cluster.run-coordinated-shutdown-when-down = off, ranks may keep running"
  })
  @DisplayName("settings that remove no node, or do not stop a removed host, are reported")
  void otherSettingsFailTheCheck(String setting, String complaint) {
    Config config = NodeConfig.withRoles(MeshRoles.HOST).over(ConfigFactory.parseString(setting));

    assertThat(DowningCheck.complaints(config)).singleElement().asString().contains(complaint);
  }

  @Test
  @DisplayName("SY-3: a node without a downing provider logs a warning when it starts the mesh")
  void logsAWarningAtTheStart() {
    ActorTestKit node =
        ActorTestKit.create(
            Addresses.SYSTEM_NAME,
            TestKits.patient(
                NodeConfig.withRoles(MeshRoles.CLIENT)
                    .withAddress("127.0.0.1", 0)
                    .over(
                        ConfigFactory.parseString("akka.cluster.downing-provider-class = \"\"")
                            .withFallback(ConfigFactory.defaultApplication()))));
    try {
      LoggingTestKit.warn("akka.cluster.downing-provider-class is empty")
          .expect(node.system(), () -> MeshNode.get(node.system()));
    } finally {
      node.shutdownTestKit();
    }
  }

  @Test
  @DisplayName("SA-19: the control plane of a lost node is replaced soon after its removal")
  void theControlPlaneIsReplacedSoonAfterARemoval() {
    ActorTestKit node =
        ActorTestKit.create(
            Addresses.SYSTEM_NAME,
            TestKits.patient(
                NodeConfig.withRoles(MeshRoles.CLIENT).withAddress("127.0.0.1", 0).load()));
    try {
      assertThat(Cluster.get(node.system()).downingProvider().downRemovalMargin().toMillis())
          .isBetween(1L, 500L);
    } finally {
      node.shutdownTestKit();
    }
  }
}
