package io.rankmesh.internal.protocol.service;

import java.util.concurrent.CompletableFuture;

/** Tells a node when the member of a replica may start. */
@FunctionalInterface
public interface MemberAdmission {
  /** For a service that declares no replicas. */
  MemberAdmission AT_ONCE = _ -> CompletableFuture.completedFuture(null);

  /**
   * Completes when senders wait for a rank, so that its member misses nothing after it has caught
   * up.
   */
  CompletableFuture<?> of(int rank);
}
