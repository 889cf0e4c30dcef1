package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.misbehaving.Misbehaving;
import io.rankmesh.it.program.Program;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("faults")
class GracePeriodIT {
  @Test
  @DisplayName("HA-30: a JVM proc handles user signals, and its shutdown hook has the grace period")
  void aJvmProcHandlesSignalsAndFinishesItsHook() {
    try (RunningMesh mesh = RunningMesh.withTestTypes()) {
      mesh.run("world", "create", "w", "--shape=slot=1", "--procs=jvm", "--grace=10m").succeeds();
      mesh.spawn("w", "a", Misbehaving.HANDLES_SIGNALS, new Misbehaving.None());
      mesh.run("rank", "signal", "w", "USR1").succeeds();
      mesh.run("rank", "signal", "w", "USR2").succeeds();
      mesh.host().stdout().awaitLine("w[0] | warned");

      try (Program stop = mesh.start("world", "stop", "w")) {
        mesh.host().stdout().awaitLine("w[0] | saving");
        stop.stderr().awaitLine("waiting for w[0] to stop; the grace period is 600 s");
        mesh.run("rank", "signal", "w", "USR1").succeeds();

        assertThat(stop.awaitExit()).isZero();
        mesh.host().stdout().awaitLine("w[0] | saved");
      }
    }
  }
}
