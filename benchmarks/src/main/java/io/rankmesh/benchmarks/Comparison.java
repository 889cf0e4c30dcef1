package io.rankmesh.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs the same work on the mesh and on other systems, one after the other, and prints a table. */
final class Comparison {
  private static final String ON_SOCKETS = "--driver-option=-Dmesh.link.advanced.shared-memory=";

  /**
   * With more ranks than cores, Open MPI needs --oversubscribe, and then yields when it is idle.
   */
  private static final String MPI =
      "mpicc -O2 -o benchmarks/target/allreduce benchmarks/peers/allreduce.c"
          + " && mpirun -n 4 --oversubscribe --allow-run-as-root %s benchmarks/target/allreduce";

  static final Comparison CALLS_AND_JOBS =
      new Comparison(
          MeshContestant.Part.CALLS_AND_JOBS,
          EnumSet.range(Row.READY, Row.LARGE_JOB),
          new Contestant("Spark", "benchmarks/peers/spark.sh"),
          new Contestant("Monarch", "python3 -B benchmarks/peers/monarch_calls.py"),
          new Contestant("Ray", "python3 -B benchmarks/peers/ray_calls.py"));

  static final Comparison ALL_REDUCE =
      new Comparison(
          MeshContestant.Part.ALL_REDUCE,
          EnumSet.range(Row.COLD_REDUCTION, Row.LARGE_REDUCTION),
          new Contestant("MPI", MPI.formatted("")),
          new Contestant(
              "MPI over TCP", MPI.formatted("--mca btl tcp,self --mca btl_tcp_if_include lo")),
          new Contestant(
              "Gloo",
              "./mesh run --port=0 --shape slot=4 -- \"${TORCH_PYTHON:-python3}\" -B benchmarks/peers/gloo.py"));

  /** A program prints the name of a row and its median in ms, or only {@code READY}. */
  enum Row {
    READY("command to first result"),
    COLD_CALL("call to all, first 500"),
    WARM_CALL("call to all, warm"),
    LARGE_CALL("call with 25 MB to all and back"),
    EMPTY_JOB("empty job"),
    LARGE_JOB("job with 25 MB to all and back"),
    COLD_REDUCTION("`allReduce` of 8 B, first 500"),
    SMALL_REDUCTION("`allReduce` of 8 B"),
    MEDIUM_REDUCTION("`allReduce` of 100 kB"),
    LARGE_REDUCTION("`allReduce` of 25 MB");

    private final String title;

    Row(String title) {
      this.title = title;
    }
  }

  private record Contestant(String name, String command) {}

  private final Set<Row> rows;
  private final List<Contestant> contestants = new ArrayList<>();

  private Comparison(MeshContestant.Part part, Set<Row> rows, Contestant... peers) {
    this.rows = rows;
    addMesh("one shared JVM", "", 4, part);
    addMesh("two JVMs", "", 2, part);
    addMesh("a JVM per rank", "", 1, part);
    addMesh("the same as between machines", ON_SOCKETS, 1, part);
    addMesh("and without TLS", ON_SOCKETS + " --insecure", 1, part);
    contestants.addAll(List.of(peers));
  }

  private void addMesh(String name, String options, int ranksPerJvm, MeshContestant.Part part) {
    String command =
        "./mesh run --port=0 %s --main %s benchmarks/target/classes %d %s"
            .formatted(options, MeshContestant.class.getName(), ranksPerJvm, part);
    contestants.add(new Contestant(name, command));
  }

  void run(PrintStream out) throws IOException, InterruptedException {
    List<Map<Row, Double>> columns = new ArrayList<>();
    for (Contestant contestant : contestants) {
      columns.add(measure(contestant));
    }
    out.println(
        contestants.stream()
            .map(Contestant::name)
            .collect(Collectors.joining(" | ", "| 4 ranks, ms | ", " |")));
    out.println("|---|" + "---:|".repeat(columns.size()));
    for (Row row : rows) {
      out.println(
          columns.stream()
              .map(column -> column.containsKey(row) ? text(column.get(row)) : "")
              .collect(Collectors.joining(" | ", "| " + row.title + " | ", " |")));
    }
  }

  private static Map<Row, Double> measure(Contestant contestant)
      throws IOException, InterruptedException {
    Map<Row, Double> column = new HashMap<>();
    long start = System.nanoTime();
    Process process =
        new ProcessBuilder("sh", "-c", contestant.command())
            .redirectError(Redirect.INHERIT)
            .start();
    process
        .inputReader()
        .lines()
        .forEach(line -> {
          for (Row row : Row.values()) {
            if (line.contains(row.name())) {
              String last = line.substring(line.lastIndexOf(' ') + 1);
              column.put(
                  row,
                  row == Row.READY ? (System.nanoTime() - start) / 1e6 : Double.parseDouble(last));
            }
          }
        });
    if (process.waitFor() != 0) {
      System.err.println(
          contestant.name() + " has failed or is not installed: " + contestant.command());
    }
    return column;
  }

  private static String text(double millis) {
    return BigDecimal.valueOf(millis).round(new MathContext(2)).toPlainString();
  }
}
