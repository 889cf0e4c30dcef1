package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.UnknownSettings;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnknownSettingsTest {
  private final UnknownSettings unknown = new UnknownSettings(getClass().getClassLoader());

  @ParameterizedTest
  @DisplayName("an unknown setting is reported with its origin")
  @ValueSource(
      strings = {
        "mesh.detecton",
        "mesh.client.ask-timout",
        "mesh.client.ask-timeout.seconds",
        "mesh.link.advanced.queues"
      })
  void aTypoIsReported(String path) {
    assertThat(in(path + " = 1"))
        .singleElement()
        .asString()
        .startsWith(path + " (String: 1) is not a setting");
  }

  @Test
  void aMisplacedSettingIsReportedWithItsCorrectPath() {
    assertThat(in("mesh.link.queue = 1"))
        .singleElement()
        .asString()
        .endsWith("did you mean mesh.link.advanced.queue?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mesh.client.ask-timeout",
        "mesh.client.code.0",
        "mesh.host.labels.zone",
        "mesh.proc.default-actor-dispatcher.fork-join-executor.parallelism-max",
        "mesh.http.address",
        "application.anything"
      })
  void settingsLabelsDispatchersAndSectionsOfOtherModulesAreAccepted(String path) {
    assertThat(in(path + " = 1")).isEmpty();
  }

  @Test
  void theConfigurationOfANodeHasNoUnknownSettings() {
    assertThat(unknown.in(NodeConfig.withRoles(MeshRoles.HOST).withoutTls().load())).isEmpty();
  }

  @Test
  @DisplayName("a node warns about an unknown setting")
  void aNodeWarns() {
    Config typo = ConfigFactory.parseString("mesh.host.kill-afer = 1s");
    ActorTestKit kit =
        ActorTestKit.create(
            NodeConfig.withRoles().over(typo.withFallback(ConfigFactory.defaultApplication())));
    try {
      LoggingTestKit.warn("mesh.host.kill-afer")
          .withLoggerName("io.rankmesh") // the mesh command hides the warnings of Akka's loggers
          .expect(kit.system(), () -> Mesh.get(kit.system()));
    } finally {
      kit.shutdownTestKit();
    }
  }

  private List<String> in(String settings) {
    return unknown.in(ConfigFactory.parseString(settings));
  }
}
