package io.rankmesh.internal.os;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScratchDirectoryTest {
  private final String prefix = "rankmesh-test-" + UUID.randomUUID() + "-";
  private Process owner;
  private Path file;

  /** Prints the path of its file. Its shutdown hook prints what it has read there. */
  static final class Owner {
    public static void main(String[] arguments) throws Exception {
      ScratchDirectory directory = ScratchDirectory.create(arguments[0]);
      Path file = Files.writeString(directory.newFile(Path.of("file")), "intact");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> readAndWrite(directory, file)));
      System.out.println(file);
      new CountDownLatch(1).await();
    }

    private static void readAndWrite(ScratchDirectory directory, Path file) {
      try {
        directory.newFile(Path.of("late/file"));
        System.out.println(Files.readString(file));
      } catch (IOException e) {
        System.out.println(e);
      }
    }
  }

  @BeforeEach
  void startOwner() throws IOException {
    owner =
        new ProcessBuilder(
                String.join(File.separator, System.getProperty("java.home"), "bin", "java"),
                "-Djava.io.tmpdir=" + TemporaryFiles.directory(),
                "-cp",
                System.getProperty("java.class.path"),
                Owner.class.getName(),
                prefix)
            .start();
    file = Path.of(owner.inputReader().readLine());
  }

  @AfterEach
  void killOwner() {
    owner.destroyForcibly();
  }

  @Test
  @DisplayName("CO-15: SIGTERM deletes a scratch directory, after the application's shutdown hooks")
  void isDeletedAtExit() throws IOException {
    owner.toHandle().destroy();
    Waiting.get(owner.onExit());

    assertThat(owner.inputReader().readLine()).isEqualTo("intact");
    assertThat(file.getParent()).doesNotExist();
  }

  @Test
  @DisplayName("CO-15: another process deletes a scratch directory only after its owner was killed")
  void isDeletedOnceAbandoned() {
    ScratchDirectory.deleteAbandoned(prefix);
    assertThat(file).hasContent("intact");

    Waiting.get(owner.destroyForcibly().onExit());
    ScratchDirectory.deleteAbandoned(prefix);

    assertThat(file.getParent()).doesNotExist();
  }
}
