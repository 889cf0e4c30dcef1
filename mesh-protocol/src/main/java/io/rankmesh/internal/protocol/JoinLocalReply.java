package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ProcIncarnations;
import java.util.Optional;

/**
 * Reply to {@code SystemMessage.JoinLocal}, with which a host registers the procs in its own JVM.
 *
 * @param joined the procs that were registered
 * @param epoch the epoch of the control plane. Commands carry this epoch or a later one.
 * @param refused the procs that cannot join and should exit
 * @param why the reason for the first refusal; empty when no proc was refused
 */
@JsonTypeName("join-local-reply")
public record JoinLocalReply(
    ProcIncarnations joined, Epoch epoch, ProcIncarnations refused, Optional<Refusal> why)
    implements ProtocolMessage {}
