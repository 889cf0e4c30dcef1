package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.ServiceLayout;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;

/** The services that all hosts declare, if any, and what goes wrong when their ranks load. */
final class Application {
  final List<Service> services = new ArrayList<>();

  /** The version of the hosts that start from now on. */
  int version = 1;

  int brokenVersion = -1;
  int corruptRank = -1;

  /** The probability that any other load fails, and also that it hangs. */
  double flakiness;

  /** The probability that a member which should stop is in a handler that ignores interrupts. */
  double stickiness;

  /** When loads stop failing, and the loads and handlers that hang return. */
  long healsAt;

  private final Mesh mesh;

  record Service(WorldId id, ServiceLayout layout, boolean hasPreparation) {}

  Application(Mesh mesh) {
    this.mesh = mesh;
  }

  long millisToLoad() {
    if (mesh.clock.now() < healsAt && mesh.clock.chance(flakiness)) {
      mesh.seen.add("load hangs");
      return healsAt - mesh.clock.now();
    }
    return mesh.clock.between(1, mesh.clock.any(List.of(100, 3_000, 20_000)));
  }

  boolean fails(int hostVersion, int rank) {
    return mesh.clock.now() < healsAt
        && (hostVersion == brokenVersion || rank == corruptRank || mesh.clock.chance(flakiness));
  }

  /** Returns when the handler of a member that should stop now returns; 0 if it is not stuck. */
  long stuckUntil() {
    long now = mesh.clock.now();
    return now < healsAt && mesh.clock.chance(stickiness) ? mesh.clock.between(now, healsAt) : 0;
  }
}
