package io.rankmesh.internal.controlplane.core.state;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The hosts of one world, and how much room each has. A host's index in the world is its <em>host
 * rank</em>. Ranks are assigned to that index rather than to the host, so that a host that replaces
 * a lost one takes over all its ranks.
 */
public final class WorldHosts {
  private final MeshState mesh;
  private final WorldState world;
  private final NavigableMap<Integer, HostNode> byRank = new TreeMap<>();
  private final Map<String, Integer> byNode = new HashMap<>();

  /**
   * The indexes of all hosts that have room for a rank or are reserved for one. May also contain
   * hosts that have since become full.
   */
  private final Set<Integer> mayHaveRoom = new TreeSet<>();

  /** The host for the next incarnation of a rank, with the host rank that it has or gets. */
  public record Target(int hostRank, HostNode host) {}

  WorldHosts(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
  }

  public SortedMap<Integer, HostNode> byRank() {
    return Collections.unmodifiableSortedMap(byRank);
  }

  public Optional<HostNode> at(int hostRank) {
    return Optional.ofNullable(byRank.get(hostRank));
  }

  /** Returns the host rank of the host, if the world uses it. */
  public Optional<Integer> rankOf(HostNode host) {
    return Optional.ofNullable(byNode.get(host.node()));
  }

  /** Returns the unreachable hosts of the world, in any order. */
  public Stream<HostNode> unreachable() {
    return mesh.hosts().unreachableHosts().filter(host -> rankOf(host).isPresent());
  }

  /** Returns the host to which a rank belongs. */
  public Optional<HostNode> of(ProcSlot slot) {
    return slot.hostRank().flatMap(this::at);
  }

  /** Returns the ranks whose processes the host has started, and that may still run. */
  public List<ProcSlot> processesOn(HostNode host) {
    return rankOf(host).map(world.ranks()::on).orElse(List.of()).stream()
        .filter(slot -> slot.hasProcess() && slot.host().equals(Optional.of(host)))
        .toList();
  }

  /** Returns the host of rank 0, at which programs find each other. */
  public Optional<HostNode> first() {
    return at(world.ranks().get(0).flatMap(ProcSlot::hostRank).orElse(0));
  }

  /**
   * Returns the host rank for the next incarnation of a rank; by default, {@code rank /
   * procsPerHost}.
   */
  public int nextHostRank(int rank) {
    return world
        .goal()
        .of(rank)
        .flatMap(RankGoal::hostRank)
        .or(() -> world.ranks().get(rank).flatMap(ProcSlot::hostRank))
        .orElse(rank / world.procsPerHost());
  }

  /**
   * Returns the host for the next incarnation of a rank that has been placed, unless that host is
   * gone.
   */
  public Optional<HostNode> next(int rank) {
    return at(nextHostRank(rank));
  }

  /** Returns the number of ranks that a host rank has or is about to get. */
  public int load(int hostRank) {
    return world.ranks().countOn(hostRank) + world.goal().countOn(hostRank);
  }

  /** Returns the hosts that have room for a rank or are reserved for one, by host rank. */
  public Stream<HostNode> withRoom() {
    int max = world.procsPerHost();
    mayHaveRoom.removeIf(
        hostRank -> !byRank.containsKey(hostRank) || world.ranks().countOn(hostRank) >= max);
    return mayHaveRoom.stream().map(byRank::get);
  }

  /**
   * Returns whether every rank has its default host index, {@code rank / procsPerHost}, and none is
   * moving.
   */
  public boolean isRegular() {
    return !world.ranks().hasMoved() && !world.goal().isMoving();
  }

  /**
   * Reserves the host for the next incarnation of a rank. The current incarnation keeps its own
   * until it exits.
   */
  public void reserve(int rank, Target target) {
    if (at(target.hostRank()).isEmpty()) {
      add(target.hostRank(), target.host());
    }
    ProcSlot slot = world.ranks().get(rank).orElse(ProcSlot.pending(world.id().proc(rank)));
    Optional<Integer> next = Optional.of(target.hostRank());
    boolean moves = !slot.hostRank().equals(next);
    if (moves && !slot.hasProcess()) {
      world.ranks().put(slot.withHostRank(target.hostRank()));
      if (rank == 0) {
        world.group(world.group().withRendezvous(Optional.empty()));
      }
    }
    Optional<Integer> reserved = moves && slot.hasProcess() ? next : Optional.empty();
    world.goal().edit(rank, goal -> goal.withHostRank(reserved));
  }

  public void add(int hostRank, HostNode host) {
    if (byRank.putIfAbsent(hostRank, host) != null) {
      throw new IllegalStateException(
          "host rank " + hostRank + " is taken by " + byRank.get(hostRank).node());
    }
    byNode.put(host.node(), hostRank);
    mayHaveRoom.add(hostRank);
    setUsed(host, true);
    if (first().equals(Optional.of(host))) {
      world.group(world.group().withRendezvous(Optional.empty()));
    }
  }

  public void remove(HostNode host) {
    byRank.remove(byNode.remove(host.node()));
    setUsed(host, false);
  }

  private void setUsed(HostNode host, boolean isUsed) {
    mesh.hosts().used(host, world.id(), isUsed);
    world.changed();
    if (mesh.hosts().isUnreachable(host.clusterNode())) {
      world.unpublished().status(); // the world's problems list its unreachable hosts
    }
  }

  /** Releases a host without ranks, unless it was started for this world. */
  public void removeIfEmpty(HostNode host) {
    if (host.dedicated().isEmpty() && load(requireNonNull(byNode.get(host.node()))) == 0) {
      remove(host);
    }
  }

  /**
   * After a rank has left a host, retries the placement of waiting ranks. Calls {@link
   * #removeIfEmpty} for that host, unless it is draining.
   */
  void vacate(Optional<Integer> before, Optional<Integer> after) {
    if (before.isPresent() && !before.equals(after)) {
      mayHaveRoom.add(before.get());
      world.queue().retryPlacement();
      at(before.get())
          .filter(host -> !mesh.hosts().isDraining(host))
          .ifPresent(this::removeIfEmpty);
    }
  }
}
