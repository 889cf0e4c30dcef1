package io.rankmesh.internal.client;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.ProcJoined;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.link.Links;
import io.rankmesh.protocol.cast.NodeLost;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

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
  private final Casts casts;
  private final Function<String, List<String>> relays;
  private final Map<ProcId, ProcJoined> running = new HashMap<>();

  /**
   * Creates the state of a world without procs.
   *
   * @param relays returns the nodes through which casts reach a node
   */
  ProcNodes(ActorSystem<?> system, Function<String, List<String>> relays) {
    this.links = Links.get(system);
    this.casts = Casts.get(system);
    this.relays = relays;
  }

  /** Applies the next change of the world. */
  void on(WorldEvent.Change change) {
    if (change instanceof ProcJoined joined && joined.address().hasOwnNode()) {
      onJoined(joined);
    } else if (change instanceof WorldEvent.ProcLost lost && isFinal(lost.health())) {
      ProcJoined last = running.remove(lost.proc());
      if (last != null) {
        NodeLost node = nodeLost(last, lost.health().loss(last.proc()), lost.health().hasExited());
        casts.nodeLost(node, relays.apply(last.node()));
      }
    }
  }

  /**
   * Closes the links to the remaining procs, whose processes may still be exiting. Their relays are
   * among them.
   */
  void onTerminated(TerminationCause cause) {
    running.values().forEach(last -> links.procLost(nodeLost(last, cause.ofItsProcs(), false)));
    running.clear();
  }

  private void onJoined(ProcJoined joined) {
    long node = joined.incarnation().nodeUid();
    ProcJoined before = running.put(joined.proc(), joined);
    if (before != null && before.incarnation().nodeUid() != node) {
      NodeLost former = nodeLost(before, "was replaced by a newer incarnation", false);
      casts.nodeLost(former, relays.apply(before.node()));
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
