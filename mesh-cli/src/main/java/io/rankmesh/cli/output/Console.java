package io.rankmesh.cli.output;

/**
 * The command's stdout or stderr.
 *
 * @param name its name in error messages
 * @param writer writes to it
 */
record Console(String name, LineWriter writer, Kind kind) {
  /** What the stream is connected to. */
  enum Kind {
    TERMINAL,
    PIPE,
    FILE
  }

  static Console of(StandardStream stream) {
    Kind kind = stream.isTerminal() ? Kind.TERMINAL : stream.isPipe() ? Kind.PIPE : Kind.FILE;
    return new Console(stream.toString(), new LineWriter(stream.channel()), kind);
  }

  /** Returns a {@link Layout} that interleaves the lines of several ranks on this stream. */
  Layout lines(boolean hasPrefixes) {
    return kind == Kind.TERMINAL
        ? new TerminalLines(writer, hasPrefixes)
        : new WholeLines(writer, hasPrefixes);
  }
}
