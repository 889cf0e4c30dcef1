package io.rankmesh.internal.protocol.service;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a service on one host. Each announcement of the host repeats all of it, so the
 * control plane stores none of it. A member that is neither serving nor failing is loading.
 *
 * @param layout what the host has declared
 * @param position how many services the host has declared before this one
 * @param leaveTimeout present if the declaration has a preparation
 * @param rankBytes the memory that the host has declared for its largest shard; 0 if it has not
 * @param shardBytes the memory for each shard; empty if it is the same for all
 * @param replicas the numbers that the host has declared; empty if it has declared no replicas
 * @param returnTimeout how long the host has declared that a replica waits for its node
 * @param localShards the shards whose files are on the host's disk
 * @param deletable empty if the host has a version that does not let deletions expire
 * @param plan the latest {@link HostMessage.ServicePlan} that the host has followed
 * @param isReady whether a {@link HostMessage.ServicePlan} has ever called the host ready
 * @param prepared the ranks whose prepared values wait for their members
 * @param serving the ranks whose members have started, and have not been told to stop
 * @param hung by rank, what the members are doing that seem to hang, also while they are being
 *     stopped
 * @param isSettling whether a serving member has only just started, so that its start may still
 *     fail
 * @param failing the ranks whose members are on this host, and can't start or have an unusable
 *     value
 * @param stuck by rank, what the members are doing that have not stopped even after an interrupt
 */
@JsonTypeName("service-report")
public record ServiceReport(
    ServiceLayout layout,
    int position,
    Optional<Duration> leaveTimeout,
    long rankBytes,
    Optional<PerShard> shardBytes,
    Optional<PerShard> replicas,
    Duration returnTimeout,
    Set<Integer> localShards,
    Optional<Deletable> deletable,
    PlanId plan,
    boolean isReady,
    Loads loads,
    Set<Integer> prepared,
    Set<Integer> serving,
    Map<Integer, String> hung,
    boolean isSettling,
    Set<Integer> failing,
    FailedStarts failed,
    Map<Integer, String> stuck) {

  /** The {@code epoch} and {@code number} of a plan. Each control plane counts from zero. */
  @JsonTypeName("service-report.plan-id")
  public record PlanId(Epoch epoch, long number) {
    public static final PlanId NONE = new PlanId(new Epoch(0), 0);

    /** Returns whether this is the other plan, or a later one of the same control plane. */
    public boolean isAtLeast(PlanId other) {
      return epoch.equals(other.epoch) && number >= other.number;
    }
  }

  /**
   * The deletions that the host could begin.
   *
   * @param shards the local shards that nothing uses; none while a deletion runs that is not
   *     overdue
   * @param followedAtNanos when the host first followed the report's {@code plan}, by its own
   *     {@link System#nanoTime}. The time in which it may begin a deletion counts from then.
   */
  @JsonTypeName("service-report.deletable")
  public record Deletable(Set<Integer> shards, long followedAtNanos) {}

  /**
   * The progress of the host's loads.
   *
   * @param held the ranks that take memory on the host, from the start of their load until their
   *     value is closed
   * @param queued the ranks whose preparations have not begun
   * @param overdue the ranks whose preparations have run for longer than they should, and are still
   *     wanted
   * @param hasFinishedAny whether any rank has ever been prepared or has served on the host
   * @param blocked the shards that the host can't load, because a call into the application for an
   *     earlier value or for their files has outlasted its time: a close, a deletion, or a
   *     cancelled load. Their ranks in {@code held} keep their memory until that call returns.
   *     Empty if there are none, or if the host's version does not report them.
   */
  @JsonTypeName("service-report.loads")
  public record Loads(
      Set<Integer> held,
      Set<Integer> queued,
      Set<Integer> overdue,
      boolean hasFinishedAny,
      Optional<Set<Integer>> blocked) {
    public static final Loads NONE =
        new Loads(Set.of(), Set.of(), Set.of(), false, Optional.empty());
  }

  /**
   * The ranks that could not be prepared or started on the host, wherever they are now.
   *
   * @param error the latest error
   * @param hasCausedOutage whether that error is a member's and not a preparation's, so that
   *     another attempt would first stop the old member
   * @param isBackingOff whether it is too early to move these ranks to the host again. A deletion
   *     on the host ends the wait after failed preparations, but not that after a failed member.
   */
  @JsonTypeName("service-report.failed-starts")
  public record FailedStarts(
      Set<Integer> ranks, String error, boolean hasCausedOutage, boolean isBackingOff) {
    public static final FailedStarts NONE = new FailedStarts(Set.of(), "", false, false);
  }

  /** Returns the report of a host that has declared this layout, and has done nothing else. */
  public static ServiceReport empty(ServiceLayout layout) {
    return new ServiceReport(
        layout,
        0,
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        Duration.ZERO,
        Set.of(),
        Optional.empty(),
        PlanId.NONE,
        false,
        Loads.NONE,
        Set.of(),
        Set.of(),
        Map.of(),
        false,
        Set.of(),
        FailedStarts.NONE,
        Map.of());
  }

  /** Returns the memory that a replica of a shard takes on the host; 0 if it is not declared. */
  public long bytesOf(int shard) {
    return shardBytes.isPresent() ? shardBytes.get().get(shard) : rankBytes;
  }

  public boolean hasPreparation() {
    return leaveTimeout.isPresent();
  }

  /** Returns whether the host has shown that it can run members. */
  public boolean hasSettledMembers() {
    return !serving.isEmpty() && !isSettling;
  }
}
