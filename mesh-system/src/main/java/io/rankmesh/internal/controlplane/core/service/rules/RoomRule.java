package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * The ranks on a node must fit into its capacity at all times. A moving rank takes memory on both
 * nodes, so a rank may have to wait until another has left.
 */
final class RoomRule implements Rule {
  private static final Ruling NO_ROOM = new Ruling.No(WaitReason.NO_ROOM);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    if (!host.hasRoomFor(rank)) {
      return NO_ROOM;
    }
    long bytes = host.holds(rank) ? 0 : host.bytesOf(rank);
    // What a host holds for a new rank belongs to an earlier service, which the plan may not have
    // counted.
    boolean needsNoMemory = rank.isNew() ? host.bytesOf(rank) == 0 : bytes == 0;
    return needsNoMemory || host.room().peakBytes() + bytes <= host.room().capacityBytes()
        ? Ruling.YES
        : Rules.FREEING_ROOM;
  }
}
