package io.rankmesh.cli.output;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The layout for pipes and files: every line once and in one piece, as soon as it is finished. An
 * unfinished line does not hold up other sources, which its rank may be waiting for.
 *
 * <p>A last line without a newline gets one if it has a prefix, or if another source follows.
 */
final class WholeLines implements Layout {
  private static final byte[] NOTHING = {};

  private final LineWriter writer;
  private final boolean hasPrefixes;
  private final Map<Source, UnfinishedLine> unfinished = new HashMap<>();
  private Optional<Source> lastWritten = Optional.empty();

  WholeLines(LineWriter writer, boolean hasPrefixes) {
    this.writer = writer;
    this.hasPrefixes = hasPrefixes;
  }

  @Override
  public void add(Source source, byte[] bytes) throws IOException {
    int from = 0;
    int to = LineWriter.endOfLine(bytes, from);
    if (to > 0) {
      byte[] prefix = prefix(source);
      beginLine(source, prefix, to);
      writer.write(bytes, from, to);
      for (from = to; (to = LineWriter.endOfLine(bytes, from)) > 0; from = to) {
        writer.reserve(prefix.length + to - from);
        writer.write(prefix);
        writer.write(bytes, from, to);
      }
      writer.flush();
    }
    if (from < bytes.length) {
      unfinished.computeIfAbsent(source, first -> new UnfinishedLine()).append(bytes, from);
    }
  }

  @Override
  public void end(Source source) throws IOException {
    if (unfinished.containsKey(source)) {
      beginLine(source, prefix(source), 1);
      if (hasPrefixes) {
        writer.endLine();
      }
      writer.flush();
    }
  }

  /** Writes the prefix and the earlier bytes of a line, of which {@code restBytes} will follow. */
  private void beginLine(Source source, byte[] prefix, int restBytes) throws IOException {
    if (!lastWritten.equals(Optional.of(source))) {
      writer.endLine();
      lastWritten = Optional.of(source);
    }
    Optional<UnfinishedLine> earlier = Optional.ofNullable(unfinished.remove(source));
    writer.reserve(prefix.length + earlier.map(UnfinishedLine::length).orElse(0L) + restBytes);
    writer.write(prefix);
    if (earlier.isPresent()) {
      earlier.get().moveTo(writer);
    }
  }

  private byte[] prefix(Source source) {
    return hasPrefixes ? Source.prefix(source.proc().toString()) : NOTHING;
  }
}
