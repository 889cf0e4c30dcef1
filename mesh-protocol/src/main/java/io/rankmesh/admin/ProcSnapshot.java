package io.rankmesh.admin;

import akka.actor.DeadLetterSuppression;
import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;

/**
 * The actors of a proc at the time of the query.
 *
 * @param pid operating system process id; the LOCAL procs of a host share one
 * @param uptime time since the agent was started
 * @param liveActors number of running actors, excluding those of the mesh itself
 * @param failedActors number of failed actors, including those that the proc no longer remembers
 * @param actors failed actors, then live ones, then stopped ones, each group by name; at most
 *     {@value #MAX_ACTORS}
 */
@ApiMayChange
@JsonTypeName("proc-snapshot")
public record ProcSnapshot(
    ProcId proc,
    Incarnation incarnation,
    long pid,
    Duration uptime,
    int liveActors,
    int failedActors,
    List<ActorInfo> actors)
    implements MeshSerializable, DeadLetterSuppression {
  /** Maximum number of actors in a snapshot, which limits the size of the message. */
  public static final int MAX_ACTORS = 100;
}
