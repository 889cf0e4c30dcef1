package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.topology.WorldId;

/** A fault of the application that never ends. */
sealed interface LastingFault {
  /** Returns whether the fault keeps a load from succeeding, or may do so. */
  boolean hits(Application.Load load);

  default boolean failsLoad(WorldId service, int shard) {
    return false;
  }

  default boolean hangsLoad(WorldId service, int shard) {
    return false;
  }

  /** Returns how many shards fit on the disk of a host. */
  default int diskSize(SimulatedHost host) {
    return Integer.MAX_VALUE;
  }

  /** Returns whether the close of a shard's value, or the deletion of its files, never returns. */
  default boolean blocks(SimulatedHost host, WorldId service, int shard) {
    return false;
  }

  record None() implements LastingFault {
    @Override
    public boolean hits(Application.Load load) {
      return false;
    }
  }

  /** Each load of a shard fails, or hangs, on every host. */
  record BrokenShard(WorldId service, int shard, boolean hangs) implements LastingFault {
    @Override
    public boolean hits(Application.Load load) {
      return is(load.service(), load.shard());
    }

    @Override
    public boolean failsLoad(WorldId service, int shard) {
      return !hangs && is(service, shard);
    }

    @Override
    public boolean hangsLoad(WorldId service, int shard) {
      return hangs && is(service, shard);
    }

    private boolean is(WorldId otherService, int otherShard) {
      return service.equals(otherService) && shard == otherShard;
    }
  }

  /** The disk of a machine holds only so many shards, also after its node has restarted. */
  record FullDisk(String place, int size) implements LastingFault {
    @Override
    public boolean hits(Application.Load load) {
      return load.host().node.place.equals(place);
    }

    @Override
    public int diskSize(SimulatedHost host) {
      return host.node.place.equals(place) ? size : Integer.MAX_VALUE;
    }
  }

  /** On one node, no close and no deletion of a shard returns. */
  record StuckCall(SimulatedHost host, WorldId service, int shard) implements LastingFault {
    @Override
    public boolean hits(Application.Load load) {
      return false;
    }

    @Override
    public boolean blocks(SimulatedHost host, WorldId service, int shard) {
      return equals(new StuckCall(host, service, shard));
    }
  }
}
