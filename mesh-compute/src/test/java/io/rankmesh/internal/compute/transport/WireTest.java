package io.rankmesh.internal.compute.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Each test starts with a connection whose deadline has passed. */
class WireTest {
  @AutoClose private Socket own;
  @AutoClose private Socket peer;
  private Wire wire;

  @BeforeEach
  void connect() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      own = new Socket(server.getInetAddress(), server.getLocalPort());
      peer = server.accept();
    }
    wire = new Wire(own, Duration.ofDays(-1), Duration.ofDays(1));
  }

  @Test
  @DisplayName("CO-13: a connection stays open while its peer sends")
  void aReadExtendsTheDeadline() throws IOException {
    peer.getOutputStream().write(1);
    wire.in.readByte();

    assertThat(wire.closeIfSilent()).isFalse();
  }

  @Test
  @DisplayName("CO-13: pings do not keep the connection to a silent peer open")
  void aShortWriteDoesNotExtendTheDeadline() throws IOException {
    wire.out.writeByte(1);
    wire.out.flush();

    assertThat(wire.closeIfSilent()).isTrue();
  }
}
