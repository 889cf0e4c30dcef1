package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldRef;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of one world at the time of the query.
 *
 * @param uid {@link WorldUid#NONE} until the world is created
 * @param hosts the hosts of the world, in order
 * @param procs the procs that have joined, in rank order
 * @param pending the ranks that have not joined, in rank order
 * @param problems the failures since the world was last LIVE, with the probable cause first
 * @param restartsLostRanks whether the world was created with {@code withRespawn} or {@code
 *     withRestartAll}
 * @param gracePeriod how long each rank may take to stop
 * @param inputs the digests of what the mesh gives its procs, by a description such as {@code file
 *     model.onnx}: shipped files and jars, environment variables and system properties. The digests
 *     are not salted, so a weak value can be guessed from its digest.
 * @param isStopping whether it is being stopped or evicted. It keeps its status meanwhile.
 */
@ApiMayChange
public record WorldSnapshot(
    WorldId world,
    WorldUid uid,
    Shape shape,
    WorldStatus status,
    Labels labels,
    List<HostInfo> hosts,
    List<ProcInfo> procs,
    List<PendingRanks> pending,
    WorldProblems problems,
    boolean restartsLostRanks,
    Duration gracePeriod,
    Map<String, String> inputs,
    boolean isStopping) {
  public WorldSnapshot {
    hosts = List.copyOf(hosts);
    procs = List.copyOf(procs);
    pending = List.copyOf(pending);
    inputs = Map.copyOf(inputs);
  }

  /** Creates the state of a world that does not restart lost ranks. */
  public WorldSnapshot(
      WorldId world,
      Shape shape,
      WorldStatus status,
      Labels labels,
      List<HostInfo> hosts,
      List<ProcInfo> procs,
      List<PendingRanks> pending,
      WorldProblems problems) {
    this(
        world,
        WorldUid.NONE,
        shape,
        status,
        labels,
        hosts,
        procs,
        pending,
        problems,
        false,
        Duration.ZERO,
        Map.of(),
        false);
  }

  /** Creates the state of a world without failures. */
  public WorldSnapshot(
      WorldId world,
      Shape shape,
      WorldStatus status,
      Labels labels,
      List<HostInfo> hosts,
      List<ProcInfo> procs,
      List<PendingRanks> pending) {
    this(world, shape, status, labels, hosts, procs, pending, WorldProblems.none());
  }

  /** Returns the problems from which the world has not recovered. */
  public WorldProblems causes() {
    boolean hasRecovered = status.isUp() || status instanceof WorldStatus.Completed;
    return hasRecovered ? WorldProblems.none().with(problems.others()) : problems;
  }

  public WorldRef ref() {
    return new WorldRef(world, uid);
  }

  /** Returns a part of the same world, with these hosts and ranks and without its problems. */
  public WorldSnapshot with(
      List<HostInfo> otherHosts, List<ProcInfo> otherProcs, List<PendingRanks> otherPending) {
    return new WorldSnapshot(
        world,
        uid,
        shape,
        status,
        labels,
        otherHosts,
        otherProcs,
        otherPending,
        WorldProblems.none(),
        restartsLostRanks,
        gracePeriod,
        inputs,
        isStopping);
  }

  /** Returns the same world with other problems. */
  public WorldSnapshot with(WorldProblems otherProblems) {
    return with(status, otherProblems);
  }

  /** Returns the same world with another status and other problems. */
  public WorldSnapshot with(WorldStatus otherStatus, WorldProblems otherProblems) {
    return new WorldSnapshot(
        world,
        uid,
        shape,
        otherStatus,
        labels,
        hosts,
        procs,
        pending,
        otherProblems,
        restartsLostRanks,
        gracePeriod,
        inputs,
        isStopping);
  }

  /**
   * A host of the world.
   *
   * @param ranks the ranks that it runs or will start
   */
  public record HostInfo(HostId host, String node, RankSet ranks) {}

  /**
   * A proc that has joined.
   *
   * @param failure the first failed actor with its cause, and the number of other failed actors. In
   *     a service, it is why the member can't start or stop now.
   * @param failedActors the last {@value #MAX_FAILED} failed actors, oldest first, each with its
   *     latest failure; long causes are truncated
   * @param lostIncarnation the newest incarnation number of the rank that was lost, not stopped as
   *     planned; 0 if there is none
   * @param host the node of its host, if the proc has a node of its own and the host is known
   * @param isLoading whether its world is a service, and its member is still being prepared or
   *     started
   */
  public record ProcInfo(
      ProcId proc,
      Incarnation incarnation,
      String node,
      long pid,
      ProcAddress address,
      Labels labels,
      ProcHealth health,
      Optional<String> failure,
      List<FailedActor> failedActors,
      long lostIncarnation,
      Optional<String> host,
      boolean isLoading) {
    /** Maximum number of failed actors listed for a proc, which limits the size of snapshots. */
    public static final int MAX_FAILED = 20;

    public ProcInfo {
      failedActors = List.copyOf(failedActors);
    }

    /**
     * Creates the state of a proc with an empty {@code host}. Earlier incarnations count as lost.
     */
    public ProcInfo(
        ProcId proc,
        Incarnation incarnation,
        String node,
        long pid,
        ProcAddress address,
        Labels labels,
        ProcHealth health,
        Optional<String> failure,
        List<FailedActor> failedActors) {
      this(
          proc,
          incarnation,
          node,
          pid,
          address,
          labels,
          health,
          failure,
          failedActors,
          incarnation.number() - 1,
          Optional.empty(),
          false);
    }

    /** Returns the same proc with another health. */
    public ProcInfo with(ProcHealth other) {
      return new ProcInfo(
          proc,
          incarnation,
          node,
          pid,
          address,
          labels,
          other,
          failure,
          failedActors,
          lostIncarnation,
          host,
          isLoading);
    }
  }

  /**
   * Consecutive ranks that have not joined and are in the same phase, such as {@code waiting for a
   * host}.
   *
   * @param first the lowest rank
   * @param count number of ranks, at least 1
   * @param activity the phase, as text
   * @param end how the ranks have ended, if they ended before joining, or before rejoining after a
   *     takeover of the control plane
   * @param lostIncarnation incarnation number of their newest lost incarnation, or 0
   * @param endedIncarnation number of their newest incarnation if it has ended, as planned or not;
   *     otherwise 0
   */
  public record PendingRanks(
      ProcId first,
      int count,
      String activity,
      Optional<ProcHealth> end,
      long lostIncarnation,
      long endedIncarnation) {
    /** Creates an entry for pending ranks without an ended or lost incarnation. */
    public PendingRanks(ProcId first, int count, String activity) {
      this(first, count, activity, Optional.empty(), 0, 0);
    }

    public PendingRanks {
      if (count < 1) {
        throw new IllegalArgumentException("count at " + first + " must be >= 1, was " + count);
      }
    }

    /** Returns a copy that describes another range of ranks of the same world. */
    public PendingRanks at(int firstRank, int otherCount) {
      return new PendingRanks(
          first.world().proc(firstRank),
          otherCount,
          activity,
          end,
          lostIncarnation,
          endedIncarnation);
    }

    /** Returns the highest rank. */
    public ProcId last() {
      return first.world().proc(first.rank().value() + count - 1);
    }

    /**
     * Returns text such as {@code train[3]: waiting for a host} or {@code train[3] to train[7]:
     * ...}.
     */
    @Override
    public String toString() {
      return (count == 1 ? first.toString() : first + " to " + last()) + ": " + activity;
    }
  }

  /**
   * An actor that has failed.
   *
   * @param cause the root cause of the exception, in one line
   * @param at time of the failure on the proc's clock. An actor of the same name that was started
   *     later is a different actor.
   */
  public record FailedActor(ActorId actor, String cause, Instant at) {
    /**
     * Returns text such as {@code train[3].trainer[0] failed: java.lang.IllegalStateException: on
     * fire}.
     */
    @Override
    public String toString() {
      return actor + " failed: " + cause;
    }
  }
}
