package io.rankmesh.internal.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.LinkedProc.LocalReceiver;
import io.rankmesh.internal.link.Links;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The members of a mesh on this node, looked up once for many casts to the same members.
 * Thread-safe, because the arrays are never changed.
 *
 * @param incarnations start of the incarnation of each member's proc, by rank
 * @param ranks rank of each member in the world
 * @param receivers receiver of each member; null for missing members, for which {@link #missing}
 *     returns the reason
 */
record Members(
    Links links,
    WorldId world,
    String actor,
    ValueOverlay<Long> incarnations,
    int[] ranks,
    LocalReceiver[] receivers) {

  static Members of(Links links, CastEnvelope envelope) {
    ValueOverlay<Long> members = envelope.members();
    int[] ranks = members.ranks().toArray();
    LocalReceiver[] none = new LocalReceiver[ranks.length];
    return new Members(links, envelope.world(), envelope.actor(), members, ranks, none).now();
  }

  /** Returns whether the envelope is for these members. */
  boolean areOf(CastEnvelope envelope) {
    return incarnations.equals(envelope.members())
        && actor.equals(envelope.actor())
        && world.equals(envelope.world());
  }

  /** Returns true if the member will not handle any message that was sent to it before. */
  boolean isGone(int index) {
    return receivers[index] == null || receivers[index].isClosed();
  }

  /** Returns why a member that is gone does not reply. */
  Failure failure(int index) {
    Optional<LocalReceiver> receiver = Optional.ofNullable(receivers[index]);
    Optional<String> error = receiver.flatMap(LocalReceiver::failure);
    return error.isEmpty()
            && receiver.flatMap(LocalReceiver::whyClosed).filter(OpenAsks::isPlanned).isPresent()
        ? new Failure(FailureKind.STOPPED_ON_REQUEST, "its proc was stopped on request")
        : new Failure(FailureKind.ACTOR_TERMINATED, error.orElse("has terminated"));
  }

  /**
   * Returns the same members with their current receivers, because a missing member may have been
   * restarted.
   */
  Members now() {
    if (IntStream.range(0, ranks.length).noneMatch(this::isGone)) {
      return this;
    }
    LocalReceiver[] current = receivers.clone();
    for (int i = 0; i < ranks.length; i++) {
      current[i] = isGone(i) ? find(ranks[i]) : receivers[i];
    }
    return new Members(links, world, actor, incarnations, ranks, current);
  }

  private LocalReceiver find(int rank) {
    ProcId proc = world.proc(rank);
    LinkedProc here = links.local(proc);
    boolean isHere =
        here != null && here.incarnation().start() == incarnations.get(rank).orElseThrow();
    if (!isHere) {
      return null;
    }
    PortId port = proc.actor(actor, 0).inbox();
    return here.find(port).orElse(null) instanceof LocalReceiver receiver ? receiver : null;
  }

  /** Returns true if any actor of this name on this node, member or not, has no cast to handle. */
  boolean isAnyIdle() {
    return links
        .local(world)
        .flatMap(proc -> proc.find(proc.id().actor(actor, 0).inbox()).stream())
        .anyMatch(port -> port instanceof LocalReceiver other && other.backlog().isEmpty());
  }

  UndeliverableReason missing(int index) {
    int rank = ranks[index];
    return links.missing(
        world.proc(rank).actor(actor, 0).inbox(), incarnations.get(rank).orElseThrow());
  }

  /** The members of the latest casts to different members of this node. Thread-safe. */
  static final class Cache {
    private static final int SIZE = 16;

    private final Links links;
    private final Members[] latest = new Members[SIZE];
    private int next;

    Cache(Links links) {
      this.links = links;
    }

    /** Returns the members that an envelope is for. */
    synchronized Members of(CastEnvelope envelope) {
      for (int i = 0; i < SIZE; i++) {
        if (latest[i] != null && latest[i].areOf(envelope)) {
          latest[i] = latest[i].now();
          return latest[i];
        }
      }
      Members found = Members.of(links, envelope);
      latest[next] = found;
      next = (next + 1) % SIZE;
      return found;
    }
  }
}
