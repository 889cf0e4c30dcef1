package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.protocol.RecordVersion;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.host.Rendezvous;
import io.rankmesh.protocol.host.RestartCounts;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The persistent state of a world, from which a new control plane recovers after a takeover. It
 * does not contain what hosts and procs know themselves; they report that again.
 *
 * <p>A majority of the control plane's nodes stores a record before the control plane acts on it or
 * reports it to anyone.
 */
public sealed interface WorldRecord extends MeshSerializable {
  WorldId world();

  /**
   * Returns the version of this record. For each world, the record with the highest version wins.
   */
  RecordVersion version();

  /**
   * A world that was created and has not terminated.
   *
   * @param request the request that created the world
   * @param hosts the host of each host rank, in rank order
   * @param starts the newest start number of every scheduled rank
   * @param moved ranks that run on a host other than the default one for their rank
   * @param restarts ranks that are being stopped to be restarted
   * @param rendezvous where the programs of the world find each other
   * @param restartCounts how often its programs have been restarted
   * @param lost the ranks whose newest start has exited
   * @param deaths losses of ranks that are restarted, in chronological order
   * @param failures the failures since the world was last LIVE
   * @param evictionAt time at which the world is evicted unless it recovers
   */
  record Created(
      RecordVersion version,
      WorldRequest request,
      WorldStatus status,
      List<Host> hosts,
      List<ProcStarts> starts,
      List<Moved> moved,
      List<Restart> restarts,
      Optional<Rendezvous> rendezvous,
      Optional<RestartCounts> restartCounts,
      List<Lost> lost,
      List<Death> deaths,
      List<FailureGroup> failures,
      Optional<Instant> evictionAt,
      Optional<Ending> ending)
      implements WorldRecord {
    @Override
    public WorldId world() {
      return request.world();
    }
  }

  /**
   * A world that has terminated.
   *
   * @param newestStart procs with this start number or an older one belonged to the world and may
   *     not join
   * @param at time at which the world terminated. The record is kept for a limited time.
   */
  record Ended(RecordVersion version, WorldId world, long newestStart, Instant at)
      implements WorldRecord {}

  /**
   * The state of the control plane itself, as world {@code system}: the whole system is being
   * stopped.
   *
   * @param ending how the system is being stopped
   */
  record SystemEnding(RecordVersion version, WorldId world, Ending ending) implements WorldRecord {}

  /**
   * The hosts that are being drained, as a record of world {@code system}.
   *
   * @param hosts in the order of the requests
   */
  record Draining(RecordVersion version, WorldId world, List<DrainedHost> hosts)
      implements WorldRecord {}

  /**
   * A host that is being drained.
   *
   * @param isForced whether ranks that cannot move are stopped
   */
  record DrainedHost(HostNode host, boolean isForced) {}

  /** Ranks that have moved to the host with this host rank. */
  record Moved(RankSet ranks, int hostRank) {}

  /**
   * Ranks that are restarted as soon as their newest start has exited.
   *
   * @param hostRank the host rank to which they move; empty if they stay
   */
  record Restart(RankSet ranks, Optional<Integer> hostRank) {}

  /** A host of a world, with its host rank. */
  record Host(int rank, HostNode host) {}

  /** Ranks that were lost in the same way. */
  record Lost(RankSet ranks, ProcHealth health) {}

  /** The loss of a rank, with the reason as text. */
  record Death(int rank, Instant at, String reason) {}

  /**
   * The world is being stopped or evicted.
   *
   * @param evictedFor the causes of the eviction; empty when the stop was requested
   * @param everything true when the world's hosts are stopped too
   * @param gracePeriod replaces the grace period of the world for this stop
   */
  record Ending(
      Optional<List<String>> evictedFor, boolean everything, Optional<Duration> gracePeriod) {}
}
