package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ProcStarts;
import java.util.Optional;

/**
 * Reply to JoinLocal.
 *
 * @param joined the procs that were registered
 * @param epoch the epoch of the control plane. Commands carry this epoch or a later one.
 * @param refused the procs that cannot join and should exit
 * @param why the reason for the first refusal; empty when no proc was refused
 */
public record JoinLocalReply(
    ProcStarts joined, Epoch epoch, ProcStarts refused, Optional<Refusal> why)
    implements MeshSerializable {}
