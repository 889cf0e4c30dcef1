package io.rankmesh.it.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Signal;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RT-5: each message has one outcome, even if processes are killed or paused. */
@Tag("faults")
class LinkFaultsIT {
  private static final Duration ECHO_TTL = Duration.ofMillis(1500);
  private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(5);

  @TempDir Path books;
  @AutoClose private Trial trial;

  @BeforeEach
  void start() {
    trial =
        new Trial(
            books,
            Trial.Place.HERE,
            Trial.Place.HERE,
            "mesh.link.delivery-timeout=" + DELIVERY_TIMEOUT.toMillis() + "ms",
            "mesh.link.advanced.echo-ttl=" + ECHO_TTL.toMillis() + "ms");
  }

  @Test
  @DisplayName(
      "RT-5: each message has one outcome when its sender pauses longer than the delivery timeout,"
          + " and when its receiver is killed and restarted at its address")
  void aSenderPausesAndAReceiverIsKilled() {
    Trial.pause(trial.sender(), DELIVERY_TIMEOUT.plusSeconds(1));
    trial.awaitFlow();

    trial.receiver().send(Signal.KILL);
    trial.awaitReturns();
    trial.restartReceiver();

    assertThat(trial.account().check().notDelivered()).isPositive();
  }
}
