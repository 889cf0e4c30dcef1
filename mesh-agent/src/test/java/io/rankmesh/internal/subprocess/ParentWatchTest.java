package io.rankmesh.internal.subprocess;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ParentWatchTest {
  @Test
  void runsTheActionAtTheEndOfStandardInputAndNotBefore() throws Exception {
    PipedOutputStream parent = new PipedOutputStream();
    PipedInputStream stdin = new PipedInputStream(parent, 16);
    CompletableFuture<Boolean> gone = new CompletableFuture<>();
    CompletableFuture<Void> closing = new CompletableFuture<>();
    ParentWatch.whenParentExits(stdin, () -> gone.complete(closing.isDone()));

    parent.write(new byte[1000]); // returns when nearly all input has been read
    assertThat(gone).isNotDone();
    closing.complete(null);
    parent.close();

    assertThat(Waiting.get(gone)).isTrue();
  }

  @Test
  void treatsAnUnreadableInputAsItsEnd() throws Exception {
    CompletableFuture<Thread> gone = new CompletableFuture<>();
    InputStream broken =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("broken");
          }
        };

    ParentWatch.whenParentExits(broken, () -> gone.complete(Thread.currentThread()));

    assertThat(Waiting.get(gone).isDaemon()).isTrue();
  }

  @Test
  void endsTheChildrenOfAHostThatWasKilled(@TempDir Path directory) throws Exception {
    try (Children children = new Children()) {
      String fifo = directory.resolve("fifo").toString();
      Children.exitOf(children.launch(Map.of(), "mkfifo", fifo));
      try (RandomAccessFile seen = new RandomAccessFile(fifo, "rw")) {
        String[] host = Children.jvm(KilledHost.class).toArray(String[]::new);
        ChildProcess parent = children.launch(Map.of("FIFO", fifo), host);
        assertThat(List.of(children.nextLine(), children.nextLine()))
            .containsExactlyInAnyOrder("shell is up", "jvm is up");

        Children.killAlone(parent);

        assertThat(Waiting.get(twoLines(seen)))
            .containsExactlyInAnyOrder("shell saw it", "jvm saw it");
      }
    }
  }

  /** Serves as a host: starts two children and waits until it is killed. */
  static final class KilledHost {
    private static final List<Process> STARTED = new ArrayList<>(); // keeps their pipes open

    public static void main(String[] args) throws Exception {
      String shell = "echo shell is up; cat >/dev/null; echo shell saw it >$FIFO; exit 7";
      for (List<String> command : List.of(List.of("sh", "-c", shell), Children.jvm(Orphan.class))) {
        ProcessBuilder child = new ProcessBuilder(command).redirectOutput(Redirect.INHERIT);
        child.environment().remove(OrphanReaper.MARK); // only the pipe ends it
        STARTED.add(child.start());
      }
      new CompletableFuture<Void>().join();
    }
  }

  /** Serves as a proc: ends when its host has ended. */
  static final class Orphan {
    public static void main(String[] args) {
      Path fifo = Path.of(System.getenv("FIFO"));
      ParentWatch.whenParentExits(
          System.in,
          () -> {
            write(fifo, "jvm saw it\n");
            Runtime.getRuntime().halt(7);
          });
      System.out.println("jvm is up");
      new CompletableFuture<Void>().join();
    }

    private static void write(Path fifo, String text) {
      try {
        Files.writeString(fifo, text);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static CompletableFuture<List<String>> twoLines(RandomAccessFile fifo) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return List.of(fifo.readLine(), fifo.readLine());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }
}
