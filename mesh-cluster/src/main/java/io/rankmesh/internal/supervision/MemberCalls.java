package io.rankmesh.internal.supervision;

import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The requests of a supervisor to the procs of its mesh. No method blocks or throws. */
interface MemberCalls {
  /** Returns a function that sends all members a keepalive with the given timeout. */
  Consumer<Duration> keepalive();

  /** Spawns a replacement for the member of a proc, but only on this incarnation of the proc. */
  CompletableFuture<MeshMember> restart(ProcId proc, long incarnation);

  /** Stops all members. Completes when all reachable ones have stopped. */
  CompletableFuture<?> stop();
}
