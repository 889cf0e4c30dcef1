package io.rankmesh.chaos.workload;

import io.rankmesh.Mesh;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Requests worlds with arguments of nearly the permitted size, when the run orders it. The worlds
 * remain, so later takeovers and restarts have to handle their records.
 */
final class LargeWorlds implements Activity {
  private static final int COUNT = 40;

  /** Less than any timeout of the client, so that an earlier failure is a refusal. */
  private static final long PATIENCE_S = 25;

  private final Mesh mesh;
  private volatile boolean isBusy;

  LargeWorlds(Mesh mesh) {
    this.mesh = mesh;
  }

  @Override
  public void round() throws InterruptedException {
    isBusy = Order.CREATE_LARGE_WORLDS.take();
    for (int number = 0; isBusy; number++) {
      isBusy = number < COUNT && isAnswered("large-" + number);
    }
  }

  private boolean isAnswered(String world) throws InterruptedException {
    int bytes = Environment.MAX_ARGUMENT_BYTES - new Random().nextInt(100, 10_000);
    String incompressible = Base64.getEncoder().encodeToString(Blob.random(bytes / 4 * 3).bytes());
    CompletableFuture<?> request =
        mesh.requestWorld(WorldSpec.named(world).withProgram("true", incompressible));
    Population.await("request of world " + world, request, PATIENCE_S);
    if (!request.isDone()) {
      FactLog.ofThisProcess().add(new Fact.GaveUp("world " + world, "neither created nor refused"));
    }
    return request.isDone();
  }

  @Override
  public Optional<String> unrest() {
    return isBusy ? Optional.of("large worlds are being requested") : Optional.empty();
  }
}
