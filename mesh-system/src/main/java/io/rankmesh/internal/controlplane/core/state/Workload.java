package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.WaitReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the general parts of the control plane ask about the work in a world. The defaults describe
 * a plain world, whose procs run whatever its clients start there. The package {@code service} has
 * the answers for a service.
 */
public interface Workload {
  Workload PLAIN = new Workload() {};

  // Placement

  /**
   * Returns whether the workload chooses the hosts of its ranks, and the times of their moves. Its
   * world then runs on whatever hosts there are, and never waits for a further one.
   */
  default boolean placesRanks() {
    return false;
  }

  /**
   * Chooses other hosts for ranks that an operator wants to move, if the workload {@linkplain
   * #placesRanks places its ranks}. Omits those that no permitted host can take.
   */
  default Map<Integer, HostNode> chooseHosts(List<Integer> ranks, Predicate<HostNode> isPermitted) {
    return Map.of();
  }

  /** Returns whether a host has the code to run the ranks. */
  default boolean canRunOn(HostNode host) {
    return true;
  }

  /**
   * Returns the ranks of each shard, if the world is a service. They may leave gaps in its shape.
   */
  default Optional<ShardMap> shards() {
    return Optional.empty();
  }

  /**
   * Changes how many replicas some shards should have.
   *
   * @return why that is not possible, in which case nothing has changed
   */
  default Optional<Refusal> setReplicas(Change.SetReplicas change) {
    return Optional.of(
        new Refusal(
            "world " + change.world().name(),
            "it is not a service",
            "only the shards of a service have replicas"));
  }

  /** Returns the number of ranks that the workload has left without a host. */
  default int countUnplaced() {
    return 0;
  }

  /** Returns why the workload has left a rank without a host, if so. */
  default Optional<WaitReason> whyUnplaced(int rank) {
    return Optional.empty();
  }

  /** Returns whether the workload is in the middle of starting a rank on another host. */
  default boolean isAboutToStart() {
    return false;
  }

  /** Returns whether the ranks on a node that shuts down must first let other worlds stop. */
  default boolean awaitsOtherStops(HostNode host) {
    return false;
  }

  /** Returns how long a new host may take to get ready for a rank, before the rank moves. */
  default Duration preparationTime() {
    return Duration.ZERO;
  }

  /** Describes what the workload waits for before it restarts or moves a rank, if anything. */
  default Optional<String> obstacle(ProcSlot slot) {
    return Optional.empty();
  }

  // Health

  /**
   * Returns whether each proc restarts its own member. The past failures of an actor then say
   * nothing about the health of its rank; {@link #failure} does.
   */
  default boolean restartsMembers() {
    return false;
  }

  /** Returns whether a rank that is lost too often stays down. */
  default boolean hasRestartLimit() {
    return true;
  }

  /**
   * Returns whether the workload stops procs for a move without waiting for the store. The next
   * control plane may then learn of such a stop only from the proc's clean exit.
   */
  default boolean stopsBeforeStoring() {
    return false;
  }

  /** Returns why the member of a rank can't start, serve or stop, if so. */
  default Optional<WorldCause> failure(ProcSlot slot) {
    return Optional.empty();
  }

  /** Returns whether any rank has a {@link #failure}. */
  default boolean hasFailures() {
    return false;
  }

  /** Returns whether the unplaced ranks include all replicas of some shard. */
  default boolean lacksShard() {
    return false;
  }

  /** Returns whether the proc of a rank runs, and its member has yet to start. */
  default boolean isLoading(ProcSlot slot) {
    return false;
  }

  default boolean isAnyLoading() {
    return false;
  }

  /** Lists what fails or waits, the most important first. */
  default Stream<WorldCause> causes() {
    return Stream.empty();
  }

  /** Returns the state of each node that has declared the workload. */
  default List<ServiceNode> nodes() {
    return List.of();
  }

  // Storage

  /** Returns the ranks that wait for their nodes to return, for the world's record. */
  default List<WorldRecord.Absence> storedAbsences() {
    return List.of();
  }

  /** Restores what the world's record has for its workload. */
  default void load(WorldRecord.Created record) {}
}
