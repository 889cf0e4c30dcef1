package io.rankmesh.benchmarks.scale;

import java.util.Random;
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

/** Measures small changes of a LIVE world, from the request until all reports are handled. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 4, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 2, time = 500, timeUnit = TimeUnit.MILLISECONDS)
public class ChangeBenchmark {
  @Param({"1000", "10000", "100000"})
  int procs;

  @Param({"false", "true"})
  boolean records;

  private final Random random = new Random(1);
  private OperatedWorld world;

  @Setup
  public void live() {
    world = OperatedWorld.live(new Fleet(procs), records);
  }

  /** A proc exits, and its successor joins. */
  @Benchmark
  public void respawn() {
    world.crash(random.nextInt(procs));
  }

  @Benchmark
  public void move() {
    world.move(random.nextInt(procs));
  }

  /** Moves the ranks of a host, stops it, and adds another one. */
  @Benchmark
  public void drain() {
    world.drainHostOf(random.nextInt(procs));
  }
}
