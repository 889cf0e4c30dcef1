package io.rankmesh.cli.output;

import java.io.IOException;

/** The layout for a single rank without prefixes: its bytes, unchanged and at once. */
final class RawBytes implements Layout {
  private final LineWriter writer;

  RawBytes(LineWriter writer) {
    this.writer = writer;
  }

  @Override
  public void add(Source source, byte[] bytes) throws IOException {
    writer.write(bytes);
    writer.flush();
  }

  @Override
  public void end(Source source) {}
}
