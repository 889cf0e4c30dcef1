package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.util.List;

/**
 * The health of one proc.
 *
 * @param failedActors one entry per failure; an actor that failed several times has several entries
 */
@JsonTypeName("proc-supervision-state")
public record ProcSupervisionState(
    ProcId proc,
    Incarnation incarnation,
    ProcAddress address,
    ProcHealth health,
    List<ActorSupervisionEvent> failedActors) {
  /** Returns true if the proc has completed, or is alive and has no failed actors. */
  public boolean isHealthy() {
    return health instanceof ProcHealth.Completed
        || (health instanceof ProcHealth.Alive && failedActors.isEmpty());
  }
}
