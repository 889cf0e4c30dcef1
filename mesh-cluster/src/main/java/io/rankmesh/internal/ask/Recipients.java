package io.rankmesh.internal.ask;

import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * The recipients of a request, actors or agents. Each has a position, counted from 0.
 *
 * @param group the recipients by route
 * @param ranks rank in the world for each position
 * @param positions position for each rank in the world; negative if the rank is not a recipient
 */
public record Recipients(Receivers group, int[] ranks, IntUnaryOperator positions) {

  /** Returns the members of a slice. The position is the rank in the slice. */
  public static Recipients of(Receivers group) {
    return group
        .slice()
        .map(slice -> new Recipients(group, slice.baseRanks().toArray(), slice::rankOf))
        .orElseThrow();
  }

  /** Returns the members on the given ranks, in rank order. */
  public static Recipients of(Receivers group, IntStream ranks) {
    int[] sorted = ranks.sorted().toArray();
    return new Recipients(group, sorted, rank -> Arrays.binarySearch(sorted, rank));
  }

  /** Returns a copy whose requests stay in order with the casts to {@code actor}. */
  Recipients inLaneOf(String actor) {
    return new Recipients(group.inLaneOf(actor), ranks, positions);
  }

  public int size() {
    return ranks.length;
  }

  /** Returns the member at the position. An agent is named after its proc. */
  public MeshName member(int position) {
    ActorId member = group.member(ranks[position]);
    return areAgents() ? member.owner() : member;
  }

  public ProcId proc(int position) {
    return group.member(ranks[position]).owner();
  }

  boolean areAgents() {
    return group.actor().equals(ProcMessage.AGENT_NAME);
  }
}
