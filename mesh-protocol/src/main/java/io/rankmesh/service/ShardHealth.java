package io.rankmesh.service;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;

/** How many replicas of a shard serve, from the best state to the worst. */
@ApiMayChange
public enum ShardHealth {
  /** As many replicas serve as the shard should have. */
  COMPLETE,
  /** Reads are answered, but by fewer replicas. */
  UNDER_REPLICATED,
  /** No replica serves. */
  DOWN;

  /**
   * Returns the health of a shard with these numbers of replicas.
   *
   * @hidden
   */
  @InternalApi
  public static ShardHealth of(long serving, long wanted) {
    return serving >= wanted ? COMPLETE : serving > 0 ? UNDER_REPLICATED : DOWN;
  }
}
