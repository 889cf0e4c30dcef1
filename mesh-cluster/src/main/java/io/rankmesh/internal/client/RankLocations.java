package io.rankmesh.internal.client;

import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.protocol.PendingRuns;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Slice;
import java.util.List;
import java.util.Optional;

/**
 * Finds the proc of each rank in one {@link CachedWorld}. As a {@code Directory}, it assumes that
 * no actor is restarted, so it reports a member on a lost proc as gone.
 */
public record RankLocations(CachedWorld world) implements Directory {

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
      return slice.select(rank ->
          proc(slice.baseRank(rank)).filter(info -> wanted.matches(info.labels())).isPresent());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "world %s: no slice has exactly the procs with label %s=%s: %s"
              .formatted(world.id(), key, value, e.getMessage()));
    }
  }

  @Override
  public Location locate(ActorId member) {
    CachedRank rank = world.rank(member.owner().rank().value());
    if (rank.proc().isEmpty()) {
      return new Location.Gone(new ProcLost(rank.id(), "is not running"));
    }
    ProcInfo proc = rank.proc().get();
    return rank.loss()
        .filter(end -> !(end instanceof ProcHealth.ConnectionFailure)) // such a proc may rejoin
        .map(end -> end.loss(rank.id()))
        .or(() -> lossWithWorld(proc))
        .<Location>map(Location.Gone::new)
        .orElseGet(() -> running(proc, Restart.NEVER));
  }

  public static Location running(ProcInfo proc, Restart restart) {
    return new Location.Running(
        proc.node(),
        proc.incarnation().number(),
        proc.health() instanceof ProcHealth.Alive,
        restart);
  }

  @Override
  public String whyUnavailable(ActorId member) {
    CachedRank rank = world.rank(member.owner().rank().value());
    if (rank.live().isEmpty()) {
      return "its rank is not running: "
          + rank.pending().map(PendingRanks::activity).orElse(PendingRuns.WAITING)
          + rank.loss().map(loss -> "; its last proc " + loss.summary()).orElse("");
    }
    ProcInfo proc = rank.live().get();
    if (!(proc.health() instanceof ProcHealth.Alive)) {
      return "its proc " + proc.health();
    }
    if (proc.isLoading()) {
      return "its member on " + proc.node() + " is loading";
    }
    boolean isService = Environment.Service.LABEL.matches(world.summary().labels());
    if (isService && proc.failure().isPresent()) {
      return proc.failure().get();
    }
    return "its member on "
        + proc.node()
        + " is busy, restarting or unreachable"
        + rank.failures().stream()
            .filter(failed -> failed.actor().equals(member))
            .reduce((earlier, later) -> later)
            // The exception of a service may quote the request of another caller.
            .map(last ->
                "; it last failed at "
                    + last.at()
                    + (isService ? ", see the log there" : ": " + last.cause()))
            .orElse("");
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
