package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.NodeConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MissingUnitsTest {
  private static Config hostWith(String settings) {
    return NodeConfig.withRoles(MeshRoles.HOST).over(ConfigFactory.parseString(settings));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mesh.client.grace-period = 30",
        "mesh.client.grace-period = \" 30 \"",
        "mesh.client.grace-period = 1e3",
        "mesh.client.restart-window = 1.5",
        "mesh.client.ask-timeout = 60",
        "mesh.tolerated-silence = 75",
        "mesh.tolerated-outage = 10",
        "mesh.host.proc-start-timeout = 120",
        "mesh.host.service-memory = 0.75",
        "mesh.host.service-memory = \".75\"",
        "mesh.code.cache-size = 4096"
      })
  void aDurationOrSizeWithoutAUnitIsRefusedByName(String setting) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> hostWith(setting))
        .withMessageContainingAll(setting.substring(0, setting.indexOf('=')), "needs a unit");
  }

  @Test
  void allSuchSettingsAreNamedAtOnceWithExamples() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> hostWith("mesh { host.service-memory = 0.75, client.grace-period = 20 }"))
        .withMessageContainingAll("service-memory = 0.75", "75%", "grace-period = 20", "30s");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mesh.client.grace-period = 0",
        "mesh.client.grace-period = 1.5 minutes",
        "mesh.host.service-memory = 1E",
        "mesh.host.service-memory = 50%",
        "mesh.client.max-restarts = 30",
        "mesh.host.labels.rack = 30",
        "mesh.port-range = 30000",
        "my-application.timeout = 30"
      })
  void zeroUnitsAndOtherNumbersAreAccepted(String setting) {
    assertThatNoException().isThrownBy(() -> hostWith(setting));
  }
}
