package io.rankmesh.internal.launch;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.MeshException;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.os.PortReservation;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** Chooses the port of a proc or client. */
public final class NodePort {
  private static final String PORT = "akka.remote.artery.canonical.port";
  private static final int ATTEMPTS = 5;

  private NodePort() {}

  /**
   * Starts a node at a free port in the range, unless its configuration has a port.
   *
   * @param range empty to let the operating system choose
   * @param start creates the ActorSystem, which has opened its port when the function returns
   * @throws MeshException if no port in the range is free
   */
  public static <T> T start(Config config, Optional<PortRange> range, Function<Config, T> start) {
    LoggerFactory.getILoggerFactory(); // SLF4J warns if several threads of Akka initialize it
    if (range.isEmpty() || config.getInt(PORT) != 0) {
      return start.apply(config);
    }
    for (int attempt = 1; ; attempt++) {
      try (PortReservation reservation = reserve(range.get())) {
        try {
          return start.apply(
              config.withValue(PORT, ConfigValueFactory.fromAnyRef(reservation.port())));
        } catch (RuntimeException e) {
          // Retry only if another program has taken the port despite the reservation.
          if (attempt == ATTEMPTS || PortReservation.isFree(reservation.port())) {
            throw e;
          }
        }
      }
    }
  }

  private static PortReservation reserve(PortRange range) {
    return range
        .reserve()
        .orElseThrow(() -> new MeshException(range.exhausted() + "; widen the range"));
  }
}
