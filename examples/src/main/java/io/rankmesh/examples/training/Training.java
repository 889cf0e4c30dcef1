package io.rankmesh.examples.training;

import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.examples.training.Trainer.Command;
import io.rankmesh.examples.training.Trainer.Descend;
import io.rankmesh.examples.training.Trainer.GetGradient;
import io.rankmesh.topology.Dimension;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/**
 * Data-parallel training: each rank computes the gradient of its samples. An {@code allReduce} adds
 * the gradients and sends the sum to all ranks.
 */
@CommandLine.Command(
    name = "training",
    description = {
      "Trains a logistic regression by gradient descent, with a share of the samples on each rank.",
      "Exits with 1 if the loss differs from that of single-threaded training."
    },
    showDefaultValues = true)
public final class Training implements Callable<Integer> {
  private static final double MAX_RELATIVE_ERROR = 1e-12;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  private boolean help;

  @Option(names = "--shape", description = "Shape of the world.")
  private String shape = "host=2,slot=2";

  @Option(names = "--local", description = "Run the ranks inside the JVMs of their hosts.")
  private boolean local;

  @Option(names = "--samples", description = "Total number of samples.")
  private int samples = 10_000;

  @Option(names = "--steps", description = "Number of steps.")
  private int steps = 100;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Training()).execute(arguments));
  }

  @Override
  public Integer call() {
    WorldSpec spec = WorldSpec.named("train").shape(shape);
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(local ? spec.local() : spec.jvm()).join();
      List<Double> losses = train(world, samples, steps);
      world.stop().join();
      return report(losses, world.shape().size()) ? ExitCode.OK : ExitCode.SOFTWARE;
    } catch (CompletionException failure) {
      System.err.println(failure.getCause().getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  /** Trains the model, and returns the share of the loss at each index of the first dimension. */
  static List<Double> train(World world, int samples, int steps) {
    ActorMesh<Command> trainers =
        world.spawn("trainer", Trainer.TYPE, new Trainer.Params(samples)).join();
    for (int step = 0; step < steps; step++) {
      gradient(trainers).allReduce(new Gradient.Sum(), Descend::new).join();
    }
    Dimension outermost = world.shape().dimensions().get(0);
    List<Double> losses = new ArrayList<>();
    for (int index = 0; index < outermost.size(); index++) {
      ActorMesh<Command> slice = trainers.slice(outermost.name(), index);
      losses.add(gradient(slice).reduce(new Gradient.Sum()).join().valueOrThrow().loss());
    }
    return losses;
  }

  private static Ask<Gradient> gradient(ActorMesh<Command> trainers) {
    return trainers.ask(Gradient.class, GetGradient::new);
  }

  /** Prints the losses, and returns whether their sum matches single-threaded training. */
  private boolean report(List<Double> losses, int ranks) {
    double loss = 0;
    for (int index = 0; index < losses.size(); index++) {
      System.out.printf(Locale.ROOT, "slice %d: loss %.6f%n", index, losses.get(index));
      loss += losses.get(index);
    }
    double sequential = Logistic.sequentialLoss(samples, steps);
    System.out.printf(
        Locale.ROOT,
        "RESULT steps=%d ranks=%d loss=%.15f sequential=%.15f%n",
        steps,
        ranks,
        loss,
        sequential);
    return Math.abs(loss - sequential) <= MAX_RELATIVE_ERROR * sequential;
  }
}
