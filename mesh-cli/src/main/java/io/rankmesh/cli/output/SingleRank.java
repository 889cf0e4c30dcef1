package io.rankmesh.cli.output;

import java.io.IOException;

/**
 * The layout for the output of a single rank. Writes bytes as soon as they arrive, without waiting
 * for the end of a line.
 */
final class SingleRank implements Layout {
  private final LineWriter writer;
  private final boolean hasPrefixes;

  SingleRank(LineWriter writer, boolean hasPrefixes) {
    this.writer = writer;
    this.hasPrefixes = hasPrefixes;
  }

  @Override
  public void add(Source source, byte[] bytes) throws IOException {
    if (hasPrefixes) {
      addLines(Source.prefix(source.proc().toString()), bytes);
    } else {
      writer.write(bytes);
    }
    writer.flush();
  }

  private void addLines(byte[] prefix, byte[] bytes) throws IOException {
    for (int from = 0, to; from < bytes.length; from = to) {
      int endOfLine = LineWriter.endOfLine(bytes, from);
      to = endOfLine < 0 ? bytes.length : endOfLine;
      if (!writer.isLineOpen()) {
        writer.reserve(prefix.length + to - from);
        writer.write(prefix);
      }
      writer.write(bytes, from, to);
    }
  }

  @Override
  public void end(Source source) throws IOException {
    if (hasPrefixes) {
      writer.endLine();
      writer.flush();
    }
  }
}
