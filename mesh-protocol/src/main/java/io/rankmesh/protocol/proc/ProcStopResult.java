package io.rankmesh.protocol.proc;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;

/**
 * Reply to a Stop: the outcome of stopping a proc.
 *
 * @param proc the proc that received the Stop
 * @param stopped actors that stopped in time; at most {@value #MAX_STOPPED}
 * @param unnamed number of further actors that stopped in time
 * @param aborted actors that were still running when the timeout expired, and were interrupted
 * @param running aborted actors that were still running when the proc stopped; they terminate with
 *     its process
 * @param ignored the reason when nothing was stopped because the Stop had an older epoch or was for
 *     another incarnation
 */
@JsonTypeName("proc-stop-result")
public record ProcStopResult(
    ProcId proc,
    Incarnation incarnation,
    List<ActorId> stopped,
    int unnamed,
    List<ActorId> aborted,
    List<ActorId> running,
    Optional<String> ignored)
    implements ProtocolMessage {
  /** Maximum number of stopped actors that are listed, which limits the size of the message. */
  public static final int MAX_STOPPED = 1000;

  /**
   * Creates the result for a proc that is stopping. {@code running} contains the aborted actors
   * that could not be stopped.
   */
  public static ProcStopResult done(
      ProcId proc,
      Incarnation incarnation,
      List<ActorId> stopped,
      List<ActorId> aborted,
      List<ActorId> running) {
    int named = Math.min(stopped.size(), MAX_STOPPED);
    return new ProcStopResult(
        proc,
        incarnation,
        stopped.subList(0, named),
        stopped.size() - named,
        aborted,
        running,
        Optional.empty());
  }

  public static ProcStopResult ignored(ProcId proc, Incarnation incarnation, String why) {
    return new ProcStopResult(
        proc, incarnation, List.of(), 0, List.of(), List.of(), Optional.of(why));
  }
}
