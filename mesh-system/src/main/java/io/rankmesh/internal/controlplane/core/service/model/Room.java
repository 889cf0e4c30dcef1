package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import io.rankmesh.internal.protocol.service.ServiceReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The memory of one node, which the ranks of all services share. */
public final class Room {
  private final long capacityBytes;
  private final List<Host> hosts = new ArrayList<>();
  private long plannedBytes;
  private long peakBytes;
  private int rankCount;
  private long weight;
  private long departingBytes;

  Room(NodeInfo node) {
    this(node.resources().capacityBytes());
    for (ServiceReport report : node.reports().values()) {
      Set<Integer> blocked = report.loads().blocked().orElse(Set.of());
      for (int rank : report.loads().held()) {
        boolean mayStayForGood =
            !blocked.isEmpty() && blocked.contains(report.layout().shardOf(rank));
        long bytes = report.bytesOf(report.layout().shardOf(rank));
        count(mayStayForGood ? bytes : 0, bytes);
      }
    }
  }

  Room(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  public long capacityBytes() {
    return capacityBytes;
  }

  /**
   * Returns the memory that will be left when the plan has been carried out; negative if the plan
   * has too many ranks here. A value whose close is stuck keeps its memory, as does a rank whose
   * move hangs.
   */
  public long freeBytes() {
    return capacityBytes - plannedBytes;
  }

  /** Returns the memory that is needed if all planned ranks arrive before any other has left. */
  public long peakBytes() {
    return peakBytes;
  }

  /** Returns the number of ranks that are planned for the node. */
  public int rankCount() {
    return rankCount;
  }

  /** Returns the node's part in each service. */
  public List<Host> hosts() {
    return hosts;
  }

  /** Returns the {@linkplain Shard#bytes sizes} of the ranks that are planned for the node. */
  public long weight() {
    return weight;
  }

  /** Returns the part of the capacity that ranks of this {@link #weight} use. */
  public double shareOf(double weight) {
    return weight / Math.max(1, capacityBytes);
  }

  /** Returns the memory of the ranks that were moving away before this plan, and need not. */
  public long departingBytes() {
    return departingBytes;
  }

  void countDeparting(long bytes) {
    departingBytes += bytes;
  }

  /** Adds planned replicas of a shard, or subtracts them. */
  void count(Shard shard, int replicas) {
    rankCount += replicas;
    weight += replicas * shard.bytes();
  }

  /** Adds to the planned memory and to its peak, or subtracts from them. */
  void count(long planned, long peak) {
    plannedBytes += planned;
    peakBytes += peak;
  }
}
