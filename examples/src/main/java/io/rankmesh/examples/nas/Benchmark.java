package io.rankmesh.examples.nas;

import static java.util.Objects.requireNonNull;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** The command line of a kernel: creates a world, runs the kernel, and verifies its results. */
@Command(
    footer = "Exits with 1 if a result differs from the published value.",
    showDefaultValues = true)
abstract class Benchmark implements Callable<Integer> {
  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  @Option(names = "--shape", description = "Shape of the world.")
  private String shape = "host=2,slot=2";

  @Option(names = "--procs-per-jvm", description = "Number of ranks of a host that share a JVM.")
  private int procsPerJvm = 64;

  @Option(names = "--class", description = "Size of the problem: ${COMPLETION-CANDIDATES}.")
  private ProblemClass problemClass = ProblemClass.S;

  /** The standard problem sizes, in ascending order. */
  enum ProblemClass {
    S,
    W,
    A,
    B
  }

  /** A computed value, and the published one from which it may differ by {@code tolerance}. */
  record Result(String name, double value, double published, double tolerance) {
    boolean isCorrect() {
      return Math.abs(value - published) <= tolerance;
    }
  }

  /** Runs the kernel on all ranks. */
  abstract List<Result> run(Compute compute, ProblemClass problemClass);

  @Override
  public Integer call() {
    WorldSpec spec = WorldSpec.named("nas").withShape(shape).withStopOnCreatorExit();
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(spec.withSharedJvms(procsPerJvm)).join();
      long start = System.nanoTime();
      List<Result> results = run(Compute.on(world), problemClass);
      double seconds = (System.nanoTime() - start) / 1e9;
      world.stop().join();
      return report(results, world.shape().size(), seconds, System.out);
    } catch (CompletionException failure) {
      System.err.println(requireNonNull(failure.getCause()).getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  /** Prints the results, and returns the exit code. */
  int report(List<Result> results, int ranks, double seconds, PrintStream out) {
    for (Result result : results) {
      out.printf("%s: %s, published: %s%n", result.name, result.value, result.published);
    }
    boolean verified = results.stream().allMatch(Result::isCorrect);
    out.printf(
        Locale.ROOT,
        "RESULT class=%s ranks=%d seconds=%.2f verified=%s%n",
        problemClass,
        ranks,
        seconds,
        verified);
    return verified ? ExitCode.OK : ExitCode.SOFTWARE;
  }
}
