package io.rankmesh.it.job;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A job that fails at its checkpoint timeout. It takes a checkpoint for each of the files {@code 1}
 * and {@code 2} in its directory, and waits for them.
 */
public final class HoldingProgram {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private HoldingProgram() {}

  public static void main(String[] args) {
    Path directory = Path.of(args[0]);
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(WorldSpec.named("w").withJvmProcs()).join();
      Compute.on(world)
          .withCheckpoints(directory)
          .withCheckpointTimeout(TIMEOUT)
          .execute(rank -> {
            for (int step = 1; step <= 2; step++) {
              rank.checkpoint(step);
              System.out.println("waiting for " + step);
              while (Files.notExists(directory.resolve(Integer.toString(step)))) {
                Thread.sleep(10);
              }
            }
          })
          .join();
    }
  }
}
