package io.rankmesh.internal.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.link.core.LinkSettings;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkSettingsTest {
  @Test
  void theDefaultsAreThoseOfTheDocumentation() {
    LinkSettings settings = Links.settings(ConfigFactory.load());

    assertThat(settings.delivery()).isEqualTo(Duration.ofSeconds(180).toNanos());
    assertThat(settings.echoTtl()).isEqualTo(Duration.ofSeconds(5).toNanos());
    assertThat(settings.frameBytes()).isEqualTo(120 * 1024);
  }

  @ParameterizedTest
  @CsvSource({"3s, 30", "20s, 48", "10m, 1440"})
  void theDeliveryTimeoutFollowsTheToleratedSilence(String silence, int delivery) {
    LinkSettings settings = with("mesh.tolerated-silence", silence);

    assertThat(Duration.ofNanos(settings.delivery())).hasSeconds(delivery);
  }

  @Test
  void aSmallerLargestFrameOfArteryMakesFramesSmaller() {
    LinkSettings settings = with("akka.remote.artery.advanced.maximum-frame-size", "32 KiB");

    assertThat(settings.frameBytes()).isEqualTo(12 * 1024);
  }

  @ParameterizedTest
  @DisplayName("an invalid value is refused, and the error names its path")
  @CsvSource({
    "mesh.link.delivery-timeout, 0s",
    "mesh.link.delivery-timeout, soon",
    "mesh.link.advanced.echo-ttl, -1s",
    "mesh.link.advanced.queue, 0",
    "mesh.link.advanced.queue-bytes, 3",
    "mesh.link.advanced.queue, many",
    "mesh.link.advanced.window, 0",
    "mesh.link.advanced.credit, 0",
    "mesh.link.advanced.frame-bytes, 1 KB",
    "mesh.link.advanced.ack-every, 0",
    "mesh.link.advanced.ack-delay, 0s",
    "mesh.link.advanced.probe-after, 0s",
  })
  void aBadValueIsRefusedAndItsPathNamed(String path, String value) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with(path, value))
        .withMessageStartingWith(path);
  }

  @Test
  @DisplayName("an echo TTL too long for the delivery timeout is refused, and the error names both")
  void anEchoTtlTooLongForTheDeliveryTimeoutIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with("mesh.link.advanced.echo-ttl", "100s"))
        .withMessage(
            "mesh.link.delivery-timeout must be at least 240000 ms, 2.4 times mesh.link.advanced.echo-ttl, was"
                + " 180000 ms");
  }

  private static LinkSettings with(String path, String value) {
    Config changed = ConfigFactory.parseString(path + " = \"" + value + "\"");
    return Links.settings(changed.withFallback(ConfigFactory.load()));
  }
}
