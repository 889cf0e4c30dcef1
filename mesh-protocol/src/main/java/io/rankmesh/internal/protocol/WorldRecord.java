package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.ProcessGroup.Rendezvous;
import io.rankmesh.protocol.host.ProcessGroup.RestartCounts;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The persistent state of a world, from which a new control plane recovers after a takeover. It
 * does not contain what hosts and procs know themselves; they report that again.
 *
 * <p>A quorum of the control plane's nodes stores a record before the control plane acts on it or
 * reports it to anyone.
 */
@JsonTypeName("world-record")
public sealed interface WorldRecord extends ProtocolMessage {
  WorldId world();

  /**
   * Returns the version of this record. For each world, the record with the highest version wins.
   */
  RecordVersion version();

  /**
   * A world that was created and has not terminated.
   *
   * @param request the request that created the world
   * @param newestStoppedIncarnation the {@link Ended#newestIncarnation} of the previous world of
   *     this name, or -1
   * @param restarts the goals of the ranks that must restart
   * @param changes its recent changes, oldest first
   * @param hasBeenLive whether all ranks have joined once, so that only those with a goal can be
   *     starting
   * @param hosts the host of each host rank, in rank order
   * @param ranks the ranks that were ever placed or have joined
   * @param group what the ranks were told about each other
   * @param deaths the latest losses that count toward the restart limit
   * @param failures the failures since the world was last LIVE
   * @param absences the ranks of a service that wait for their nodes to return
   * @param replicas those of a service that has any
   * @param evictionAt time at which the world is evicted unless it recovers
   */
  @JsonTypeName("record.created")
  record Created(
      RecordVersion version,
      WorldRequest request,
      long newestStoppedIncarnation,
      List<Restart> restarts,
      List<ChangeRecord> changes,
      WorldStatus status,
      boolean hasBeenLive,
      List<Host> hosts,
      List<Ranks> ranks,
      Group group,
      List<Death> deaths,
      List<FailureGroup> failures,
      List<Absence> absences,
      Optional<ReplicaTable> replicas,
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
   * @param uid a repeated request to create the world is refused
   * @param newestIncarnation procs with this incarnation number or an older one belonged to the
   *     world and may not join
   * @param at time at which the world terminated. The record is kept for a limited time, and as
   *     long as it has {@code remains}.
   * @param changes its last changes, whose outcomes a client may still ask for
   * @param unconfirmedStop present while procs of the world may still be running
   */
  @JsonTypeName("record.ended")
  record Ended(
      RecordVersion version,
      WorldId world,
      WorldUid uid,
      long newestIncarnation,
      Instant at,
      List<ChangeRecord> changes,
      Optional<UnconfirmedStop> unconfirmedStop)
      implements WorldRecord {}

  /**
   * Where procs of a terminated world may still be running.
   *
   * @param hosts the hosts that have neither confirmed the stop nor been lost. They keep the name
   *     taken.
   * @param gracePeriod the grace period of the stop
   * @param isHeld whether programs of a lost host are being killed, as in {@link Group}
   */
  @JsonTypeName("record.unconfirmed-stop")
  record UnconfirmedStop(List<ClusterNode> hosts, Duration gracePeriod, boolean isHeld) {
    public UnconfirmedStop without(ClusterNode host) {
      return new UnconfirmedStop(
          hosts.stream().filter(other -> !other.equals(host)).toList(), gracePeriod, isHeld);
    }

    public UnconfirmedStop withHold(boolean other) {
      return new UnconfirmedStop(hosts, gracePeriod, other);
    }
  }

  /**
   * The state of the control plane itself, as world {@code system}: the whole system is being
   * stopped.
   *
   * @param ending how the system is being stopped
   */
  @JsonTypeName("record.system-ending")
  record SystemEnding(RecordVersion version, WorldId world, Ending ending) implements WorldRecord {}

  /**
   * The hosts that are being drained, as a record of world {@code system}.
   *
   * @param hosts in the order of the requests
   * @param changes the recent drains and cancellations, oldest first
   */
  @JsonTypeName("record.draining")
  record Draining(
      RecordVersion version, WorldId world, List<DrainedHost> hosts, List<ChangeRecord> changes)
      implements WorldRecord {}

  /**
   * A host that is being drained.
   *
   * @param isForced whether ranks that cannot move are stopped
   */
  @JsonTypeName("record.drained-host")
  record DrainedHost(HostNode host, boolean isForced) {}

  /** Ranks with the same goal. */
  @JsonTypeName("record.restart")
  record Restart(RankSet ranks, RankGoal goal) {}

  /** Ranks with the same assignment. */
  @JsonTypeName("record.ranks")
  record Ranks(RankSet ranks, Assignment assignment) {}

  /**
   * The ranks of a world as a process group.
   *
   * @param rendezvous where the programs find each other
   * @param restartCounts how often the programs have been restarted
   * @param isHeld whether no rank may start, because programs of a lost host are being killed
   */
  @JsonTypeName("record.group")
  record Group(Optional<Rendezvous> rendezvous, RestartCounts restartCounts, boolean isHeld) {

    public Group withRendezvous(Optional<Rendezvous> other) {
      return new Group(other, restartCounts, isHeld);
    }

    public Group withRestartCounts(RestartCounts other) {
      return new Group(rendezvous, other, isHeld);
    }

    public Group withHold(boolean other) {
      return new Group(rendezvous, restartCounts, other);
    }
  }

  /** A host of a world, with its host rank. */
  @JsonTypeName("record.host")
  record Host(int rank, HostNode host) {}

  /**
   * The ranks of a service that wait for one node to return.
   *
   * @param number unique in the mesh
   * @param since when the node began to shut down, or was removed
   */
  @JsonTypeName("record.absence")
  record Absence(long number, RankSet ranks, Instant since) {}

  /** The loss of a rank, with the reason as text. */
  @JsonTypeName("record.death")
  record Death(int rank, Instant at, String reason) {}

  /**
   * The world is being stopped or evicted.
   *
   * @param evictedFor the causes of the eviction; empty when the stop was requested
   * @param everything true when the world's hosts are stopped too
   * @param gracePeriod replaces the grace period of the world for this stop
   */
  @JsonTypeName("record.ending")
  record Ending(
      Optional<WorldProblems> evictedFor, boolean everything, Optional<Duration> gracePeriod) {}
}
