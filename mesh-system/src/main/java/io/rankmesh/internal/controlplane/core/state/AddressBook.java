package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The address of each proc, and the procs that have received it. Addresses are grouped by world, so
 * that all addresses of a world can be removed at once.
 */
public final class AddressBook {
  private final Map<WorldId, Map<ProcId, JoinRequest>> worlds = new HashMap<>();
  private final Multimap<ClusterNode, ProcId> detached = new Multimap<>();
  private final Multimap<ProcId, ProcId> subscribers = new Multimap<>();
  private final Multimap<ProcId, ProcId> destinations = new Multimap<>();

  /**
   * Sets the address of a proc. A new address belongs to a new incarnation, which has not received
   * any addresses yet.
   *
   * @return the procs that have received an older address, if the address has changed
   */
  public List<ProcId> bind(JoinRequest request) {
    ProcId proc = request.proc();
    JoinRequest before =
        worlds.computeIfAbsent(proc.world(), w -> new HashMap<>()).put(proc, request);
    if (before != null) {
      detached.remove(before.member(), proc);
    }
    if (request.lifecycle() == ProcLifecycle.DETACHED) {
      detached.add(request.member(), proc);
    }
    if (before == null || before.address().equals(request.address())) {
      return List.of();
    }
    forgetSubscriber(proc);
    return List.copyOf(subscribers.get(proc));
  }

  /** Returns the request with which the proc joined. */
  public Optional<JoinRequest> find(ProcId proc) {
    return Optional.ofNullable(worlds.getOrDefault(proc.world(), Map.of()).get(proc));
  }

  /**
   * Returns the detached procs on a node. They are not supervised, so only the removal of their
   * node reveals that they are gone.
   */
  public List<ProcId> detachedOn(ClusterNode node) {
    return List.copyOf(detached.get(node));
  }

  /** Records that a proc has received the address of another one, and is notified of changes. */
  public void subscribe(ProcId subscriber, ProcId destination) {
    subscribers.add(destination, subscriber);
    destinations.add(subscriber, destination);
  }

  /** Returns the procs outside the world that have received an address in it. */
  public List<ProcId> subscribersOf(WorldId world) {
    return worlds.getOrDefault(world, Map.of()).keySet().stream()
        .flatMap(proc -> subscribers.get(proc).stream())
        .filter(subscriber -> !subscriber.world().equals(world))
        .distinct()
        .sorted()
        .toList();
  }

  /** Removes all subscriptions of the proc. */
  public void forgetSubscriber(ProcId proc) {
    destinations.removeAll(proc).forEach(destination -> subscribers.remove(destination, proc));
  }

  /** Removes all subscriptions to the proc, and returns the procs that were subscribed. */
  public List<ProcId> forgetDestination(ProcId proc) {
    Set<ProcId> subscribed = subscribers.removeAll(proc);
    subscribed.forEach(subscriber -> destinations.remove(subscriber, proc));
    return List.copyOf(subscribed);
  }

  /** Removes the addresses of all procs of a world, and their subscriptions. */
  void unbind(WorldId world) {
    List.copyOf(worlds.getOrDefault(world, Map.of()).keySet()).forEach(this::unbind);
  }

  /** Removes the address of a proc and all subscriptions of and to it. */
  public void unbind(ProcId proc) {
    find(proc).ifPresent(entry -> detached.remove(entry.member(), proc));
    forgetSubscriber(proc);
    forgetDestination(proc);
    worlds.computeIfPresent(
        proc.world(),
        (world, procs) -> procs.remove(proc) != null && procs.isEmpty() ? null : procs);
  }
}
