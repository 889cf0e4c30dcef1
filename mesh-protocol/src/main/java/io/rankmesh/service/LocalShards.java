package io.rankmesh.service;

import java.util.Set;

/**
 * The shards of a service whose files are on one node's disk, for {@link
 * ServiceSpec#withLocalShards}. A shard is given by its number, which a preparation gets as {@code
 * at.rank()}.
 *
 * <p>The mesh calls each method on a thread that it may block. Calls may run at the same time as
 * each other, and as the preparations of other shards. An exception is logged, and so is a call
 * that takes longer than 15 s, which the mesh then no longer waits for.
 */
public interface LocalShards {

  /**
   * Returns the shards whose files here would shorten a load. This is only a hint for the
   * placement, so the {@link Preparation} must still check the files, and replace bad ones. The
   * mesh deletes only the shards that are listed, so a load that fails or is interrupted must
   * delete any files that this method would not report.
   *
   * <p>The mesh calls this when the service is declared, after each deletion, and after each load,
   * even one that has failed. The node counts as empty if the call fails, and while the first call
   * takes longer than 5 s. While a call hangs, the node assumes that each successful load has left
   * files, and repeats the call after a minute, up to four calls at a time. Numbers that are no
   * shards of the service are ignored.
   */
  Set<Integer> list() throws Exception;

  /**
   * Deletes the files of a shard. The mesh calls this when all replicas of the shard serve on other
   * nodes. It also calls it when a load on this node has failed and may need the space, as long as
   * another node serves the shard. It never calls this for a restart or a shutdown.
   *
   * <p>The shard's prepared value has been closed, and the node does not load the shard again until
   * this method has returned. If {@link #list} still returns the shard, the call is repeated after
   * a minute.
   */
  void delete(int shard) throws Exception;
}
