package io.rankmesh.internal.subprocess.pipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.os.NamedPipes;
import io.rankmesh.internal.subprocess.Children;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessPipesTest {
  @Test
  @DisplayName("OU-1: a background process is read even if its parent has exited immediately")
  void outputOutlastsAnEarlyExit(@TempDir Path directory) throws IOException {
    Spool spool = new SpoolDirectory(directory, 1024, () -> {}).newSpool(false);
    ProcessOutput output =
        new ProcessOutput(Children.PROC, spool, Optional.empty(), Optional.empty(), Duration.ZERO);
    String script = "(until [ -e go ]; do sleep 0.01; done; echo late >/dev/stderr) &";
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", script).directory(directory.toFile());
    ProcessPipes pipes;
    try (NamedPipes named = new NamedPipes(builder)) {
      pipes = new ProcessPipes("early", named, output, Waiting.LIMIT, 1);
      Waiting.get(builder.start().onExit());
    }

    Files.createFile(directory.resolve("go"));

    Waiting.get(pipes.exited());
    assertThat(pipes.stderrTail()).containsExactly("late");
    assertThat(builder.redirectOutput().file().getParentFile()).doesNotExist();
    spool.delete();
  }
}
