package io.rankmesh.benchmarks;

import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;

/**
 * Offers more and more queries to all shards of a service, and of Cluster Sharding, and counts the
 * complete results. Each of three {@link OverloadNode}s runs shards, and sends a third of the
 * queries.
 */
final class OverloadBenchmark {
  static final int NODES = 3;

  /** The loads, as multiples of the capacity. */
  static final List<Double> LOADS = List.of(0.5, 0.8, 1.2, 2.0, 5.0);

  static final List<Row> ROWS =
      List.of(
          new Row(Kind.ONE_ASK, 1),
          new Row(Kind.ONE_ASK, 6),
          new Row(Kind.ONE_ASK, 48),
          new Row(Kind.TWO_PHASES, 6),
          new Row(Kind.MULTI_GET, 6),
          new Row(Kind.SHARDING, 6));

  enum Kind {
    ONE_ASK("service, one ask"),
    TWO_PHASES("service, search and then fetch"),
    MULTI_GET("service, multi-get"),
    SHARDING("Cluster Sharding");

    final String title;

    Kind(String title) {
      this.title = title;
    }
  }

  record Row(Kind kind, int shards) {}

  private OverloadBenchmark() {}

  static void run() throws Exception {
    int seedPort = MeshJvms.freePort();
    List<Process> nodes = new ArrayList<>();
    try {
      while (nodes.size() < NODES) {
        int port = nodes.isEmpty() ? seedPort : 0;
        nodes.add(
            RequestsBenchmark.withSharding("io.rankmesh.benchmarks.OverloadNode", port, seedPort)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
      }
      nodes.forEach(OverloadBenchmark::result); // each node reports that all shards answer
      System.out.println("| system | shards |" + cells(load -> "load " + load));
      System.out.println("|---|---:|" + cells(load -> "---:").replace(" ", ""));
      for (Row row : ROWS) {
        System.out.println(
            "| %s | %s |".formatted(row.kind().title, row.shards())
                + cells(load -> Math.round(100 * measure(nodes, row, load)) + " %"));
      }
    } finally {
      nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }
  }

  private static String cells(DoubleFunction<String> cell) {
    return LOADS.stream().map(load -> " " + cell.apply(load) + " |").collect(Collectors.joining());
  }

  /** Returns the complete results as a share of the capacity. */
  private static double measure(List<Process> nodes, Row row, double load) {
    for (Process node : nodes) {
      new PrintWriter(node.outputWriter(), true).println(ROWS.indexOf(row) + " " + load / NODES);
    }
    return nodes.stream().mapToDouble(OverloadBenchmark::result).sum();
  }

  /** Reads the next result of a node, and passes its log on. */
  private static double result(Process node) {
    try {
      for (String line = node.inputReader().readLine();
          line != null;
          line = node.inputReader().readLine()) {
        if (line.startsWith(OverloadNode.RESULT)) {
          return Double.parseDouble(line.substring(OverloadNode.RESULT.length()));
        }
        System.err.println(line);
      }
      throw new EOFException("a node has exited");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
