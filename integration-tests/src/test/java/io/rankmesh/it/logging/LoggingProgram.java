package io.rankmesh.it.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.EncoderBase;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/** Logs in the driver, and in a world for each argument: {@code jvm} or {@code local}. */
public final class LoggingProgram {
  private LoggingProgram() {}

  /** An encoder that only the application's class path has. */
  public static final class OwnEncoder extends EncoderBase<ILoggingEvent> {
    @Override
    public byte[] encode(ILoggingEvent event) {
      return "<%s> %s%n"
          .formatted(event.getLoggerName(), event.getFormattedMessage())
          .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
      return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
      return new byte[0];
    }
  }

  public static void main(String[] args) {
    try (Mesh mesh = Mesh.connect()) {
      log("driver");
      for (String kind : args) {
        WorldSpec spec = WorldSpec.named(kind);
        World world = mesh.createWorld(kind.equals("jvm") ? spec.withJvmProcs() : spec).join();
        Compute.on(world).run(rank -> log(kind)).join();
      }
    }
  }

  private static boolean log(String where) {
    LoggerFactory.getLogger("app").debug("in {}", where);
    LoggerFactory.getLogger("app.silenced").info("in {}", where);
    LoggerFactory.getLogger("app.silenced").error("in {}", where);
    return true;
  }
}
