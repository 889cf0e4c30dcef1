package io.rankmesh.internal.subprocess.python;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class PySpyTest {
  @TempDir private Path directory;
  private Path program;
  private Process rank;

  @BeforeEach
  void start() throws IOException {
    program = Files.createDirectory(directory.toRealPath().resolve("bin")).resolve("py-spy");
    permit(Files.createFile(program), "rwxr-xr-x");
    ProcessBuilder builder = new ProcessBuilder("/bin/cat");
    builder.environment().put("PATH", program.getParent().toString());
    rank = builder.start();
    Waiting.until("the start", () -> ProcessState.ofOnly(rank.pid()).orElseThrow().state() == 'S');
  }

  @AfterEach
  void stop() {
    rank.destroyForcibly();
  }

  private static void permit(Path path, String permissions) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }

  private String found() {
    try {
      return PySpy.find(rank.pid()).program().toString();
    } catch (PySpy.Unavailable e) {
      return e.getMessage();
    }
  }

  @Test
  @DisplayName("a py-spy of a rank is not run if any user can change it or its directories")
  void skipsWhatOthersCanChange() throws IOException {
    assertThat(found()).isEqualTo(program.toString());

    for (Path path : new Path[] {program, program.getParent(), directory}) {
      permit(path, "rwxrwxrwx");
      assertThat(found()).as(path.toString()).isNotEqualTo(program.toString());
      permit(path, "rwxr-xr-x");
    }
  }
}
