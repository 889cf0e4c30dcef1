package io.rankmesh.internal.service;

import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.ServiceLookup;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.WorldId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The services that one node has declared or looked up. Thread-safe. */
public final class ServiceClients {
  private final ControlPlaneClient client;
  private final Map<WorldId, ServiceSpec<?>> declarations = new ConcurrentHashMap<>();

  /** A service that has ended may come back with another shape, and then needs another client. */
  private final Map<Key, ServiceClient> clients = new ConcurrentHashMap<>();

  private record Key(WorldId id, ServiceLayout layout) {}

  public ServiceClients(ControlPlaneClient client) {
    this.client = client;
  }

  /**
   * Returns the first declaration of a service on this node.
   *
   * @throws IllegalArgumentException if that has another shape or type of messages, or only one of
   *     the two has replicas
   */
  public ServiceSpec<?> declare(ServiceSpec<?> spec) {
    ServiceSpec<?> first = declarations.computeIfAbsent(spec.id(), _ -> spec);
    if (!first.shape().equals(spec.shape())
        || !first.messages().equals(spec.messages())
        || first.replicas().isPresent() != spec.replicas().isPresent()) {
      throw declaredOtherwise(first);
    }
    return first;
  }

  private static IllegalArgumentException declaredOtherwise(ServiceSpec<?> first) {
    return new IllegalArgumentException(
        "service %s: this node has already declared it %s replicas, with the shape %s and messages of %s; choose another name"
            .formatted(
                first.id(),
                first.replicas().isPresent() ? "with" : "without",
                first.shape(),
                first.messages().getName()));
  }

  public ServiceClient of(ServiceSpec<?> declaration) {
    return of(
        declaration.id(), ServiceLayout.of(declaration.shape()), () -> ShardMap.of(declaration));
  }

  private ServiceClient of(WorldId id, ServiceLayout layout, Supplier<ShardMap> expected) {
    return clients.computeIfAbsent(
        new Key(id, layout), _ -> ServiceClient.start(client, id, expected.get()));
  }

  /** Returns the client of a service that this node has declared, or else waits until one runs. */
  public CompletableFuture<ServiceClient> find(WorldId id, Class<?> messages) {
    ServiceSpec<?> declared = declarations.get(id);
    if (declared == null) {
      return new ServiceLookup(client, id)
          .find()
          .thenApply(running -> of(id, running.layout(), () -> running))
          // Only then does the first message find the replicas, even if they have just been added.
          .thenCompose(service -> service.world().watch().sync().thenApply(_ -> service));
    }
    return declared.messages().isAssignableFrom(messages)
        ? CompletableFuture.completedFuture(of(declared))
        : CompletableFuture.failedFuture(declaredOtherwise(declared));
  }
}
