package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.Environment;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Describes a world. By default, each rank is a JVM on its own host, and is not restarted. */
public final class WorldBuilder {
  private static final AtomicLong REQUESTS = new AtomicLong();

  private final WorldId name;
  private Shape shape = Shape.of(1);
  private int ranksPerHost = 1;
  private Environment environment = Scene.JVM;
  private Labels labels = Labels.none();
  private Labels procLabels = Labels.none();
  private Recovery recovery = new Recovery.Evict();
  private ProcLifecycle lifecycle = ProcLifecycle.MANAGED_BY_SYSTEM;
  private Duration gracePeriod = Given.GRACE_PERIOD;
  private Optional<ProcAddress> owner = Optional.empty();

  WorldBuilder(WorldId name) {
    this.name = name;
  }

  public WorldBuilder ranks(int count) {
    return shape(Shape.of(count));
  }

  public WorldBuilder maxRestartsPerMinute(int limit) {
    return recovery(new Recovery.Respawn(limit, Duration.ofMinutes(1), /* isJoint= */ false));
  }

  /** All ranks restart if one is lost. */
  WorldBuilder maxJointRestartsPerMinute(int limit) {
    return recovery(new Recovery.Respawn(limit, Duration.ofMinutes(1), /* isJoint= */ true));
  }

  WorldBuilder shape(Shape shape) {
    this.shape = shape;
    return this;
  }

  WorldBuilder perHost(int ranksPerHost) {
    this.ranksPerHost = ranksPerHost;
    return this;
  }

  WorldBuilder running(Environment environment) {
    this.environment = environment;
    return this;
  }

  WorldBuilder labels(Labels labels) {
    this.labels = labels;
    return this;
  }

  WorldBuilder procLabels(Labels procLabels) {
    this.procLabels = procLabels;
    return this;
  }

  WorldBuilder recovery(Recovery recovery) {
    this.recovery = recovery;
    return this;
  }

  WorldBuilder lifecycle(ProcLifecycle lifecycle) {
    this.lifecycle = lifecycle;
    return this;
  }

  WorldBuilder gracePeriod(Duration gracePeriod) {
    this.gracePeriod = gracePeriod;
    return this;
  }

  /** The world runs only as long as the subscription of this client. */
  WorldBuilder ownedBy(ProcAddress client) {
    this.owner = Optional.of(client);
    return this;
  }

  /** Returns a request with a unique id. */
  public WorldRequest request() {
    WorldUid uid = new WorldUid("request " + REQUESTS.incrementAndGet());
    return new WorldRequest(
        uid,
        name,
        shape,
        ranksPerHost,
        environment,
        labels,
        procLabels,
        recovery,
        lifecycle,
        gracePeriod,
        owner);
  }
}
