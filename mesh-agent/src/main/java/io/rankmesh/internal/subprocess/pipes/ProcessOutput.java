package io.rankmesh.internal.subprocess.pipes;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.os.LineDecoder;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Receives the output of one process. All bytes go to a spool. They are decoded only while the host
 * needs lines: to echo them, or to see that a program is ready. Thread-safe.
 */
public final class ProcessOutput {
  /**
   * How much of the end of stderr is kept. Even at 6 bytes per character (an escaped control
   * character), the report of an exit fits in Artery's frame of 256 KiB.
   */
  private static final int STDERR_TAIL_BYTES = 16 * 1024;

  private static final int LAST_LINE_BYTES = 1024;

  /**
   * Interval at which an unfinished line is checked. Programs write its pieces faster than this.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private static final Executor LATER = Background.after(CHECK_INTERVAL);

  private final ProcId proc;
  private final Spool spool;
  private final Optional<OutputForwarder> echo;
  private final Optional<Pattern> awaited;
  private final Duration filterTimeout;
  private final CompletableFuture<Void> printed = new CompletableFuture<>();
  private final Map<Stream, LineDecoder> decoders = new ConcurrentHashMap<>();
  private final OutputTail stderr = new OutputTail(STDERR_TAIL_BYTES);
  private final OutputTail latest = new OutputTail(LAST_LINE_BYTES);
  private final Map<Integer, ProcessOutput> others = new ConcurrentHashMap<>(); // by rank
  private final Map<Stream, RankFrames.Reader> frames = new ConcurrentHashMap<>();
  private volatile long stderrAtNanos = AwakeClock.nanos();

  /**
   * @param echo receives each line
   * @param awaited what a line contains when the program is ready
   * @param filterTimeout how long filters of the output may run after a clean exit of the process
   */
  public ProcessOutput(
      ProcId proc,
      Spool spool,
      Optional<OutputForwarder> echo,
      Optional<Pattern> awaited,
      Duration filterTimeout) {
    this.proc = proc;
    this.spool = spool;
    this.echo = echo;
    this.awaited = awaited;
    this.filterTimeout = filterTimeout;
  }

  public Duration filterTimeout() {
    return filterTimeout;
  }

  /**
   * Registers the output of another proc in the same JVM, which gets the bytes that {@link
   * RankFrames} tags with its rank. Output of no known rank stays here. Call it before the process
   * starts.
   */
  public void addOutputOf(ProcessOutput other) {
    others.put(other.proc.rank().value(), other);
  }

  /** Adds bytes. Blocks while the spool is full, and for a limited time while the echo is. */
  void accept(Stream stream, byte[] bytes) throws InterruptedException {
    if (others.isEmpty()) {
      accept(stream, bytes, this);
    } else {
      accept(stream, frames.computeIfAbsent(stream, first -> new RankFrames.Reader()).read(bytes));
    }
  }

  private void accept(Stream stream, List<RankFrames.Piece> pieces) throws InterruptedException {
    for (RankFrames.Piece piece : pieces) {
      accept(stream, piece.bytes(), others.getOrDefault(piece.rank(), this));
    }
  }

  private void accept(Stream stream, byte[] bytes, ProcessOutput writer)
      throws InterruptedException {
    latest.add(bytes);
    if (stream == Stream.STDERR) {
      stderr.add(bytes);
      stderrAtNanos = AwakeClock.nanos();
    }
    writer.store(stream, bytes);
  }

  private void store(Stream stream, byte[] bytes) throws InterruptedException {
    spool.append(stream, bytes);
    if (echo.isPresent() || (awaited.isPresent() && !printed.isDone())) {
      decoders.computeIfAbsent(stream, this::newDecoder).accept(bytes);
    }
  }

  private LineDecoder newDecoder(Stream stream) {
    return new LineDecoder(line -> onLine(stream, line), LATER);
  }

  private void onLine(Stream stream, String line) {
    if (!printed.isDone() && awaited.filter(text -> text.matcher(line).find()).isPresent()) {
      printed.complete(null);
    }
    echo.ifPresent(forwarder -> forwarder.line(proc, stream, line));
  }

  /** Handles the end of a stream. */
  void end(Stream stream) {
    try {
      accept(
          stream,
          Optional.ofNullable(frames.get(stream)).map(RankFrames.Reader::rest).orElse(List.of()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    others.values().forEach(other -> other.end(stream));
    Optional.ofNullable(decoders.remove(stream)).ifPresent(LineDecoder::end);
  }

  /** Completes when all lines so far have been echoed or dropped. */
  public CompletableFuture<Void> whenEchoed() {
    return echo.map(OutputForwarder::flush).orElse(CompletableFuture.completedFuture(null));
  }

  /** Completes when a line contains the awaited text. */
  public CompletableFuture<Void> whenPrinted() {
    return printed.copy();
  }

  /** Returns the last lines of stderr, oldest first. */
  public List<String> stderrTail(int maxLines) {
    return stderr.lines(maxLines);
  }

  /** Returns the time since the last write to stderr, or since the start if there was none. */
  public Duration sinceStderr() {
    return Duration.ofNanos(AwakeClock.nanos() - stderrAtNanos);
  }

  /** Returns the last line of either stream, even if it is unfinished. */
  public Optional<String> lastLine() {
    return latest.lines(1).stream().findFirst();
  }

  /** Handles the exit of the process, so that the rest of its output need not wait for a reader. */
  public void exited() {
    spool.openReserve();
    others.values().forEach(ProcessOutput::exited);
  }

  /** Tells readers why the output ends early. */
  public void cut(String why) {
    spool.cut(why);
  }

  /** Ends both streams for readers. */
  public void close() {
    spool.close();
    others.values().forEach(ProcessOutput::close);
  }
}
