package io.rankmesh.examples.nas;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.compute.Blocks;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The "embarrassingly parallel" kernel, whose ranks communicate only to add up their tallies. */
@Command(name = "ep", description = "NAS EP: generates and tallies pairs of Gaussian deviates.")
public final class Ep extends Benchmark {
  private static final long SEED = 271_828_183;
  private static final int ANNULI = 10;
  private static final double RELATIVE_TOLERANCE = 1e-8;

  /** The number of uniform random pairs, and the published sums. */
  private record Problem(int pairs, double sumX, double sumY) {
    static Problem of(ProblemClass problemClass) {
      return switch (problemClass) {
        case S -> new Problem(1 << 24, -3.247834652034740e3, -6.958407078382297e3);
        case W -> new Problem(1 << 25, -2.863319731645753e3, -6.320053679109499e3);
        case A -> new Problem(1 << 28, -4.295875165629892e3, -1.580732573678431e4);
        case B -> new Problem(1 << 30, 4.033815542441498e4, -2.660669192809235e4);
      };
    }
  }

  /** The sums of the Gaussian pairs, and their number in each square annulus of width 1. */
  private record Tally(double sumX, double sumY, long[] counts) implements MeshSerializable {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Ep()).execute(arguments));
  }

  @Override
  List<Result> run(Compute compute, ProblemClass problemClass) {
    Problem problem = Problem.of(problemClass);
    int pairs = problem.pairs();
    Tally tally = compute.run(rank -> tally(rank, pairs)).join().get(0);
    System.out.println("pairs in each annulus: " + Arrays.toString(tally.counts()));
    return List.of(
        result("sum of X", tally.sumX(), problem.sumX()),
        result("sum of Y", tally.sumY(), problem.sumY()));
  }

  /** Runs on each rank, and turns its block of the uniform pairs into Gaussian ones. */
  private static Tally tally(RankContext rank, int pairs) {
    int from = Blocks.start(pairs, rank.size(), rank.index());
    int to = Blocks.start(pairs, rank.size(), rank.index() + 1);
    NasRandom random = new NasRandom(SEED);
    random.skip(2L * from);

    double sumX = 0;
    double sumY = 0;
    long[] counts = new long[ANNULI];
    for (int pair = from; pair < to; pair++) {
      double x = 2 * random.next() - 1;
      double y = 2 * random.next() - 1;
      double t = x * x + y * y;
      if (t <= 1) {
        double scale = Math.sqrt(-2 * Math.log(t) / t); // Marsaglia's polar method
        sumX += scale * x;
        sumY += scale * y;
        counts[(int) (scale * Math.max(Math.abs(x), Math.abs(y)))]++;
      }
    }
    return new Tally(
        rank.allReduce(sumX, Op.SUM), rank.allReduce(sumY, Op.SUM), rank.allReduce(counts, Op.SUM));
  }

  private static Result result(String name, double value, double published) {
    return new Result(name, value, published, RELATIVE_TOLERANCE * Math.abs(published));
  }
}
