package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import io.rankmesh.internal.downing.ProcessProbe.Result;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcessProbeTest {
  private final int port = ReservedPorts.next();

  @Test
  @DisplayName("SY-3: the machine of an ended process refuses connections")
  void anEndedProcess() throws IOException {
    ServerSocket process = listener();
    ProcessProbe probe = probe(process);
    Waiting.until("the connection", () -> probe.ask() == Result.OPEN);
    Socket connection = process.accept();

    process.close();
    assertThat(probe.ask()).as("the connection is still open").isEqualTo(Result.OPEN);
    connection.close();

    Waiting.until("the refusal", () -> probe.ask() == Result.REFUSED);
    Waiting.until("the free port", probe::hasExited);
  }

  @Test
  @DisplayName("SY-3: a refused connection proves no exit while a process holds the port")
  void aRefusalAlone() throws IOException {
    try (Socket process = new Socket()) {
      process.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      ProcessProbe probe =
          ProcessProbe.of(new Address("akka", "mesh", "127.0.0.1", process.getLocalPort()));

      Waiting.until("the refusal", () -> probe.ask() == Result.REFUSED);

      assertThat(probe.hasExited()).isFalse();
    }
  }

  @Test
  @DisplayName("SY-3: a process that closes a connection but still listens has not ended")
  void aLostConnection() throws IOException {
    try (ServerSocket process = listener()) {
      ProcessProbe probe = probe(process);
      Waiting.until("the connection", () -> probe.ask() == Result.OPEN);
      process.accept().close();

      Waiting.until("the next connection", () -> isAcceptedAgain(process, probe));
    }
  }

  @Test
  void recognisesAProxyWithNothingBehindIt() throws IOException {
    try (ServerSocket proxy = listener()) {
      ProcessProbe probe = probe(proxy);
      proxy.setSoTimeout(1);

      Waiting.until(
          "a dropped connection",
          () -> {
            probe.ask();
            dropNext(proxy);
            return probe.dropsConnections();
          });
    }
  }

  private static void dropNext(ServerSocket proxy) {
    try {
      proxy.accept().close();
    } catch (IOException none) {
      // The probe has not connected yet.
    }
  }

  private static boolean isAcceptedAgain(ServerSocket process, ProcessProbe probe) {
    assertThat(probe.ask()).isNotEqualTo(Result.REFUSED);
    try {
      process.setSoTimeout(1);
      process.accept();
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ServerSocket listener() throws IOException {
    return new ServerSocket(port, 5, InetAddress.getLoopbackAddress());
  }

  private static ProcessProbe probe(ServerSocket process) {
    return ProcessProbe.of(new Address("akka", "mesh", "127.0.0.1", process.getLocalPort()));
  }
}
