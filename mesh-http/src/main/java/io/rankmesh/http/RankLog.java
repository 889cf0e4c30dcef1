package io.rankmesh.http;

import io.rankmesh.MeshException;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.os.LineDecoder;
import io.rankmesh.internal.view.LogLine;
import io.rankmesh.topology.ProcId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Collects the last lines of one rank. */
final class RankLog implements Consumer<RankOutput> {
  private final int maxLines;
  private final Deque<LogLine> lines = new ArrayDeque<>();
  private final Map<Stream, LineDecoder> decoders = new EnumMap<>(Stream.class);
  private boolean hasExited;
  private Optional<RankOutput.Lost> lost = Optional.empty();

  /** The last lines, and whether the rank has exited. */
  record Lines(List<LogLine> lines, boolean exited) {}

  RankLog(int maxLines) {
    this.maxLines = maxLines;
  }

  /**
   * @throws MeshException if the rank is a LOCAL proc
   */
  @Override
  public void accept(RankOutput event) {
    switch (event) {
      case RankOutput.Bytes some -> {
        hasExited = false;
        decoders
            .computeIfAbsent(some.stream(), stream -> decoder(some.proc(), stream))
            .accept(some.bytes());
      }
      case RankOutput.End _ -> {
        hasExited = true;
        decoders.values().forEach(LineDecoder::end);
      }
      case RankOutput.Lost missing -> lost = Optional.of(missing);
      case RankOutput.InHost local ->
          throw new MeshException(
              "proc %s: it runs inside the JVM of host %s, whose output it shares"
                  .formatted(local.proc(), local.node()));
    }
  }

  private LineDecoder decoder(ProcId proc, Stream stream) {
    return new LineDecoder(line -> add(proc, stream, line));
  }

  private void add(ProcId proc, Stream stream, String line) {
    lines.addLast(LogLine.of(proc, stream, line));
    if (lines.size() > maxLines) {
      lines.removeFirst();
    }
  }

  /** Returns the log of an exited rank, made from the saved tail of its standard error. */
  static Lines ofExited(ProcId proc, List<String> stderr, int maxLines) {
    RankLog log = new RankLog(maxLines);
    stderr.forEach(line -> log.add(proc, Stream.STDERR, line));
    log.hasExited = true;
    return log.lines();
  }

  /**
   * @throws MeshException if all output is lost
   */
  Lines lines() {
    decoders.values().forEach(LineDecoder::end);
    if (lines.isEmpty() && lost.isPresent()) {
      throw new MeshException("proc " + lost.get().proc() + ": " + lost.get().why());
    }
    return new Lines(List.copyOf(lines), hasExited);
  }
}
