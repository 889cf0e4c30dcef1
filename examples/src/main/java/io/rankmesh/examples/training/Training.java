package io.rankmesh.examples.training;

import static java.util.Objects.requireNonNull;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.compute.CheckpointOption;
import io.rankmesh.compute.Compute;
import io.rankmesh.examples.training.Trainer.Outcome;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Shape.Dimension;
import io.rankmesh.topology.ValueMesh;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Trains a sharded model. The result is the same on any number of ranks, and if a rank, a host or
 * this program is lost.
 */
@Command(
    name = "training",
    description =
        "Trains a logistic regression, with a shard of the weights on each rank. Resumes from the last checkpoint after a lost or hanging rank, and when it is run again, in any shape.",
    showDefaultValues = true)
public final class Training implements Callable<Integer> {
  /** How long the ranks of a lost host may wait for another host, with --min-hosts. */
  private static final int HOST_WAIT_SECONDS = 30;

  @Parameters(paramLabel = "DIRECTORY", description = "For the checkpoints; shared by all hosts.")
  private Path directory;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  @Option(names = "--shape", description = "Shape of the world.")
  private String shape = "host=2,slot=2";

  @Option(
      names = "--min-hosts",
      paramLabel = "N",
      description =
          "Continue without a lost host, while N hosts remain. They are the first dimension.")
  private Integer minHosts;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The longest time between two checkpoints.")
  private int timeoutSeconds = 600;

  @Option(names = "--steps", description = "Total number of steps.")
  private int steps = 1000;

  @Option(names = "--pause", paramLabel = "MS", description = "Pause in each step.")
  private int pauseMillis;

  @Option(names = "--kill-at", paramLabel = "STEP", description = "Kill the last rank, once.")
  private Integer killAt;

  @Option(names = "--hang-at", paramLabel = "STEP", description = "Block the last rank, once.")
  private Integer hangAt;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Training()).execute(arguments));
  }

  @Override
  public Integer call() {
    Shape next = Shape.parse(shape);
    if (next.size() > Shard.FEATURES) {
      System.err.println("the model has " + Shard.FEATURES + " weights; use at most as many ranks");
      return ExitCode.USAGE;
    }
    try (Mesh mesh = Mesh.connect()) {
      while (true) {
        World world = mesh.createWorld(spec(next)).join();
        CompletableFuture<ValueMesh<Outcome>> job = start(world);
        Optional<Shape> smaller = awaitResultOrLostHosts(job, world);
        if (smaller.isEmpty()) {
          Outcome outcome = job.join().get(0);
          world.stop().join();
          System.out.printf(
              "attempt %s started at step %s on %s ranks%n",
              outcome.attempt(), outcome.firstStep(), next.size());
          System.out.println("RESULT " + outcome.model().summary());
          return ExitCode.OK;
        }
        next = smaller.get();
        System.out.println("a host is lost for good; continuing in the shape " + next);
        job.cancel(true);
        world.stop().join();
      }
    } catch (CompletionException failure) {
      System.err.println(requireNonNull(failure.getCause()).getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  private static WorldSpec spec(Shape shape) {
    return WorldSpec.named("train")
        .withShape(shape)
        .withJvmProcs()
        .withRespawn()
        .withStopOnCreatorExit();
  }

  private CompletableFuture<ValueMesh<Outcome>> start(World world) {
    return Compute.on(world)
        .withCheckpoints(directory, CheckpointOption.ALLOW_OTHER_SHAPE)
        .withCheckpointTimeout(Duration.ofSeconds(timeoutSeconds))
        .run(
            new Trainer(
                steps, pauseMillis, Optional.ofNullable(killAt), Optional.ofNullable(hangAt)));
  }

  /** Returns the shape in which to continue if hosts stay lost, or empty when the job has ended. */
  private Optional<Shape> awaitResultOrLostHosts(CompletableFuture<?> job, World world) {
    List<Dimension> dimensions = new ArrayList<>(world.shape().dimensions());
    Dimension hosts = dimensions.get(0);
    int lostForSeconds = 0;
    while (minHosts != null && !job.isDone()) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      long lost =
          world.procs().stream()
              .map(ProcInfo::health)
              .filter(ProcHealth::hasEnded)
              .flatMap(health -> health.lostHost().stream())
              .distinct()
              .count();
      lostForSeconds = lost == 0 ? 0 : lostForSeconds + 1;
      if (lostForSeconds >= HOST_WAIT_SECONDS && hosts.size() - lost >= Math.max(1, minHosts)) {
        dimensions.set(0, new Dimension(hosts.name(), hosts.size() - (int) lost));
        return Optional.of(Shape.of(dimensions));
      }
    }
    return Optional.empty();
  }
}
