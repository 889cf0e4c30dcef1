package io.rankmesh.it.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.chaos.lab.Netlab;
import io.rankmesh.testing.Prerequisites;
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
    "mesh.link.delivery-timeout=5s", "mesh.link.advanced.lease=1500ms"
  };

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
    start();
    lab.run("loss", "h1", "20");
    trial.awaitFlow();
    lab.run("heal");

    trial.account().check();
  }

  @Test
  @DisplayName(
      "RT-5: each message has one outcome when the network is cut until messages are returned")
  void theNetworkIsCut() {
    start(RETURNS_SOON);
    lab.run("isolate", "h1");
    trial.awaitReturns();
    lab.run("heal");

    trial.account().check();
  }

  @Test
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

  private static Trial.Place place(String host) {
    return new Trial.Place(lab.on(host), lab.addressOf(host));
  }
}
