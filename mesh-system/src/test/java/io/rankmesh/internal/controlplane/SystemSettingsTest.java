package io.rankmesh.internal.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.controlplane.core.state.Limits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemSettingsTest {
  private static final Config REFERENCE = ConfigFactory.load();

  @Test
  @DisplayName("the defaults are those of reference.conf")
  void theDefaultsAreInReferenceConf() {
    assertThat(SystemSettings.from(REFERENCE))
        .isEqualTo(
            new SystemSettings(
                new Limits(
                    Duration.ofSeconds(6),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(10),
                    2_000,
                    Duration.ofHours(1),
                    Duration.ofSeconds(85),
                    Duration.ofMinutes(10),
                    Duration.ofSeconds(75),
                    Duration.ofMinutes(10)),
                Duration.ofMillis(200),
                Duration.ofSeconds(10),
                Duration.ofSeconds(2),
                Duration.ofSeconds(20),
                Duration.ofHours(5),
                Duration.ofSeconds(5),
                100_000));
  }

  @Test
  @DisplayName("a change may take as long as the start of a proc")
  void theChangeTimeoutFollowsTheStartTimeout() {
    Config slow = ConfigFactory.parseString("mesh.host.proc-start-timeout = 3m");

    assertThat(SystemSettings.from(slow.withFallback(REFERENCE)).limits().changeTimeout())
        .isEqualTo(Duration.ofSeconds(190));
  }

  @Test
  @DisplayName("no timeout that can end work is shorter than the tolerated silence")
  void theTimeoutsFollowTheToleratedSilence() {
    Config patient =
        ConfigFactory.parseString(
            "mesh.tolerated-silence = 1h, mesh.system.silent-creator-timeout = 1s");
    SystemSettings settings = SystemSettings.from(patient.withFallback(REFERENCE));

    assertThat(
            List.of(
                settings.limits().changeTimeout(),
                settings.limits().worldRecovery(),
                settings.leastCreatorSilence(),
                settings.longestCreatorSilence()))
        .allSatisfy(timeout -> assertThat(timeout).isGreaterThanOrEqualTo(Duration.ofHours(1)));
  }

  @Test
  @DisplayName("SA-13: an explicit eviction timeout applies whether or not a world can recover")
  void anExplicitEvictionTimeoutAlwaysApplies() {
    Config quick = ConfigFactory.parseString("mesh.system.world-eviction-timeout = 1s");
    Limits limits = SystemSettings.from(quick.withFallback(REFERENCE)).limits();

    assertThat(List.of(limits.worldEviction(), limits.worldRecovery()))
        .containsOnly(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @CsvSource({
    "advanced.stop-margin, 0s",
    "advanced.stop-margin, 5 apples",
    "world-eviction-timeout, 0s",
    "change-timeout, 0s",
    "advanced.spawn-retry-interval, 0s",
    "subscription-timeout, 0s",
    "advanced.takeover-timeout, 0s",
    "completed-world-retention, 0s",
    "advanced.retry-interval, 0s",
    "advanced.max-waiting-requests, 0",
    "max-processes-per-host, 0",
    "advanced.announce-interval, 0s",
    "advanced.announce-interval, -5s",
    "advanced.announce-interval, []"
  })
  @DisplayName("the error for an invalid value contains its path")
  void aBadValueNamesItsPath(String key, String value) {
    String path = "mesh.system." + key;
    Config config = ConfigFactory.parseString(path + " = " + value).withFallback(REFERENCE);

    assertThatThrownBy(() -> SystemSettings.from(config))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(path);
  }

  @Test
  @DisplayName("the error for a missing section contains its path")
  void aMissingSectionNamesIt() {
    assertThatThrownBy(() -> SystemSettings.from(ConfigFactory.empty()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("mesh.system");
  }
}
