package io.rankmesh.cli.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.cli.output.StandardStream;
import io.rankmesh.internal.os.LineDecoder;
import io.rankmesh.internal.view.JsonWriter;
import io.rankmesh.internal.view.LogLine;
import io.rankmesh.internal.view.Words;
import io.rankmesh.topology.ProcId;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Rewrites the output of ranks line by line where {@code mesh logs} does not pass it on unchanged:
 * as JSON on stdout, or without control characters for a terminal. Thread-safe.
 */
final class DecodedOutput implements Consumer<RankOutput>, AutoCloseable {
  private final Consumer<RankOutput> printer;
  private final boolean isJson;
  private final Set<Stream> decoded = EnumSet.noneOf(Stream.class);

  /** The decoder of each open stream, by the event that will end that stream. */
  private final Map<RankOutput.End, LineDecoder> decoders = new LinkedHashMap<>();

  DecodedOutput(Consumer<RankOutput> printer, boolean isJson) {
    this.printer = printer;
    this.isJson = isJson;
    if (isJson || StandardStream.STDOUT.isTerminal()) {
      decoded.add(Stream.STDOUT);
    }
    if (isJson || StandardStream.STDERR.isTerminal()) {
      decoded.add(Stream.STDERR);
    }
  }

  @Override
  public synchronized void accept(RankOutput output) {
    if (output instanceof RankOutput.Bytes bytes && decoded.contains(bytes.stream())) {
      decoders
          .computeIfAbsent(
              new RankOutput.End(bytes.proc(), bytes.incarnation(), bytes.stream()), this::decoder)
          .accept(bytes.bytes());
      return;
    }
    if (output instanceof RankOutput.End end && decoders.containsKey(end)) {
      decoders.remove(end).end();
    }
    printer.accept(output);
  }

  private LineDecoder decoder(RankOutput.End source) {
    return new LineDecoder(
        line -> print(source.proc(), source.incarnation(), source.stream(), line));
  }

  private void print(ProcId proc, long incarnation, Stream stream, String line) {
    String text = isJson ? JsonWriter.line(LogLine.of(proc, stream, line)) : Words.printable(line);
    byte[] bytes = (text + "\n").getBytes(UTF_8);
    printer.accept(
        new RankOutput.Bytes(proc, incarnation, isJson ? Stream.STDOUT : stream, 0, bytes));
  }

  /** Prints the unfinished lines. */
  @Override
  public synchronized void close() {
    decoders.values().forEach(LineDecoder::end);
    decoders.clear();
  }
}
