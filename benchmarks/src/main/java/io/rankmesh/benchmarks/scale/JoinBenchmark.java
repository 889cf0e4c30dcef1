package io.rankmesh.benchmarks.scale;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the joins of the procs of a new world. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 4, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 2, time = 500, timeUnit = TimeUnit.MILLISECONDS)
public class JoinBenchmark {
  @Param({"1000", "10000", "100000"})
  int procs;

  @Param({"false", "true"})
  boolean records;

  private Fleet fleet;
  private OperatedWorld world;

  @Setup
  public void created() {
    fleet = new Fleet(procs);
    world = new OperatedWorld(fleet, records);
  }

  /** Handles the next join, and creates another world after the last one. */
  @Benchmark
  public void join() {
    if (world.hasReports()) {
      world.nextReport();
    } else {
      world = new OperatedWorld(fleet, records);
    }
  }
}
