package io.rankmesh.protocol.cast;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A cast on its way to all members of an actor mesh on one node. It contains one message for all
 * members, or one for each. It is sent over the link to that node, in order with other envelopes,
 * and is delivered once.
 *
 * @param origin address of the sender's node, which is notified of members that the cast cannot be
 *     delivered to
 * @param actor name of the actor on each rank
 * @param members ranks of the members on the node, each with the start number of its proc's
 *     incarnation
 * @param slice the slice that the sender has cast to; empty when it was not a slice
 * @param messages one message for all members, or one per member in rank order
 * @param awaited whether the sender waits for the outcome
 * @param ask present when the sender expects replies
 */
public record CastEnvelope(
    CastId id,
    String origin,
    WorldId world,
    String actor,
    ValueOverlay<Long> members,
    Optional<Slice> slice,
    List<Payload> messages,
    boolean awaited,
    Optional<CastAsk> ask)
    implements MeshSerializable {

  public CastEnvelope {
    messages = List.copyOf(messages);
    int count = members.size();
    if (count == 0 || messages.size() != 1 && messages.size() != count) {
      throw new IllegalArgumentException(
          "a cast needs members, and one message or one per member, had %s for %s"
              .formatted(messages.size(), count));
    }
  }

  /** Returns the ranks of the members on this node, as the sender counts them. */
  public IntStream positions() {
    return members.ranks().map(rank -> slice.map(part -> part.rankOf(rank)).orElse(rank));
  }
}
