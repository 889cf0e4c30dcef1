package io.rankmesh.internal.link;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.Incarnation;
import java.util.Optional;

/** A proc of this node, as links see it. Implementations are thread-safe. */
public interface LinkedProc {
  ProcId id();

  Incarnation incarnation();

  /** Returns the port, if this proc has it. */
  Optional<InboundPort> find(PortId port);

  /** Returns why the port does not exist: the shortest part of its name that is missing. */
  FailureCause missing(PortId port);

  /** Returns why an open port refuses messages during a planned stop; otherwise empty. */
  default Optional<FailureCause> refusal(PortId port) {
    return Optional.empty();
  }
}
