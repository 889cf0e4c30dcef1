package io.rankmesh.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.launch.NodeConfig;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The comparison of a node's settings with those of the cluster that it wants to join. */
class ProtocolCheckTest {
  private static final Config NODE = config("0.3.0", 2);

  private static Config config(String release, int protocol) {
    return NodeConfig.withRoles(MeshRoles.HOST)
        .over(
            ConfigFactory.parseString(
                "mesh { release = %s, protocol = %s }".formatted(release, protocol)));
  }

  private static String check(Config other) {
    return new ProtocolCheck().check(other, NODE).toString();
  }

  @Test
  @DisplayName("SY-7: nodes with the same protocol form a cluster, whatever their releases are")
  void acceptsOtherReleases() {
    assertThat(check(config("0.4.0", 2))).isEqualTo("Valid");
  }

  @Test
  @DisplayName("SY-7: a snapshot of another commit and revision may join")
  void acceptsOtherRevisions() {
    Config later = ConfigFactory.parseString("mesh { protocol-revision = 7, commit = abc123 }");

    assertThat(check(later.withFallback(config("0.4.0-SNAPSHOT", 2)))).isEqualTo("Valid");
  }

  @Test
  @DisplayName("SY-7: another protocol is refused, and the reason has both versions")
  void refusesAnotherProtocol() {
    assertThat(check(config("0.2.0", 1)))
        .contains("mesh 0.2.0 (protocol 1) can't work with mesh 0.3.0 (protocol 2)");
  }

  @Test
  @DisplayName("SY-7: a node of an application without the mesh may join")
  void acceptsNodesWithoutTheMesh() {
    assertThat(check(ConfigFactory.parseString("akka.version = 2.8.5"))).isEqualTo("Valid");
  }

  @Test
  void aProgramHasTheVersionOfItsLibrary() {
    String release = NodeConfig.withRoles().load().getString("akka.cluster.app-version");

    assertThat(release).matches("\\d+\\.\\d+\\.\\d+.*");
  }
}
