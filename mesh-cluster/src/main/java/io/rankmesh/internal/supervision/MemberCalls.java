package io.rankmesh.internal.supervision;

import io.rankmesh.StopReport;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The requests of a supervisor to the procs of its mesh. No method blocks or throws. */
interface MemberCalls {
  /** Sends all members a keepalive with the given timeout. */
  void keepAlive(Duration timeout);

  /** Spawns a replacement for the member of a proc, but only on this incarnation of the proc. */
  CompletableFuture<MeshMember> restart(ProcId proc, long incarnation);

  /** Stops all members. Completes when all reachable ones have stopped. */
  CompletableFuture<?> stop();

  /**
   * Stops all members after the messages that wait for them.
   *
   * @param onStop receives the stop when it begins
   */
  CompletableFuture<StopReport> stopGracefully(Consumer<CompletableFuture<?>> onStop);
}
