package io.rankmesh.internal.client;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.Route;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Slice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the node of each rank in one {@link CachedWorld}, to route messages. */
public record RankLocations(CachedWorld world) {

  /** Returns the newest proc of each rank that has had one, in rank order. */
  public List<ProcInfo> procs() {
    return world
        .ranks()
        .flatMap(rank -> rank.proc().map(proc -> proc.with(health(rank, proc))).stream())
        .toList();
  }

  private ProcHealth health(CachedRank rank, ProcInfo proc) {
    ProcHealth last = rank.loss().orElse(proc.health());
    if (!(last instanceof ProcHealth.Alive) || lossWithWorld(proc).isEmpty()) {
      return last;
    }
    return world.summary().status() instanceof WorldStatus.Completed
        ? new ProcHealth.Completed()
        : new ProcHealth.Stopped();
  }

  /** Returns the newest proc of the rank, if it has had one. */
  public Optional<ProcInfo> proc(int rank) {
    return world.rank(rank).proc();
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
          "world %s: no slice has exactly the procs with label %s=%s: %s"
              .formatted(world.id(), key, value, e.getMessage()));
    }
  }

  /**
   * Returns the routes to the named actor on each rank of a slice. Messages for a rank without a
   * proc go back to their sender.
   */
  public Receivers group(String actor, Slice slice) {
    return group(actor, Optional.of(slice), slice.baseRanks());
  }

  /** Returns the routes to the named actor on each of these ranks. Skips ranks without a proc. */
  public Receivers group(String actor, IntStream ranks) {
    return group(actor, Optional.empty(), ranks);
  }

  private Receivers group(String actor, Optional<Slice> slice, IntStream ranks) {
    Map<Route, List<Target>> byRoute = new LinkedHashMap<>();
    String lane = Target.lane(world.id(), actor);
    for (int rank : ranks.sorted().toArray()) {
      Optional<ProcInfo> proc = proc(rank);
      if (proc.isPresent() || slice.isPresent()) {
        ProcId id = world.id().proc(rank);
        long incarnation = proc.map(it -> it.incarnation().number()).orElse(Target.ANY_INCARNATION);
        Route route =
            proc.map(this::route).orElseGet(() -> new Route.Back(new FailureCause.NoSuchName(id)));
        byRoute
            .computeIfAbsent(route, first -> new ArrayList<>())
            .add(new Target(id.actor(actor, 0).inbox(), incarnation, lane));
      }
    }
    return new Receivers(world.id(), actor, slice, byRoute);
  }

  private Route route(ProcInfo proc) {
    return lossOfNode(proc)
        .map(NodeLost::why)
        .or(() -> lossWithWorld(proc))
        .<Route>map(Route.Back::new)
        .orElseGet(() -> new Route.ToNode(proc.node()));
  }

  /** Returns the proc of a rank if it runs outside its host's JVM, and its node is not lost. */
  Optional<ProcInfo> withOwnNode(int rank) {
    return proc(rank).filter(proc -> proc.address().hasOwnNode() && lossOfNode(proc).isEmpty());
  }

  /**
   * Returns why the ActorSystem of a JVM proc is gone. Empty if the proc uses its host's node, is
   * still running, or may yet rejoin after a takeover.
   */
  Optional<NodeLost> lossOfNode(ProcInfo proc) {
    if (!proc.address().hasOwnNode()) {
      return Optional.empty();
    }
    long uid = proc.incarnation().nodeUid();
    Optional<ProcHealth> end =
        world.rank(proc.proc().rank().value()).endOf(proc.incarnation().number());
    if (end.isPresent() && !(end.get() instanceof ProcHealth.ConnectionFailure)) {
      return Optional.of(
          new NodeLost(proc.node(), uid, end.get().loss(proc.proc()), end.get().hasExited()));
    }
    return lossWithWorld(proc).map(why -> new NodeLost(proc.node(), uid, why, false));
  }

  /**
   * Returns the loss to report for a proc whose world has terminated. Empty if the world is
   * running, or this client has only lost contact with the control plane.
   */
  private Optional<ProcLost> lossWithWorld(ProcInfo proc) {
    return world
        .end()
        .filter(cause -> !(cause instanceof TerminationCause.Unobservable))
        .map(cause -> "is gone: its world " + cause.how().lines().findFirst().orElseThrow())
        .map(why -> new ProcLost(proc.proc(), why));
  }
}
