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

/**
 * The conjugate gradient kernel. Each rank holds a block of the rows of the matrix, and the same
 * block of each vector. Only {@link #dot} and {@link #multiply} communicate.
 */
@Command(
    name = "cg",
    description = "NAS CG: estimates the smallest eigenvalue of a sparse symmetric matrix.")
public final class Cg extends Benchmark {
  private static final int SOLVER_STEPS = 25;
  private static final double TOLERANCE = 1e-10;

  /** The parameters of the {@link CgMatrix}, the number of iterations, and the published result. */
  record Problem(int order, int nonzeros, double shift, int iterations, double zeta)
      implements MeshSerializable {
    static Problem of(ProblemClass problemClass) {
      return switch (problemClass) {
        case S -> new Problem(1_400, 7, 10, 15, 8.5971775078648);
        case W -> new Problem(7_000, 8, 12, 15, 10.362595087124);
        case A -> new Problem(14_000, 11, 20, 15, 17.130235054029);
        case B -> new Problem(75_000, 13, 60, 75, 22.712745482631);
      };
    }
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Cg()).execute(arguments));
  }

  @Override
  List<Result> run(Compute compute, ProblemClass problemClass) {
    Problem problem = Problem.of(problemClass);
    double zeta = compute.run(rank -> eigenvalue(rank, problem)).join().get(0);
    return List.of(new Result("zeta", zeta, problem.zeta(), TOLERANCE));
  }

  /** Runs on each rank: the inverse power method. */
  private static double eigenvalue(RankContext rank, Problem problem) {
    int from = Blocks.start(problem.order(), rank.size(), rank.index());
    int to = Blocks.start(problem.order(), rank.size(), rank.index() + 1);
    CgMatrix a = CgMatrix.generate(problem, from, to);

    double[] x = new double[to - from];
    Arrays.fill(x, 1);
    double zeta = 0;
    for (int iteration = 0; iteration < problem.iterations(); iteration++) {
      double[] z = solve(rank, a, x);
      zeta = problem.shift() + 1 / dot(rank, x, z);
      double norm = Math.sqrt(dot(rank, z, z));
      Arrays.setAll(x, i -> z[i] / norm);
    }
    return zeta;
  }

  /** Solves A z = x approximately, by the conjugate gradient method. */
  private static double[] solve(RankContext rank, CgMatrix a, double[] x) {
    double[] z = new double[x.length];
    double[] r = x.clone();
    double[] p = x.clone();
    double rho = dot(rank, r, r);
    for (int step = 0; step < SOLVER_STEPS; step++) {
      double[] q = multiply(rank, a, p);
      double alpha = rho / dot(rank, p, q);
      Arrays.setAll(z, i -> z[i] + alpha * p[i]);
      Arrays.setAll(r, i -> r[i] - alpha * q[i]);
      double previousRho = rho;
      rho = dot(rank, r, r);
      double beta = rho / previousRho;
      Arrays.setAll(p, i -> r[i] + beta * p[i]);
    }
    return z;
  }

  private static double[] multiply(RankContext rank, CgMatrix a, double[] block) {
    return a.times(Blocks.concat(rank.allGather(block)));
  }

  private static double dot(RankContext rank, double[] left, double[] right) {
    double sum = 0;
    for (int i = 0; i < left.length; i++) {
      sum += left[i] * right[i];
    }
    return rank.allReduce(sum, Op.SUM);
  }
}
