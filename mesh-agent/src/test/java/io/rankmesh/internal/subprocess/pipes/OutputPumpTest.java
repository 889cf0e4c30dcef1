package io.rankmesh.internal.subprocess.pipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.subprocess.Children;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The end of a pipe that a daemon keeps open. */
class OutputPumpTest {
  private static final int BYTES = 200_000;

  private final Spool spool = new SpoolDirectory(Path.of("target"), 1, () -> {}).newSpool(true);
  private final ProcessOutput output =
      new ProcessOutput(Children.PROC, spool, Optional.empty(), Optional.empty(), Duration.ZERO);
  private final PipedOutputStream daemon = new PipedOutputStream();

  @AfterEach
  void close() throws IOException {
    daemon.close();
    spool.delete();
  }

  private OutputPump start(int bytes) throws IOException {
    PipedInputStream pipe = new PipedInputStream(daemon, BYTES);
    daemon.write(new byte[bytes]);
    return OutputPump.start("pump", pipe, Stream.STDOUT, output);
  }

  @Test
  void anEmptyPipeIsNotWaitedFor() throws IOException {
    Waiting.get(finish(start(0), Duration.ZERO).whenCopied());
  }

  @Test
  @DisplayName("OU-1: the bytes that are left in the pipe wait for room in the spool")
  void theRestOfThePipeIsCopied() throws IOException {
    OutputPump pump = finish(start(BYTES), Waiting.LIMIT);
    assertThat(pump.whenCopied()).isNotDone();

    output.exited();

    Waiting.get(pump.whenCopied());
    assertThat(spool.size()).isEqualTo(BYTES);
  }

  private static OutputPump finish(OutputPump pump, Duration patience) {
    pump.finish(patience);
    return pump;
  }
}
