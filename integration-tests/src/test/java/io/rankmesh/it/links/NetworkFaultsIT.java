package io.rankmesh.it.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.chaos.lab.Netlab;
import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faults of the network between two hosts of a lab. */
@Tag("faults")
class NetworkFaultsIT {
  private static final String[] RETURNS_SOON = {
    "mesh.link.delivery-timeout=5s", "mesh.link.advanced.echo-ttl=1500ms"
  };

  private static final int LARGE_BYTES = 24_000_000;
  private static final int LOST_PACKETS = 50;

  private static Netlab lab;

  @TempDir Path books;
  private Trial trial;

  @BeforeAll
  static void openLab() {
    try {
      lab = Netlab.open();
    } catch (Netlab.Missing e) {
      throw Prerequisites.missing(e.getMessage());
    }
  }

  @BeforeEach
  void makeHosts() {
    lab.up(List.of("h1", "h2"));
  }

  private void start(String... settings) {
    trial = new Trial(books, place("h1"), place("h2"), settings);
  }

  @AfterEach
  void end() {
    if (trial != null) {
      trial.close();
    }
    lab.close();
  }

  @Test
  @DisplayName("RT-5: no message is lost when connections are reset under load")
  void connectionsThatAreReset() {
    start();
    for (int reset = 0; reset < 5; reset++) {
      lab.run("reset", "h1");
      trial.awaitFlow();
    }

    assertThat(trial.account().check().unknown())
        .isZero(); // the other messages were returned because the queue was full
  }

  @Test
  @DisplayName("RT-5: each message has one outcome when every fifth packet is lost")
  void everyFifthPacketIsLost() {
    // TCP's backoff can stall a connection for minutes. This makes it fail within seconds instead.
    for (String host : List.of("h1", "h2")) {
      lab.exec(host, "sh", "-c", "echo 3 >/proc/sys/net/ipv4/tcp_retries2");
    }
    start();
    lab.run("loss", "h1", "20");
    Waiting.until("lost packets", () -> lostPackets() >= LOST_PACKETS);
    trial.awaitArrivals(100);
    lab.run("heal");

    trial.account().check();
  }

  private static long lostPackets() {
    return MainInThisJvm.json(lab.run("status", "--json")).get("dropped").asLong();
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "RT-5: each message has one outcome when the sender receives nothing until messages are "
          + "returned")
  void nothingReachesTheSender() {
    start(RETURNS_SOON);
    lab.run("oneway", "h1", "h2");
    trial.awaitReturns();
    lab.run("heal");

    trial.account().check();
  }

  @Test
  @Tag("nightly")
  @DisplayName("a large message arrives once and intact when its connection is reset halfway")
  void aResetDuringALargeMessage() {
    start();
    int large = sendHalfOfALargeMessage();
    lab.run("reset", "h1");
    reconnect();

    assertThat(trial.awaitOutcome(large)).isEqualTo(Outcome.BEGUN);
    assertThat(trial.account().check().unknown()).isZero();
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "a large message is returned when the network is cut halfway, and the next one arrives")
  void aCutDuringALargeMessage() {
    start(RETURNS_SOON);
    int large = sendHalfOfALargeMessage();
    Outcome outcome = trial.awaitOutcome(large);
    reconnect();

    assertThat(outcome).isIn(Outcome.NOT_DELIVERED, Outcome.UNKNOWN);
    awaitAnotherLargeMessage();
    trial.account().check();
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "a large message is returned when its receiver is killed halfway, and the next one arrives")
  void aKillDuringALargeMessage() {
    start(RETURNS_SOON);
    int large = sendHalfOfALargeMessage();
    trial.receiver().send(Signal.KILL);
    trial.receiver().awaitExit();
    reconnect();
    Outcome outcome = trial.awaitOutcome(large);
    trial.restartReceiver();

    assertThat(outcome).isIn(Outcome.NOT_DELIVERED, Outcome.UNKNOWN);
    awaitAnotherLargeMessage();
    trial.account().check();
  }

  /**
   * Starts a large message, and returns its number when half of it has reached the receiver's host.
   * That host then drops all packets until {@link #reconnect}.
   */
  private int sendHalfOfALargeMessage() {
    String rules =
        """
        add table inet half
        add chain inet half input { type filter hook input priority 0; }
        add rule inet half input quota over %d bytes counter drop
        """
            .formatted(LARGE_BYTES / 2);
    int number = trial.sendLarge(LARGE_BYTES, () -> lab.exec("h1", "nft", rules));
    Waiting.until(
        "half of the message",
        () -> !lab.exec("h1", "nft", "list table inet half").contains("counter packets 0 "));
    return number;
  }

  private static void reconnect() {
    lab.exec("h1", "nft", "delete table inet half");
  }

  /** Repeats the message, because a stall of the machine exceeds the short delivery timeout. */
  private void awaitAnotherLargeMessage() {
    trial.awaitFlow();
    Waiting.until(
        "the arrival of a large message",
        () -> trial.awaitOutcome(trial.sendLarge(LARGE_BYTES, () -> {})) == Outcome.BEGUN);
  }

  private static Trial.Place place(String host) {
    return new Trial.Place(lab.on(host), lab.addressOf(host));
  }
}
