package io.rankmesh.internal.client;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.Route;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** The node and incarnation of each rank of a world at one point in time. Immutable. */
public final class Placement {

  private final WorldId world;
  private final ProcInfo[] procs; // by rank; null for a rank without a proc
  private final Map<Integer, ProcLost> lost; // the ranks whose node is gone

  Placement(WorldSnapshot snapshot) {
    this.world = snapshot.world();
    this.lost = Map.of();
    int ranks = snapshot.procs().stream().mapToInt(Placement::rank).max().orElse(-1) + 1;
    this.procs = new ProcInfo[ranks];
    snapshot.procs().forEach(proc -> procs[rank(proc)] = proc);
  }

  private Placement(Placement before, ProcInfo newer) {
    this.world = before.world;
    this.lost = new HashMap<>(before.lost);
    this.lost.remove(rank(newer));
    this.procs = Arrays.copyOf(before.procs, Math.max(before.procs.length, rank(newer) + 1));
    this.procs[rank(newer)] = newer;
  }

  /**
   * Returns the placement after an event. An incarnation that is not newer than the known one
   * changes nothing; the result is then this object.
   */
  Placement after(WorldEvent.ProcJoined joined) {
    Optional<ProcInfo> known = proc(joined.proc().rank().value());
    if (known.filter(old -> !joined.incarnation().isNewerThan(old.incarnation())).isPresent()) {
      return this;
    }
    return new Placement(
        this,
        new ProcInfo(
            joined.proc(),
            joined.incarnation(),
            joined.node(),
            joined.pid(),
            joined.address(),
            known.map(ProcInfo::labels).orElse(Labels.none()),
            new ProcHealth.Alive(),
            Optional.empty(),
            List.of()));
  }

  /** Returns the placement in which messages to a node that is gone are returned. */
  Placement after(NodeLost node) {
    Optional<ProcInfo> known =
        proc(node.why().proc().rank().value())
            .filter(it -> it.incarnation().nodeUid() == node.uid());
    if (known.isEmpty()) {
      return this;
    }
    Placement next = new Placement(this, known.get());
    next.lost.put(rank(known.get()), node.why());
    return next;
  }

  /** Returns the existing procs in rank order. */
  public List<ProcInfo> procs() {
    return Arrays.stream(procs).filter(Objects::nonNull).toList();
  }

  /** Returns the proc of the rank, if one exists. */
  public Optional<ProcInfo> proc(int rank) {
    return rank < procs.length ? Optional.ofNullable(procs[rank]) : Optional.empty();
  }

  /**
   * Returns the ranks of a slice whose procs have this label.
   *
   * @throws IllegalArgumentException if no proc has it, or if the matching ranks do not form a
   *     slice
   */
  public Slice withLabel(Slice slice, String key, String value) {
    Labels wanted = Labels.of(key, value);
    try {
      return slice.select(
          rank ->
              proc(slice.baseRank(rank)).filter(info -> wanted.matches(info.labels())).isPresent());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "world "
              + world
              + ": no slice has exactly the procs with label "
              + key
              + "="
              + value
              + ": "
              + e.getMessage());
    }
  }

  /** Returns the actors of the given name on a slice of the world, even on ranks without a proc. */
  public Receivers group(String actor, Slice slice) {
    return group(actor, Optional.of(slice), slice.baseRanks());
  }

  /** Returns the actors of the given name on those of these ranks that have a proc. */
  public Receivers group(String actor, IntStream ranks) {
    return group(actor, Optional.empty(), ranks);
  }

  private Receivers group(String actor, Optional<Slice> slice, IntStream ranks) {
    Map<Route, List<Target>> byRoute = new LinkedHashMap<>();
    String lane = Target.lane(world, actor);
    for (int rank : ranks.sorted().toArray()) {
      Optional<ProcInfo> proc = proc(rank);
      if (proc.isPresent() || slice.isPresent()) {
        long start = proc.map(it -> it.incarnation().start()).orElse(Target.ANY_INCARNATION);
        byRoute
            .computeIfAbsent(route(rank), first -> new ArrayList<>())
            .add(new Target(world.proc(rank).actor(actor, 0).inbox(), start, lane));
      }
    }
    return new Receivers(world, actor, slice, byRoute);
  }

  private Route route(int rank) {
    if (proc(rank).isEmpty()) {
      return new Route.Back(new FailureCause.NoSuchName(world.proc(rank)));
    }
    return lost.containsKey(rank)
        ? new Route.Back(lost.get(rank))
        : new Route.ToNode(procs[rank].node());
  }

  private static int rank(ProcInfo proc) {
    return proc.proc().rank().value();
  }
}
