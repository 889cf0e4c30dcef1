package io.rankmesh.benchmarks.scale;

import java.util.Map;
import java.util.OptionalDouble;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.SampleTimeResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Runs a JMH benchmark method of this package.
 *
 * @param parameters values of the benchmark's parameters other than the number of procs
 */
record JmhMeasurement(Class<?> benchmark, String method, Map<String, String> parameters)
    implements Operation.Measurement {
  /** Disables a warning of JDK 24 and later about the memory access of JMH. */
  private static final String[] JVM_OPTIONS =
      Runtime.version().feature() < 24
          ? new String[0]
          : new String[] {"--sun-misc-unsafe-memory-access=allow"};

  JmhMeasurement(Class<?> benchmark, String method) {
    this(benchmark, method, Map.of());
  }

  @Override
  public Figure result(int procs, boolean quick) throws RunnerException {
    ChainedOptionsBuilder options =
        new OptionsBuilder()
            .include("^" + benchmark.getName() + "\\." + method + "$")
            .param("procs", Integer.toString(procs))
            .verbosity(VerboseMode.SILENT)
            .jvmArgsAppend(JVM_OPTIONS)
            .shouldFailOnError(true);
    parameters.forEach(options::param);
    if (quick) {
      options
          .forks(1)
          .warmupIterations(0)
          .measurementIterations(1)
          .measurementTime(TimeValue.milliseconds(200));
    }
    return figure(new Runner(options.build()).runSingle());
  }

  /**
   * Returns the value that other work on the machine affects least. This is the minimum of single
   * shots and the median of samples.
   */
  private static Figure figure(RunResult result) {
    Result<?> time = result.getPrimaryResult();
    if (time instanceof SampleTimeResult) {
      return Figure.of(time.getStatistics().getPercentile(50));
    }
    Result<?> cpu = result.getSecondaryResults().get(CpuSeconds.NAME);
    return new Figure(
        time.getStatistics().getMin(),
        cpu == null ? OptionalDouble.empty() : OptionalDouble.of(cpu.getStatistics().getMin()));
  }
}
