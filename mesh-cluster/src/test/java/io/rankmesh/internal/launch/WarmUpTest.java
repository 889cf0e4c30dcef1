package io.rankmesh.internal.launch;

import io.rankmesh.testing.Waiting;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  @Test
  @DisplayName("HA-2: the warm-up for the class archive runs a proc from join to stop")
  void runsAProcFromJoinToStop() {
    Waiting.get(CompletableFuture.runAsync(WarmUp::run));
  }
}
