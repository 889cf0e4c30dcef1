package io.rankmesh.internal.cast;

import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ValueOverlay;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The part of a cast that one envelope carries.
 *
 * @param messages one for all members, or one for each
 * @param payloads the serialized messages
 */
record Part(NodeMembers to, List<?> messages, List<Payload> payloads) {
  /** Returns the member on one rank. */
  static NodeMembers branchTo(Running proc, int rank) {
    return new NodeMembers(proc.node(), ValueOverlay.of(rank, proc.incarnation()));
  }

  /** Returns the part for all other members, if there are any. */
  Optional<Part> without(BitSet ranks) {
    if (ranks.isEmpty()) {
      return Optional.of(this);
    }
    return without(to, ranks)
        .map(rest -> new Part(rest, without(messages, ranks), without(payloads, ranks)));
  }

  private <T> List<T> without(List<T> perMember, BitSet ranks) {
    if (perMember.size() == 1) {
      return perMember;
    }
    int[] members = to.members().ranks().toArray();
    return IntStream.range(0, members.length)
        .filter(i -> !ranks.get(members[i]))
        .mapToObj(perMember::get)
        .toList();
  }

  private static Optional<NodeMembers> without(NodeMembers node, BitSet ranks) {
    SortedMap<Integer, Long> members = new TreeMap<>();
    node.members().forEach((incarnation, rank) -> members.put(rank, incarnation));
    members.keySet().removeIf(ranks::get);
    return members.isEmpty()
        ? Optional.empty()
        : Optional.of(new NodeMembers(node.node(), ValueOverlay.of(members)));
  }
}
