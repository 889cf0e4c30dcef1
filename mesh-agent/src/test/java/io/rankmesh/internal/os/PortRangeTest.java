package io.rankmesh.internal.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.ReservedPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PortRangeTest {
  private static Optional<PortRange> parse(String value) {
    return PortRange.from(ConfigFactory.parseString("mesh.port-range = " + value));
  }

  @Test
  void readsTheSetting() {
    assertThat(PortRange.from(ConfigFactory.defaultReference())).isEmpty();
    assertThat(parse("30000-30099")).contains(new PortRange(30_000, 30_099));
  }

  @ParameterizedTest
  @ValueSource(strings = {"30000", "0-9", "9-8", "1-65536", "any"})
  void refusesAnInvalidRange(String value) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse(value))
        .withMessageContainingAll("mesh.port-range", value);
  }

  @Test
  @DisplayName("a port is not chosen while it is reserved or open")
  void skipsPortsThatAreTaken() throws IOException {
    int port = ReservedPorts.next();
    PortRange range = new PortRange(port, port);
    ServerSocket open;

    try (PortReservation reservation = range.reserve().orElseThrow()) {
      assertThat(range.reserve()).isEmpty();
      open = new ServerSocket(reservation.port(), 0, InetAddress.getLoopbackAddress());
    }
    try (open) {
      assertThat(range.reserve()).isEmpty();
    }

    range.reserve().orElseThrow().close();
  }
}
