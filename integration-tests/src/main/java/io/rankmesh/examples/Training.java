package io.rankmesh.examples;

import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.examples.Trainer.Command;
import io.rankmesh.examples.Trainer.Descend;
import io.rankmesh.examples.Trainer.GetGradient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * Data-parallel training: each rank computes the gradient of its samples. An {@code allReduce} adds
 * the gradients and sends the sum to all ranks.
 */
@CommandLine.Command(
    name = "training",
    description = {
      "Trains a logistic regression by gradient descent on several ranks. Each rank has a part of the",
      "samples. Compares the loss with the same training in one thread."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The losses are equal up to a relative error of 1e-12.",
      "1:The losses differ, or the training failed.",
      "2:The command line is invalid."
    },
    mixinStandardHelpOptions = true)
public final class Training extends Example {
  private static final double MAX_ERROR = 1e-12;

  @Option(names = "--hosts", description = "Number of hosts. Default: 2.")
  private int hosts = 2;

  @Option(names = "--gpus", description = "Number of ranks on each host. Default: 4.")
  private int gpus = 4;

  @Option(names = "--samples", description = "Total number of samples. Default: 10000.")
  private int samples = 10_000;

  @Option(names = "--steps", description = "Number of steps. Default: 100.")
  private int steps = 100;

  public static void main(String[] arguments) {
    main(new Training(), arguments);
  }

  @Override
  WorldSpec world() {
    String shape = "host=" + hosts + ",gpu=" + gpus;
    return WorldSpec.named("train").shape(shape).procsPerHost(hosts * gpus);
  }

  @Override
  Result run(World world) {
    ActorMesh<Command> trainers =
        await(world.spawn("trainer", Trainer.TYPE, new Trainer.Params(samples)));
    for (int step = 0; step < steps; step++) {
      await(gradient(trainers).allReduce(new Gradient.Sum(), Descend::new));
    }
    List<String> parts = new ArrayList<>();
    double loss = 0;
    for (int host = 0; host < hosts; host++) {
      double part = loss(trainers.slice("host", host));
      parts.add(String.format(Locale.ROOT, "host %d: %.6f of the loss", host, part));
      loss += part;
    }
    double sequential = Logistic.sequentialLoss(samples, steps);
    boolean equal = Math.abs(loss - sequential) <= MAX_ERROR * sequential;
    String numbers = "steps=%d ranks=%d loss=%.15f sequential=%.15f";
    return new Result(
        equal,
        String.join(System.lineSeparator(), parts),
        String.format(Locale.ROOT, numbers, steps, trainers.size(), loss, sequential));
  }

  private static Ask<Gradient> gradient(ActorMesh<Command> trainers) {
    return trainers.ask(Gradient.class, GetGradient::new);
  }

  private static double loss(ActorMesh<Command> trainers) {
    return await(gradient(trainers).reduce(new Gradient.Sum())).valueOrThrow().loss();
  }
}
