package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.remote.DefaultFailureDetectorRegistry;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProbingFailureDetectorTest {
  private static final ActorTestKit KIT = TestKits.create();

  private final int port = ReservedPorts.next();

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  @Test
  @DisplayName(
      "SY-3: a silent node is available for the acceptable pause, unless its port is closed")
  void aSilentNode() throws IOException {
    ServerSocket process = new ServerSocket(port, 5, InetAddress.getLoopbackAddress());
    ProbingFailureDetector patient = detector(process, "1h");
    ProbingFailureDetector impatient = detector(process, "1ms");

    Waiting.until("the end of the pause", () -> !impatient.isAvailable());
    assertThat(patient.isAvailable()).isTrue();

    process.close();
    Waiting.until("the end of the process", () -> !patient.isAvailable());
  }

  private static ProbingFailureDetector detector(ServerSocket process, String pause) {
    Config config =
        ConfigFactory.parseString(
                "min-std-deviation = 1ms, heartbeat-interval = 10ms, acceptable-heartbeat-pause = "
                    + pause)
            .withFallback(
                KIT.system().settings().config().getConfig("akka.cluster.failure-detector"));
    ProbingFailureDetector detector =
        new ProbingFailureDetector(config, KIT.system().classicSystem().eventStream());
    new DefaultFailureDetectorRegistry<String>(() -> detector)
        .heartbeat("akka://mesh@127.0.0.1:" + process.getLocalPort());
    return detector;
  }
}
