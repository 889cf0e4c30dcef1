package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What the allocator knows about a mesh.
 *
 * @param nodes the hosts that have declared any service. Among equally good ones, the first is
 *     chosen.
 */
public record Snapshot(List<NodeInfo> nodes, List<ServiceInfo> services, Membership membership) {

  /**
   * How the cluster is changing.
   *
   * @param hosts the number of nodes that have the role of a host, whatever they have declared
   * @param isJoining whether a node has recently arrived, so that more may follow
   * @param hasShrunk whether a node has gone since the last one arrived
   * @param isAnyLeaving whether any node is shutting down, even if it is not a host
   */
  public record Membership(int hosts, boolean isJoining, boolean hasShrunk, boolean isAnyLeaving) {
    /** No node is coming or going. */
    public static final Membership STABLE = new Membership(0, false, false, false);
  }

  /**
   * One host.
   *
   * @param reports the state of each service that it has declared
   */
  public record NodeInfo(
      HostNode id,
      String version,
      Availability availability,
      HostResources resources,
      Map<WorldId, ServiceReport> reports) {}

  /** Whether a host may get ranks. */
  public enum Availability {
    USABLE,
    UNREACHABLE,
    /** It is shutting down or being drained, so its ranks must move. */
    LEAVING,
    /** It was started for another world. */
    DEDICATED
  }

  /**
   * One running service.
   *
   * @param hasBeenUp whether all its shards have ever served together
   * @param ranks all its ranks, by their numbers
   * @param replicas how many replicas each shard should have
   * @param resized the shards whose numbers of replicas have changed while the cluster was at rest
   * @param absences the ranks of each node that has gone or is going, and may still return; the
   *     oldest first
   */
  public record ServiceInfo(
      WorldId id,
      ServiceLayout layout,
      boolean hasBeenUp,
      SortedMap<Integer, RankInfo> ranks,
      PerShard replicas,
      RankSet resized,
      List<RankSet> absences) {}

  /**
   * One rank.
   *
   * @param host where its proc is, or last was
   * @param target the host that is reserved for its next proc
   * @param isRequested whether an operator has asked for its restart or move
   */
  public record RankInfo(
      ProcState proc,
      Optional<HostNode> host,
      Optional<HostNode> target,
      boolean isRequested,
      RescueInfo rescues) {
    /** A rank that has never had a host. */
    public static final RankInfo NEW =
        new RankInfo(ProcState.NEW, Optional.empty(), Optional.empty(), false, RescueInfo.NONE);
  }

  /**
   * The attempts to start a failing rank on other hosts.
   *
   * @param hosts those that it has tried, the latest last
   * @param isPausing whether it is too early for the next attempt
   * @param isForLoad whether the latest one began because a preparation had failed, and not a
   *     member
   */
  public record RescueInfo(List<HostNode> hosts, boolean isPausing, boolean isForLoad) {
    public static final RescueInfo NONE = new RescueInfo(List.of(), false, false);
  }

  /** The state of a rank's proc. */
  public enum ProcState {
    /** It has never been started. */
    NEW,
    /** It has stopped as planned. */
    STOPPED,
    /** It has ended unexpectedly, or with its host. */
    LOST,
    /** It has not joined yet. */
    STARTING,
    /** It has joined. Its host's report says what its member does. */
    RUNNING,
    STOPPING
  }
}
