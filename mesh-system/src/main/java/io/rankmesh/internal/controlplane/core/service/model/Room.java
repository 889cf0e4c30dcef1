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

  Room(NodeInfo node) {
    this(node.resources().capacityBytes());
    for (ServiceReport report : node.reports().values()) {
      Set<Integer> blocked = report.loads().blocked().orElse(Set.of());
      for (int rank : report.loads().held()) {
        boolean mayStayForGood =
            !blocked.isEmpty() && blocked.contains(report.layout().shardOf(rank));
        count(0, mayStayForGood ? report.rankBytes() : 0, report.rankBytes());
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

  /** Adds to the three sums, or subtracts from them. */
  void count(int ranks, long planned, long peak) {
    rankCount += ranks;
    plannedBytes += planned;
    peakBytes += peak;
  }
}
