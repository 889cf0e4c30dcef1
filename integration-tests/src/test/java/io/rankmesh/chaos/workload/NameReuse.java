package io.rankmesh.chaos.workload;

import io.rankmesh.Mesh;
import io.rankmesh.WorldSpec;
import java.time.Duration;

/**
 * Stops {@link Worlds#REUSED} and creates it again, whatever has happened to its host. Its program
 * records that it runs, so the checker sees one that outlives its world.
 */
record NameReuse(Mesh mesh) implements Activity {
  private static final Duration LIFETIME = Duration.ofSeconds(5);

  private static final WorldSpec SPEC =
      WorldSpec.named(Worlds.REUSED.name())
          .withProgram("python3", "-c", RecorderProgram.SOURCE)
          .withRespawn()
          .withGracePeriod(Duration.ofSeconds(1))
          .withTimeout(Duration.ofSeconds(15));

  @Override
  public void round() throws InterruptedException {
    finish();
    mesh.createWorld(SPEC).join();
    Thread.sleep(LIFETIME.toMillis());
  }

  @Override
  public void finish() {
    mesh.stop(Worlds.REUSED).join();
  }
}
