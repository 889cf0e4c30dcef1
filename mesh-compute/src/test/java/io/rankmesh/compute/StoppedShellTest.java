package io.rankmesh.compute;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import jdk.jshell.JShell;
import jdk.jshell.Snippet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ctrl-C in the {@code jshell} command, which runs snippets in a second JVM and stops them as a
 * debugger does.
 */
@Tag("slow")
class StoppedShellTest {
  @Test
  void cancelsTheJobThatTheSnippetWaitsFor() {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try (JShell shell =
        JShell.builder()
            .executionEngine("jdi:launch(true),timeout(%d)".formatted(Waiting.LIMIT.toMillis()))
            .remoteVMOptions(
                "-XX:TieredStopAtLevel=1",
                "-Dmesh.tls=off",
                "--sun-misc-unsafe-memory-access=allow")
            .out(new PrintStream(output, true))
            .build()) {
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
          .forEach(shell::addToClasspath);
      Stream.of(
              "import io.rankmesh.WorldSpec;",
              "import io.rankmesh.internal.launch.LocalMesh;",
              "import io.rankmesh.compute.*;",
              "var local = LocalMesh.start(1, com.typesafe.config.ConfigFactory.parseResources(\"long-timeouts.conf\"));",
              "var world = local.mesh().createWorld(WorldSpec.named(\"w\").withShape(\"slot=1\")).join();",
              "var job = Compute.on(world).execute(rank -> Thread.sleep(Long.MAX_VALUE));")
          .forEach(snippet ->
              assertThat(shell.eval(snippet))
                  .as(snippet)
                  .allMatch(event ->
                      event.status() == Snippet.Status.VALID && event.exception() == null));
      String join =
          """
          {
            Thread caller = Thread.currentThread();
            new Thread(() -> {
              while (java.util.concurrent.locks.LockSupport.getBlocker(caller) == null) Thread.yield();
              System.out.println("the snippet waits");
            }).start();
            job.join();
          }\
          """;
      var stopped =
          CompletableFuture.runAsync(() -> shell.eval(join), task -> new Thread(task).start());
      Waiting.until("the snippet waits", () -> output.toString().contains("the snippet waits"));

      shell.stop();

      Waiting.get(stopped);
      assertThat(shell.eval("job.isCancelled()").getFirst().value()).isEqualTo("true");
    }
  }
}
