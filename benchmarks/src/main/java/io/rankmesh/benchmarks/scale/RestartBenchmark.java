package io.rankmesh.benchmarks.scale;

import io.rankmesh.protocol.system.Generation;
import io.rankmesh.protocol.system.Progress;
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

/** Measures single events while all ranks of a world are restarting. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 4, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 2, time = 500, timeUnit = TimeUnit.MILLISECONDS)
public class RestartBenchmark {
  @Param({"1000", "10000", "100000"})
  int procs;

  @Param({"false", "true"})
  boolean records;

  private OperatedWorld world;
  private Generation restart;

  @Setup
  public void restarting() {
    world = OperatedWorld.live(new Fleet(procs), records);
    restart = world.restartAll();
  }

  /** Handles the next exit or join, and restarts all ranks again after the last one. */
  @Benchmark
  public void exitOrJoin() {
    if (world.hasReports()) {
      world.nextReport();
    } else {
      restart = world.restartAll();
    }
  }

  @Benchmark
  public Progress.Pending progress() {
    return (Progress.Pending) world.progress(restart);
  }
}
