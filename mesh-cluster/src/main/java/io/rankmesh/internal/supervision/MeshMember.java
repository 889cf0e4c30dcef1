package io.rankmesh.internal.supervision;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.time.Instant;

/**
 * One start of a member, as its owner sees it.
 *
 * @param startedAt start time on the clock of its proc; earlier failures are those of a predecessor
 * @param incarnation the incarnation number of its proc
 */
record MeshMember(ActorId actor, Instant startedAt, long incarnation) {
  ProcId proc() {
    return actor.owner();
  }
}
