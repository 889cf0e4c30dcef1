package io.rankmesh.examples.training;

import static java.util.Objects.requireNonNull;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.examples.training.Trainer.Outcome;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Data-parallel training whose result does not change if a rank or this program is killed. */
@Command(
    name = "training",
    description =
        "Trains a logistic regression, with a shard of each batch on each rank. Resumes from the"
            + " last checkpoint after a lost rank, and when it is run again.",
    showDefaultValues = true)
public final class Training implements Callable<Integer> {
  @Parameters(paramLabel = "DIRECTORY", description = "For the checkpoints; shared by all hosts.")
  private Path directory;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  @Option(names = "--shape", description = "Shape of the world.")
  private String shape = "host=2,slot=2";

  @Option(names = "--steps", description = "Total number of steps.")
  private int steps = 1000;

  @Option(names = "--pause", paramLabel = "MS", description = "Pause in each step.")
  private int pauseMillis;

  @Option(names = "--kill-at", paramLabel = "STEP", description = "Kill the last rank, once.")
  private Integer killAt;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Training()).execute(arguments));
  }

  @Override
  public Integer call() {
    WorldSpec spec =
        WorldSpec.named("train")
            .withShape(shape)
            .withJvmProcs()
            .withRespawn()
            .withStopOnCreatorExit();
    Trainer trainer = new Trainer(steps, pauseMillis, Optional.ofNullable(killAt));
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(spec).join();
      Outcome outcome = Compute.on(world).withCheckpoints(directory).run(trainer).join().get(0);
      world.stop().join();
      report(outcome, world.shape().size());
      return ExitCode.OK;
    } catch (CompletionException failure) {
      System.err.println(requireNonNull(failure.getCause()).getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  private static void report(Outcome outcome, int ranks) {
    Model model = outcome.model();
    System.out.printf("attempt %s started at step %s%n", outcome.attempt(), outcome.firstStep());
    System.out.printf(
        "RESULT steps=%s ranks=%s loss=%s weights=%08x%n",
        model.step(), ranks, model.loss(), Arrays.hashCode(model.weights()));
  }
}
