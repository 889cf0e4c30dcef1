package io.rankmesh.cli.output;

import java.io.IOException;

/** Arranges and writes the bytes of many sources. Methods may block. Not thread-safe. */
interface Layout {
  /** Takes the next bytes of a source, which may end anywhere. */
  void add(Source source, byte[] bytes) throws IOException;

  /** Takes note that the last line of a source will not be continued. */
  void end(Source source) throws IOException;

  /** Writes what has been delayed for long enough. Called regularly for a terminal. */
  default void tick() throws IOException {}

  /** Writes all finished lines that have been delayed. */
  default void flush() throws IOException {}
}
