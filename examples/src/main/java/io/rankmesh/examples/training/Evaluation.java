package io.rankmesh.examples.training;

import io.rankmesh.compute.Checkpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads the newest checkpoint of {@link Training} without a mesh, even while it runs. */
@Command(name = "evaluation", description = "Prints the loss of the newest checkpoint.")
public final class Evaluation implements Callable<Integer> {
  @Parameters(paramLabel = "DIRECTORY", description = "The checkpoints of the training.")
  private Path directory;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Evaluation()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    Optional<Checkpoint> latest = Checkpoint.latest(directory);
    if (latest.isEmpty()) {
      System.err.println(directory + " has no checkpoint yet");
      return ExitCode.SOFTWARE;
    }
    try (Checkpoint checkpoint = latest.get()) {
      System.out.println("RESULT " + Shard.read(checkpoint, 0, Shard.FEATURES).summary());
      return ExitCode.OK;
    }
  }
}
