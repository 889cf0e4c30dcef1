package io.rankmesh.internal.subprocess.pipes;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.topology.ProcId;
import java.io.PrintStream;

/**
 * Receives the output of children, line by line.
 *
 * <p>Called by one thread at a time. While a call blocks, up to 2,048 lines are queued. When the
 * queue is full, the children block for up to {@code mesh.host.advanced.output-timeout}. Then lines
 * are dropped until the sink accepts lines again. The sink then receives the number of dropped
 * lines. If a call throws an exception, that line is lost, and the next line is still delivered.
 */
@FunctionalInterface
public interface OutputSink {
  /**
   * Receives one line that {@code proc} wrote.
   *
   * @param text the line without its terminator, at most 4096 bytes of UTF-8 as read; longer lines
   *     are split
   */
  void line(ProcId proc, Stream stream, String text);

  /** Returns a sink that prints {@code train[3] | text} to the host's own stdout and stderr. */
  static OutputSink standard() {
    return to(System.out, System.err);
  }

  /** Returns a sink that prints {@code train[3] | text} to the given streams. */
  static OutputSink to(PrintStream stdout, PrintStream stderr) {
    return (proc, stream, text) ->
        (stream == Stream.STDOUT ? stdout : stderr).println(proc + " | " + text);
  }
}
