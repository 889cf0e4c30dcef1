package io.rankmesh.internal.client;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.ProcJoined;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.Map;

/**
 * The running procs of a world that have a node to themselves. Closes the link to such a node when
 * its proc is lost, so that casts are returned with the cause instead of timing out. A node that is
 * shared outlives its procs, and returns their casts itself.
 *
 * <p>A link never reopens for the same node. A loss therefore applies only to the incarnation that
 * the same stream of events has announced, and only if that incarnation can't return.
 */
final class ProcNodes {
  private final Links links;
  private final Map<ProcId, ProcJoined> running = new HashMap<>();

  ProcNodes(ActorSystem<?> system) {
    this.links = Links.get(system);
  }

  /** Applies the next change of the world. */
  void on(WorldEvent.Change change) {
    if (change instanceof ProcJoined joined && joined.address().hasOwnNode()) {
      onJoined(joined);
    } else if (change instanceof WorldEvent.ProcLost lost && isFinal(lost.health())) {
      ProcJoined last = running.remove(lost.proc());
      if (last != null) {
        links.procLost(nodeLost(last, lost.health().loss(last.proc()), lost.health().hasExited()));
      }
    }
  }

  /** Closes the links to the remaining procs, whose processes may still be exiting. */
  void onTerminated(TerminationCause cause) {
    running.values().forEach(last -> links.procLost(nodeLost(last, cause.ofItsProcs(), false)));
    running.clear();
  }

  private void onJoined(ProcJoined joined) {
    long node = joined.incarnation().nodeUid();
    ProcJoined before = running.put(joined.proc(), joined);
    if (before != null && before.incarnation().nodeUid() != node) {
      links.procLost(nodeLost(before, "was replaced by a newer incarnation", false));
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
