package io.rankmesh.internal.ask;

import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * The recipients of a request, actors or agents. Each has a position, counted from 0.
 *
 * @param group recipients by node
 * @param ranks rank in the world for each position
 * @param positions position for each rank in the world; negative if the rank is not a recipient
 * @param lane the lane of the link in which requests and replies travel
 */
public record Recipients(Group group, int[] ranks, IntUnaryOperator positions, String lane) {
  private Recipients(Group group, int[] ranks, IntUnaryOperator positions) {
    this(group, ranks, positions, Target.lane(group.world(), group.actor()));
  }

  /** Returns the members of a slice. The position is the rank in the slice. */
  public static Recipients of(Group group) {
    return group
        .slice()
        .map(slice -> new Recipients(group, slice.baseRanks().toArray(), slice::rankOf))
        .orElseThrow();
  }

  /** Returns the members on the given ranks, in rank order. */
  public static Recipients of(Group group, IntStream ranks) {
    int[] sorted = ranks.sorted().toArray();
    return new Recipients(group, sorted, rank -> Arrays.binarySearch(sorted, rank));
  }

  /**
   * Returns these recipients for requests that keep their order with the casts to another actor.
   */
  Recipients inLaneOf(String actor) {
    return new Recipients(group, ranks, positions, Target.lane(group.world(), actor));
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
    return group.actor().equals(ActorLedger.AGENT);
  }

  /**
   * Returns the position for the rank in a reply. For a slice, that is already the rank in the
   * slice.
   */
  int positionOf(int rank) {
    return group.slice().isPresent() ? rank : positions.applyAsInt(rank);
  }
}
