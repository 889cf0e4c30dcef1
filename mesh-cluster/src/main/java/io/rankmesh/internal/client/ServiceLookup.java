package io.rankmesh.internal.client;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a service runs, for a node that has not declared it. The node may have started before
 * those of the service, or before the control plane.
 */
public final class ServiceLookup implements Goal<Optional<WorldSnapshot>, ShardMap> {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceLookup.class);

  private static final Duration LONG_WAIT = Duration.ofSeconds(10);

  private final ControlPlaneClient client;
  private final WorldId id;
  private final Instant since = WallClock.now();
  private boolean hasWarned;

  public ServiceLookup(ControlPlaneClient client, WorldId id) {
    this.client = client;
    this.id = id;
  }

  /**
   * Returns the shards of the service. Fails with {@link MeshException} if there is none in time.
   */
  public CompletableFuture<ShardMap> find() {
    return WorldWaiter.poll(client, this, () -> client.snapshot(id));
  }

  @Override
  public WaitLimits limits() {
    return WaitLimits.total(client.settings().createWorldTimeout());
  }

  @Override
  public Verdict<ShardMap> judge(Optional<WorldSnapshot> state, Instant now) {
    Optional<WorldSnapshot> world =
        state.filter(found -> found.shape().isKnown() && !found.isStopping());
    if (world.isEmpty()) {
      if (!hasWarned && now.isAfter(since.plus(LONG_WAIT))) {
        hasWarned = true;
        LOG.warn("service {}: still waiting for a node to declare it", id);
      }
      return new Verdict.Pending<>(id);
    } else if (!Environment.Service.LABEL.matches(world.get().labels())) {
      return new Verdict.Failed<>(
          "service %s: a world that is not a service has this name; look it up with Mesh.world"
              .formatted(id));
    }
    ShardMap shards = ShardMap.of(world.get());
    return shards.layout().foreignReplicas().isPresent()
        ? new Verdict.Failed<>("service %s: %s".formatted(id, ServiceLayout.FOREIGN_REPLICAS))
        : new Verdict.Reached<>(shards);
  }

  @Override
  public Optional<String> onReadFailure(String cause, Optional<Timeout> expired) {
    return expired.map(_ -> "service %s: can't be looked up: %s".formatted(id, cause));
  }

  @Override
  public String timedOut(Timeout expired, Optional<WorldSnapshot> state) {
    return "service %s: no node has declared it within %s s (mesh.client.create-world-timeout); check its name with `%s`, and start a node that declares it"
        .formatted(id, expired.after().toSeconds(), client.commands().line("world list"));
  }
}
