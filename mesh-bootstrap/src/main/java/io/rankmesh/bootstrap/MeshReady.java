package io.rankmesh.bootstrap;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.rankmesh.Mesh;
import io.rankmesh.internal.concurrent.Callbacks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A readiness check for Akka Management: {@link io.rankmesh.MeshAdmin#isReady}. It is registered by
 * this module's {@code reference.conf}, and limited by {@code
 * akka.management.health-checks.check-timeout}. Thread-safe.
 */
public final class MeshReady implements Supplier<CompletionStage<Boolean>> {
  private final Mesh mesh;
  private CompletableFuture<Boolean> latest = CompletableFuture.completedFuture(false);

  /** Creates the check of a node. Akka Management calls this constructor. */
  public MeshReady(ActorSystem system) {
    this.mesh = Mesh.get(Adapter.toTyped(system));
  }

  /** Returns the result, which never fails. Concurrent callers share one request. */
  @Override
  public synchronized CompletionStage<Boolean> get() {
    if (latest.isDone()) {
      latest = mesh.admin().isReady();
    }
    return Callbacks.forCaller(latest.copy());
  }
}
