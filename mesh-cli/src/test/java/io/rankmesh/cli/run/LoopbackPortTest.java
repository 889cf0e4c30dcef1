package io.rankmesh.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class LoopbackPortTest {
  @Test
  void replacesAPortInUseByOneThatTheKernelDoesNotAssign() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        LoopbackPort port = LoopbackPort.preferring(taken.getLocalPort())) {
      assertThat(port.number()).isBetween(20_000, 31_999);
    }
  }

  @Test
  void keepsAPortFromOtherRunsAlthoughNobodyListensYet() throws IOException {
    try (LoopbackPort first = LoopbackPort.preferring(0);
        LoopbackPort second = LoopbackPort.preferring(first.number());
        ServerSocket node = new ServerSocket(first.number(), 1, InetAddress.getLoopbackAddress())) {
      assertThat(second.number()).isNotEqualTo(node.getLocalPort());
    }
  }
}
