package io.rankmesh.bootstrap;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.rankmesh.Mesh;
import io.rankmesh.internal.concurrent.Lifetime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A readiness check for Akka Management: {@link Mesh#isReady}. It is registered by this module's
 * {@code reference.conf}. Thread-safe.
 */
public final class MeshReady implements Supplier<CompletionStage<Boolean>> {
  private final Mesh mesh;

  /** Creates the check of a node. Akka Management calls this constructor. */
  public MeshReady(ActorSystem system) {
    this.mesh = Mesh.get(Adapter.toTyped(system));
  }

  /** Returns the result, which fails only if the ActorSystem has terminated. */
  @Override
  public CompletionStage<Boolean> get() {
    return Lifetime.get(mesh.system())
        .forCaller(() -> CompletableFuture.completedFuture(mesh.isReady()));
  }
}
