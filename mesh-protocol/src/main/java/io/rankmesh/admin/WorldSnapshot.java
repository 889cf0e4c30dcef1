package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The state of one world at the time of the query.
 *
 * @param uid {@link WorldUid#NONE} until the world is created
 * @param hosts the hosts of the world, in order
 * @param nodes of a service, all nodes that may run it, with their room; otherwise empty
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
 * @param replicas internal; see {@link #service}
 */
@ApiMayChange
@JsonTypeName("world-snapshot")
public record WorldSnapshot(
    WorldId world,
    WorldUid uid,
    Shape shape,
    WorldStatus status,
    Labels labels,
    List<HostInfo> hosts,
    List<ServiceNode> nodes,
    List<ProcInfo> procs,
    List<PendingRanks> pending,
    WorldProblems problems,
    boolean restartsLostRanks,
    Duration gracePeriod,
    Map<String, String> inputs,
    boolean isStopping,
    @InternalApi Optional<ReplicaTable> replicas) {
  /**
   * @hidden
   */
  @InternalApi
  public WorldSnapshot {
    hosts = List.copyOf(hosts);
    nodes = List.copyOf(nodes);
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
        List.of(),
        procs,
        pending,
        problems,
        false,
        Duration.ZERO,
        Map.of(),
        false,
        Optional.empty());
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

  /** Returns the shards, replicas and nodes of a service; empty for any other world. */
  public Optional<ServiceStatus> service() {
    return Environment.Service.LABEL.matches(labels) && shape.isKnown()
        ? Optional.of(ServiceStatus.of(this))
        : Optional.empty();
  }

  /**
   * Returns the number of ranks, which in a service may leave gaps in the shape; empty if unknown.
   */
  public OptionalInt size() {
    return shape.isKnown()
        ? OptionalInt.of(replicas.map(table -> table.ranks().size()).orElse(shape.size()))
        : OptionalInt.empty();
  }

  /**
   * Returns the ranks that the world has; none if its shape is unknown.
   *
   * @hidden
   */
  @InternalApi
  public RankSet ranks() {
    return replicas.map(ReplicaTable::ranks).orElseGet(() -> RankSet.range(0, size().orElse(0)));
  }

  public WorldRef ref() {
    return new WorldRef(world, uid);
  }

  /**
   * Returns a part of the same world, with these hosts and ranks and without its problems.
   *
   * @hidden
   */
  @InternalApi
  public WorldSnapshot with(
      List<HostInfo> otherHosts, List<ProcInfo> otherProcs, List<PendingRanks> otherPending) {
    return new WorldSnapshot(
        world,
        uid,
        shape,
        status,
        labels,
        otherHosts,
        nodes,
        otherProcs,
        otherPending,
        WorldProblems.none(),
        restartsLostRanks,
        gracePeriod,
        inputs,
        isStopping,
        replicas);
  }

  /**
   * Returns the same world without its hosts, nodes and ranks.
   *
   * @hidden
   */
  @InternalApi
  public WorldSnapshot withoutParts() {
    return new WorldSnapshot(
        world,
        uid,
        shape,
        status,
        labels,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        problems,
        restartsLostRanks,
        gracePeriod,
        inputs,
        isStopping,
        replicas);
  }

  /**
   * Returns the same world with other problems.
   *
   * @hidden
   */
  @InternalApi
  public WorldSnapshot with(WorldProblems otherProblems) {
    return with(status, otherProblems);
  }

  /**
   * Returns the same world with another status and other problems.
   *
   * @hidden
   */
  @InternalApi
  public WorldSnapshot with(WorldStatus otherStatus, WorldProblems otherProblems) {
    return new WorldSnapshot(
        world,
        uid,
        shape,
        otherStatus,
        labels,
        hosts,
        nodes,
        procs,
        pending,
        otherProblems,
        restartsLostRanks,
        gracePeriod,
        inputs,
        isStopping,
        replicas);
  }
}
