package io.rankmesh.internal.client;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.ProcJoined;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The running procs of a world whose node ends with them. Closes the link to such a node when its
 * proc is lost, so that casts are returned with the cause instead of timing out. The node of a host
 * outlives its procs, and returns their casts itself.
 *
 * <p>Nothing is sent to such a node again. A loss therefore applies only to the incarnation that
 * the same stream of events has announced, and only if that incarnation can't return.
 */
final class ProcNodes {
  private final Links links;
  private final Map<ProcId, ProcJoined> running = new HashMap<>();

  private final Consumer<NodeLost> onLost;

  /**
   * Creates the nodes of a world without procs.
   *
   * @param onLost stops sending to a node, whose link is soon discarded
   */
  ProcNodes(ActorSystem<?> system, Consumer<NodeLost> onLost) {
    this.links = Links.get(system);
    this.onLost = onLost.andThen(links::procLost);
  }

  /** Applies the next change of the world. */
  void on(WorldEvent.Change change) {
    if (change instanceof ProcJoined joined && joined.address().hasOwnNode()) {
      onJoined(joined);
    } else if (change instanceof WorldEvent.ProcLost lost && isFinal(lost.health())) {
      ProcJoined last = running.remove(lost.proc());
      if (last != null) {
        onLost.accept(nodeLost(last, lost.health().loss(last.proc()), lost.health().hasExited()));
      }
    }
  }

  /** Closes the links to the remaining procs, whose processes may still be exiting. */
  void onTerminated(TerminationCause cause) {
    running.values().forEach(last -> onLost.accept(nodeLost(last, cause.ofItsProcs(), false)));
    running.clear();
  }

  private void onJoined(ProcJoined joined) {
    long node = joined.incarnation().nodeUid();
    ProcJoined before = running.put(joined.proc(), joined);
    if (before != null && before.incarnation().nodeUid() != node) {
      onLost.accept(nodeLost(before, "was replaced by a newer incarnation", false));
    }
    links.known(joined.node(), node);
  }

  /** A proc that has not rejoined since a takeover may still do so. */
  private static boolean isFinal(ProcHealth health) {
    return TerminationCause.isLoss(health) && !(health instanceof ProcHealth.ConnectionFailure);
  }

  private static NodeLost nodeLost(ProcJoined last, String cause, boolean hasExited) {
    return nodeLost(last, new ProcLost(last.proc(), cause), hasExited);
  }

  private static NodeLost nodeLost(ProcJoined last, ProcLost why, boolean hasExited) {
    return new NodeLost(last.node(), last.incarnation().nodeUid(), why, hasExited);
  }
}
