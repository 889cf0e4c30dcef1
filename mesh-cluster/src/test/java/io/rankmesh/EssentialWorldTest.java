package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;

import io.rankmesh.internal.launch.LocalMesh;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class EssentialWorldTest {
  @Test
  @DisplayName("SA-3: the whole mesh stops when an essential world loses a rank")
  void theMeshStopsWithAnEssentialWorld() {
    try (LocalMesh local = LocalMesh.start()) {
      WorldSpec driver =
          WorldSpec.named("driver")
              .withShape("slot=2")
              .withImportance(WorldSpec.Importance.ESSENTIAL);
      World world = get(local.mesh().createWorld(driver));
      get(local.mesh().createWorld(WorldSpec.named("workers")));

      LostProcs.end(local.system(), world.procs().get(1));

      get(local.mesh().whenTerminated());
    }
  }
}
