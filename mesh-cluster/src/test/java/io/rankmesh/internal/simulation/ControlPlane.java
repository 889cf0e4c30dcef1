package io.rankmesh.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.simulation.Member.Status;
import io.rankmesh.internal.store.core.Leader;
import io.rankmesh.internal.store.core.Restoration;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One takeover, and the control plane that follows it. Each rank is a record that names its host.
 * Each other change creates a record, so a state has the change if it has that record.
 */
final class ControlPlane {
  static final List<String> RANKS = List.of("rank-a", "rank-b");

  private final Node node;
  private final SimulatedMesh mesh;
  private final Leader leader;
  private final Map<String, Set<String>> acknowledgedBefore = new HashMap<>();
  private final Map<String, ClusterNode> placed = new HashMap<>();
  private final Map<ClusterNode, Long> leaseEndsNs = new HashMap<>();
  private Optional<StoredState> state = Optional.empty();
  private boolean isWriting;

  /** Starts to take over. */
  ControlPlane(Node node) {
    this.node = node;
    this.mesh = node.mesh;
    mesh.acknowledged.forEach((id, changes) -> acknowledgedBefore.put(id, Set.copyOf(changes)));
    Instant now = Instant.ofEpochSecond(mesh.second);
    leader = node.acceptor.orElseThrow().lead("mesh-" + mesh.nextNumber(), now);
  }

  private List<Node> hosts() {
    return node
        .members(it -> node.status(it) == Status.UP || node.status(it) == Status.WEAKLY_UP)
        .stream()
        .map(Node.class::cast)
        .filter(it -> it.takesRanks() && node.hears(it))
        .toList();
  }

  void tick() {
    if (leader.state().isCompletedExceptionally()) {
      node.exit("superseded");
    } else if (state.isPresent()) {
      hosts().forEach(this::command);
      RANKS.forEach(this::place);
      if (!isWriting && mesh.second % 4 == 0) {
        String change = "change-" + mesh.nextNumber();
        save(change, List.of(), () -> mesh.onAcknowledged(state.get().executionId(), change));
      }
    }
  }

  /** Checks the takeover as soon as it has completed. */
  void onMessageHandled() {
    if (state.isEmpty() && leader.state().isDone() && !leader.state().isCompletedExceptionally()) {
      state = Optional.of(leader.state().join());
      String id = state.get().executionId();
      mesh.onTakeover(node, id, state.get().epoch());
      Set<String> lost = new HashSet<>(acknowledgedBefore.getOrDefault(id, Set.of()));
      for (WorldRecord record : state.get().worlds()) {
        lost.remove(record.world().name());
        Restoration.hosts(record).forEach(host -> placed.put(record.world().name(), host));
      }
      assertThat(lost).as("acknowledged changes that are lost").isEmpty();
    }
  }

  /** A host obeys the newest control plane, and starts ranks only under its lease. */
  private void command(Node host) {
    StoredState own = state.orElseThrow();
    if (!host.servedMesh.equals(Optional.of(own.executionId()))) {
      host.ranks.clear();
      host.servedEpoch = own.epoch();
    }
    if (own.epoch().compareTo(host.servedEpoch) >= 0) {
      host.servedEpoch = own.epoch();
      host.servedMesh = Optional.of(own.executionId());
      for (String rank : RANKS) {
        if (host.id.equals(placed.get(rank)) && host.downing.holdsLease(mesh.nowNs())) {
          host.ranks.add(rank);
        }
      }
    }
  }

  /** A mesh that empty nodes have created by mistake has no ranks. */
  private void place(String rank) {
    boolean isNew = !placed.containsKey(rank);
    boolean isDue =
        isNew
            ? state.orElseThrow().executionId().equals(mesh.current)
                && (!mesh.isEmbedded || hasNoFormerRanks())
            : hasStopped(placed.get(rank));
    if (isDue && !isWriting && !hosts().isEmpty()) {
      Node host = mesh.any(hosts());
      Runnable start =
          () -> {
            mesh.log(isNew ? "placed" : "replaced", rank + " on " + host + " by " + node);
            placed.put(rank, host.id);
          };
      save(rank, List.of(host.id), start);
    }
  }

  /** {@code Services}, which creates the ranks of an application again in each new mesh. */
  private boolean hasNoFormerRanks() {
    return node.members(it -> it.isHost && node.status(it) != Status.JOINING).stream()
        .map(Node.class::cast)
        .allMatch(it ->
            it.servedMesh.equals(Optional.of(mesh.current))
                && !it.downing.awaitsDownedHosts(mesh.nowNs()));
  }

  /** {@code MembershipFeed}. */
  private boolean hasStopped(ClusterNode host) {
    List<Member> atAddress = node.members(it -> it.id.address().equals(host.address()));
    if (atAddress.stream().anyMatch(it -> it.id.equals(host))) {
      return !node.has(atAddress.get(0)) && node.released.contains(host);
    }
    boolean isRemoved = node.view.keySet().stream().anyMatch(it -> it.id.equals(host));

    leaseEndsNs.putIfAbsent(
        host, mesh.nowNs() + node.leases.afterLoss(isRemoved).plus(mesh.removalMargin()).toNanos());
    return !atAddress.isEmpty()
        || node.released.contains(host)
        || mesh.nowNs() >= leaseEndsNs.get(host);
  }

  private void save(String name, List<ClusterNode> hosts, Runnable whenAcknowledged) {
    var version = new RecordVersion(state.orElseThrow().epoch(), mesh.nextNumber());
    var where = Optional.of(new WorldRecord.UnconfirmedStop(hosts, Duration.ZERO, false));
    var record =
        new WorldRecord.Ended(
            version, new WorldId(name), WorldUid.NONE, 0, Instant.EPOCH, List.of(), where);
    isWriting = true;
    leader
        .save(List.of(record), Instant.EPOCH)
        .whenComplete((stored, superseded) -> {
          isWriting = false;
          if (superseded == null) {
            whenAcknowledged.run();
          } else if (node.controlPlane.equals(Optional.of(this))) {
            node.exit("superseded");
          }
        });
  }
}
