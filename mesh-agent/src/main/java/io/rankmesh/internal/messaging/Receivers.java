package io.rankmesh.internal.messaging;

import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * The actors that have the same name on some ranks of a world. Each has a position, counted from 0.
 *
 * @param slice empty if the ranks do not form a slice
 * @param ranks the rank in the world for each position; sorted if there is no slice
 * @param groups present for the replicas of a service, whose slice has shards
 */
public record Receivers(
    Directory directory,
    Optional<Slice> slice,
    int[] ranks,
    List<Target> inboxes,
    Optional<ReplicaGroups> groups,
    AtomicReference<Located> cache) {

  /**
   * The cached locations of the receivers, valid for one version of the directory. Without this
   * cache, a stream of casts would spend half its time looking them up.
   */
  record Located(Optional<?> version, List<Location> locations, List<Target> targets) {}

  private Receivers(
      Directory directory,
      Optional<Slice> slice,
      int[] ranks,
      List<Target> inboxes,
      Optional<ReplicaGroups> groups) {
    this(directory, slice, ranks, inboxes, groups, new AtomicReference<>());
  }

  public static Receivers of(Directory directory, WorldId world, String actor, Slice slice) {
    int[] ranks = new int[slice.size()];
    Arrays.setAll(ranks, slice::baseRank);
    return new Receivers(
        directory, Optional.of(slice), ranks, inboxes(world, actor, ranks), Optional.empty());
  }

  /** Returns replicas of some shards of a service. */
  public static Receivers of(
      Directory directory, WorldId service, Slice shards, ReplicaGroups groups) {
    int[] ranks = groups.ranks();
    return new Receivers(
        directory,
        Optional.of(shards),
        ranks,
        inboxes(service, service.name(), ranks),
        Optional.of(groups));
  }

  public static Receivers of(Directory directory, WorldId world, String actor, IntStream ranks) {
    int[] sorted = ranks.sorted().toArray();
    return new Receivers(
        directory, Optional.empty(), sorted, inboxes(world, actor, sorted), Optional.empty());
  }

  private static List<Target> inboxes(WorldId world, String actor, int[] ranks) {
    String lane = Target.lane(world, actor);
    List<Target> inboxes = new ArrayList<>(ranks.length);
    for (int rank : ranks) {
      inboxes.add(
          new Target(world.proc(rank).actor(actor, 0).inbox(), Target.ANY_INCARNATION, lane));
    }
    return inboxes;
  }

  public int size() {
    return inboxes.size();
  }

  /** Returns all positions, in ascending order. */
  public int[] positions() {
    int[] positions = new int[size()];
    Arrays.setAll(positions, position -> position);
    return positions;
  }

  public ActorId member(int position) {
    return inboxes.get(position).port().owner();
  }

  /** Returns what errors call the actor at a position. */
  public String nameOf(int position) {
    return directory.nameOf(member(position));
  }

  /** Returns the position of the actor on a rank of the world; negative if there is none. */
  public int position(int rank) {
    if (groups.isPresent()) {
      return groups.get().position(rank);
    }
    return slice.isPresent() ? slice.get().rankOf(rank) : Arrays.binarySearch(ranks, rank);
  }

  /** Returns whether any shard has several receivers. */
  public boolean hasReplicas() {
    return groups.isPresent() && !groups.get().areSingle();
  }

  /**
   * Returns whether the sender can do without the receiver at a position: it is a replica that is
   * not required now, and another receiver of its shard is.
   */
  public boolean isDispensable(int position) {
    if (!hasReplicas() || directory.isRequired(ranks[position])) {
      return false;
    }
    ReplicaGroups shards = groups.orElseThrow();
    int group = shards.groupOf(position);
    return IntStream.range(shards.start(group), shards.end(group))
        .anyMatch(other -> directory.isRequired(ranks[other]));
  }

  /** Returns the location and the target of the actor at each position. */
  Located locate() {
    Optional<?> version = directory.version();
    Located last = cache.get();
    if (last != null && last.version().equals(version)) {
      return last;
    }
    List<Location> locations = new ArrayList<>(size());
    List<Target> targets = new ArrayList<>(size());
    for (Target inbox : inboxes) {
      Location location = directory.locate(inbox.port().owner());
      locations.add(location);
      targets.add(
          location instanceof Location.Running proc
              ? new Target(inbox.port(), proc.incarnation(), inbox.lane())
              : inbox);
    }
    Located located = new Located(version, locations, targets);
    if (version.isPresent()
        && locations.stream().noneMatch(Location.ComingBack.class::isInstance)) {
      Map<Location, Location> shared = new HashMap<>();
      locations.replaceAll(each -> shared.computeIfAbsent(each, first -> first));
      cache.set(located);
    }
    return located;
  }

  /** Returns the node on which the actor at a position runs now. */
  Optional<String> node(int position) {
    return directory.locate(member(position)) instanceof Location.Running proc
        ? Optional.of(proc.node())
        : Optional.empty();
  }

  /** Returns a copy whose messages keep their order with the other messages of this lane. */
  public Receivers inLane(String lane) {
    return new Receivers(
        directory,
        slice,
        ranks,
        inboxes.stream().map(to -> new Target(to.port(), to.incarnation(), lane)).toList(),
        groups);
  }
}
