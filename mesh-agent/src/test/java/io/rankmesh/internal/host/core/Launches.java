package io.rankmesh.internal.host.core;

import io.rankmesh.admin.Environment;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

final class Launches {
  private Launches() {}

  /** Returns the launch of a LOCAL proc or of a program. */
  static Launch of(ProcIncarnation proc, boolean insideHost) {
    Environment environment =
        insideHost ? new Environment.Local() : new Environment.Exec("sleep", List.of("600"));
    return of(proc, environment, 1000, 1000);
  }

  static Launch of(ProcIncarnation proc, Environment environment, int size, int procsPerHost) {
    return new Launch(
        proc,
        WorldUid.NONE,
        environment,
        Shape.of(size),
        procsPerHost,
        Optional.empty(),
        false,
        Duration.ZERO,
        Optional.empty(),
        false);
  }
}
