package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.host.FailureDetection;
import io.rankmesh.internal.host.HostSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientSettingsTest {
  @Test
  @DisplayName("the defaults are those of reference.conf")
  void readsTheDefaults() {
    ClientSettings settings = ClientSettings.from(with(""));
    assertThat(settings.createWorldTimeout()).hasSeconds(150);
    assertThat(settings.spawnTimeout()).hasSeconds(180);
    assertThat(settings.ownerTimeout()).hasSeconds(150);
    assertThat(settings.controlPlaneTimeout()).hasSeconds(95);
    assertThat(settings.timeoutPerMib()).hasSeconds(1);
    assertThat(settings.subscriptionRenewal()).hasSeconds(5);
  }

  @Test
  void derivedTimeoutsFollowTheSettingsThatTheyDependOn() {
    ClientSettings settings =
        ClientSettings.from(
            parse(
                """
                mesh.host.proc-start-timeout = 3m
                mesh.proc.start-actor-timeout = 50s
                mesh.system.subscription-timeout = 60s
                """));

    assertThat(settings.createWorldTimeout()).hasMinutes(4);
    assertThat(settings.spawnTimeout()).hasSeconds(210);
    assertThat(settings.subscriptionRenewal()).hasSeconds(15);
  }

  @ParameterizedTest
  @CsvSource({
    "mesh.tolerated-silence = 10m",
    "akka.cluster.split-brain-resolver.stable-after = 5m"
  })
  void noTimeoutThatEndsWorkIsShorterThanTheClusterWaits(String patientCluster) {
    Config config = parse(patientCluster);
    ClientSettings settings = ClientSettings.from(config);

    assertThat(
            List.of(
                settings.createWorldTimeout(),
                settings.spawnTimeout(),
                settings.askTimeout(),
                FailureDetection.from(config).removedAfter(),
                settings.controlPlaneTimeout(),
                settings.ownerTimeout().multipliedBy(2).dividedBy(3), // when a keepalive is due
                HostSettings.from(config).procStartTimeout(),
                CodeSettings.from(config).transferTimeout()))
        .allSatisfy(timeout -> assertThat(timeout).isGreaterThanOrEqualTo(Duration.ofMinutes(10)));
  }

  @Test
  void worldCreationTimesOutEvenIfProcsMayTakeForever() {
    Config unlimited = parse("mesh.host.proc-start-timeout = 0s");

    assertThat(ClientSettings.from(unlimited).createWorldTimeout()).hasSeconds(150);
  }

  @Test
  void anExplicitValueOverridesTheDerivedOne() {
    assertThat(ClientSettings.from(with("create-world-timeout = 2s")).createWorldTimeout())
        .hasSeconds(2);
  }

  @ParameterizedTest
  @DisplayName("the error for an invalid value contains its path")
  @CsvSource({
    "create-world-timeout, 0s, must be longer than 0",
    "advanced.spawn-timeout, 11d, must be at most 10 d",
    "stop-timeout, -1s, must be 0 or longer",
    "max-restarts, 0, must be in 1..",
    "labels, red, labels"
  })
  void aBadValueNamesItsPath(String key, String value, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClientSettings.from(with(key + " = " + value)))
        .withMessageStartingWith("mesh.client." + key)
        .withMessageContaining(why);
  }

  private static Config with(String settings) {
    return parse("mesh.client { " + settings + " }");
  }

  private static Config parse(String settings) {
    return ConfigFactory.parseString(settings)
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }
}
