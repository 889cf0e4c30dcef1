package io.rankmesh.internal.subprocess.pipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.subprocess.Children;
import io.rankmesh.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutputForwarderTest {
  private static final int ALL = 20_000;

  private final Queue<String> taken = new ConcurrentLinkedQueue<>();
  private final CountDownLatch reads = new CountDownLatch(1);
  private final CountDownLatch holdsLine = new CountDownLatch(1);
  private final Semaphore written = new Semaphore(0);

  @Test
  void deliversEveryLineInOrder() {
    OutputForwarder forwarder =
        new OutputForwarder((proc, stream, text) -> taken.add(text), Waiting.LIMIT);
    for (int i = 0; i < ALL; i++) {
      line(forwarder, i);
    }
    Waiting.get(forwarder.flush());

    assertThat(taken).containsExactlyElementsOf(texts(0, ALL));
  }

  @Test
  void dropsLinesWhileTheSinkBlocksAndReportsTheirNumber() {
    OutputForwarder forwarder = new OutputForwarder(this::takeWhenRead, Duration.ZERO);
    line(forwarder, 0);
    Waiting.await(holdsLine);
    CompletableFuture<Void> writing =
        CompletableFuture.runAsync(() -> IntStream.range(1, ALL).forEach(i -> line(forwarder, i)));

    Waiting.get(writing); // the writer is not blocked
    Waiting.get(forwarder.flush());
    assertThat(taken).isEmpty();
    int kept = OutputForwarder.MAX_WAITING_LINES + 1; // the sink holds one line
    reads.countDown();
    Waiting.until("lines written", () -> written.tryAcquire(kept));
    line(forwarder, ALL);
    Waiting.get(forwarder.flush());

    assertThat(List.copyOf(taken).subList(0, kept)).isEqualTo(texts(0, kept));
    assertThat(List.copyOf(taken).subList(kept, taken.size()))
        .containsExactly("lines of output dropped: " + (ALL - kept), "" + ALL);
  }

  @Test
  void printsTheProcBeforeEachLineAndKeepsTheStreamsApart() {
    ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    OutputSink sink =
        OutputSink.to(new PrintStream(stdout, true, UTF_8), new PrintStream(stderr, true, UTF_8));

    sink.line(Children.PROC, Stream.STDOUT, "step 1");
    sink.line(Children.PROC, Stream.STDERR, "oops");
    sink.line(Children.PROC, Stream.STDOUT, "");

    assertThat(stdout.toString(UTF_8).lines()).containsExactly("train[3] | step 1", "train[3] | ");
    assertThat(stderr.toString(UTF_8).lines()).containsExactly("train[3] | oops");
  }

  private void takeWhenRead(Object proc, Stream stream, String text) {
    holdsLine.countDown();
    Waiting.await(reads);
    taken.add(text);
    written.release();
  }

  private static void line(OutputForwarder forwarder, int number) {
    forwarder.line(Children.PROC, Stream.STDOUT, Integer.toString(number));
  }

  private static List<String> texts(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }
}
