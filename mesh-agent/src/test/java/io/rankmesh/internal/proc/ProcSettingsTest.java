package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcSettingsTest {
  @Test
  @DisplayName("the defaults are those of reference.conf")
  void takesItsDefaultsFromReferenceConf() {
    assertThat(ProcSettings.from(ConfigFactory.defaultReference()))
        .isEqualTo(
            new ProcSettings(
                ProcMode.JOINING,
                Duration.ofSeconds(25),
                Duration.ofSeconds(10),
                Duration.ofMillis(500),
                Duration.ofSeconds(10),
                Duration.ofSeconds(30),
                Duration.ofMillis(250),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1),
                Duration.ofSeconds(60),
                Duration.ofMillis(100),
                100,
                "mesh.proc.default-actor-dispatcher"));
  }

  @Test
  void readsConfiguredValues() {
    Config set =
        with(
            "advanced.join = off, start-actor-timeout = 7s, stop-actor-timeout = 0s, advanced.abort-timeout = 0s, advanced.orphan-timeout = 0s, advanced.report-delay = 0s,"
                + " hang-timeout = 1m, ongoing-work-timeout = 2m, advanced.join-interval = 1s, advanced.join-interval-max = 2s, advanced.retry-interval = 3s,"
                + " advanced.terminated-retention = 0, actor-dispatcher = akka.actor.default-dispatcher");

    assertThat(ProcSettings.from(set))
        .isEqualTo(
            new ProcSettings(
                ProcMode.CONFIGURED,
                Duration.ofSeconds(7),
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofMinutes(1),
                Duration.ofMinutes(2),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(3),
                Duration.ZERO,
                Duration.ZERO,
                0,
                "akka.actor.default-dispatcher"));
  }

  @ParameterizedTest
  @DisplayName("the error for an invalid value contains its path")
  @CsvSource({
    "start-actor-timeout, 0s, must be longer than 0",
    "stop-actor-timeout, -1s, must be 0 or longer",
    "stop-actor-timeout, soon, soon",
    "advanced.orphan-timeout, -1s, must be 0 or longer",
    "advanced.orphan-timeout, 365d, must be at most 10 d",
    "advanced.join-interval, 0s, must be longer than 0",
    "advanced.join-interval-max, 0s, must be longer than 0",
    "advanced.join-interval-max, [], join-interval-max",
    "advanced.retry-interval, 0s, must be longer than 0",
    "actor-dispatcher, {}, actor-dispatcher",
    "actor-dispatcher, no.such.dispatcher, must be the path of a dispatcher",
    "actor-dispatcher, '\"\"', must be the path of a dispatcher",
    "actor-dispatcher, '\"a..b\"', must be the path of a dispatcher"
  })
  void aBadValueNamesItsPath(String key, String value, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ProcSettings.from(with(key + " = " + value)))
        .withMessageStartingWith("mesh.proc." + key)
        .withMessageContaining(why);
  }

  @Test
  void aMissingSectionNamesItsPath() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ProcSettings.from(ConfigFactory.empty()))
        .withMessageStartingWith("mesh.proc: ");
  }

  private static Config with(String settings) {
    return ConfigFactory.parseString("mesh.proc { " + settings + " }")
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }
}
