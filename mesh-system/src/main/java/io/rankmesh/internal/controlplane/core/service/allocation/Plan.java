package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Phase;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.service.ServiceNode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What should happen to one service now. Ranks are given by their numbers.
 *
 * @param cancelled the moves in progress that must end, with the reasons
 * @param placed the ranks that get another host: they start there, or begin to move there
 * @param preempted the replicas that must stop, because a shard with fewer replicas needs their
 *     room
 * @param retired the replicas that their shards give up: they stop, and then no longer exist
 * @param suspended the replicas that stop with their node, and then wait for it to return
 * @param obstacles the ranks that should start or move, and why they can't
 * @param urgent the ranks whose moves should not wait for a quiet moment
 * @param nodes the hosts of the service, with their room and their readiness
 * @param obsolete the shards whose files each host should delete
 */
public record Plan(
    Map<Integer, Ruling> cancelled,
    Map<Integer, Place> placed,
    Set<Integer> preempted,
    Set<Integer> retired,
    Set<Integer> suspended,
    Map<Integer, Ruling.Objection> obstacles,
    Set<Integer> urgent,
    Map<HostNode, ServiceNode> nodes,
    Map<HostNode, Set<Integer>> obsolete) {

  /** The next host of a rank, and the phase that has chosen it. */
  public record Place(HostNode host, Phase phase) {}

  /** Returns a plan that has nothing else yet, for the allocator to fill. */
  static Plan deleting(Map<HostNode, Set<Integer>> obsolete) {
    return new Plan(
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeSet<>(),
        new TreeSet<>(),
        new TreeSet<>(),
        new TreeMap<>(),
        new HashSet<>(),
        new LinkedHashMap<>(),
        obsolete);
  }
}
