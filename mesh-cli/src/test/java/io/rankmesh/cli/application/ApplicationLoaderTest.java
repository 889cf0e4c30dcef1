package io.rankmesh.cli.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationLoaderTest {
  /** Needs a JVM of its own, because the common pool is configured once. */
  @Test
  void poolThreadsFindAnApplicationThatWasAddedAfterTheyStarted(@TempDir Path application)
      throws IOException {
    Files.createFile(application.resolve("plugin.txt"));

    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                application.toString())
            .start();

    Waiting.get(jvm.onExit());
    assertThat(jvm.getInputStream()).hasContent("false true");
  }

  /** Prints whether the common pool finds a resource, before and after it is added. */
  static final class Program {
    public static void main(String[] arguments) {
      ApplicationLoader.install();
      boolean before = isFoundOnThePool();
      ApplicationLoader.add(List.of(Path.of(arguments[0])));
      System.out.print(before + " " + isFoundOnThePool());
    }

    private static boolean isFoundOnThePool() {
      CompletableFuture<ClassLoader> loader = new CompletableFuture<>();
      ForkJoinPool.commonPool()
          .execute(() -> loader.complete(Thread.currentThread().getContextClassLoader()));
      return loader.join().getResource("plugin.txt") != null;
    }
  }
}
