package io.rankmesh.internal.supervision;

import io.rankmesh.internal.cast.Initialization;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The requests of a supervisor to the procs of its mesh. No method blocks or throws. */
interface MemberCalls {
  /** Returns a function that renews the leases of all members for the given time. */
  Consumer<Duration> renewal();

  /** Starts a successor on this incarnation of a proc, and on no other. It is closed. */
  CompletableFuture<MeshMember> restart(ProcId proc, long incarnation);

  /** Returns the way to a successor that is closed. */
  Initialization initialization(MeshMember successor);

  /** Opens a successor to all senders. */
  CompletableFuture<?> open(MeshMember successor);

  /** Stops all members. Completes when all reachable ones have stopped. */
  CompletableFuture<?> stop();
}
