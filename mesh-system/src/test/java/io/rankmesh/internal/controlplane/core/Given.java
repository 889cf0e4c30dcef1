package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.JVM;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Creates hosts, procs and requests for tests. Each proc has its own node and a known address. */
final class Given {
  public static final Duration GRACE_PERIOD = Duration.ofSeconds(5);
  private static final AtomicLong REQUESTS = new AtomicLong();

  private Given() {}

  static HostNode poolHost(String node) {
    return host(node, Optional.empty());
  }

  static HostNode dedicatedHost(String node, WorldId world, int rank) {
    return host(node, Optional.of(HostId.of(world, rank)));
  }

  private static HostNode host(String node, Optional<HostId> dedicated) {
    return new HostNode(node, new Incarnation(1, 1), dedicated, new ProcAddress("agent-" + node));
  }

  /** Returns the next incarnation of a host, at the same address. */
  static HostNode anotherLife(HostNode host) {
    Incarnation next =
        new Incarnation(host.incarnation().number() + 1, host.incarnation().nodeUid() + 1);
    return new HostNode(host.node(), next, host.dedicated(), host.agent());
  }

  /** Returns the node in its default incarnation. */
  static ClusterNode node(String address) {
    return new ClusterNode(address, 1);
  }

  static WorldRequest spec(WorldId world, int size, int procsPerHost) {
    return worldSpec(world, Shape.of(size), procsPerHost, JVM, Labels.none());
  }

  /** Returns a request with a unique id. Lost ranks are not restarted. */
  static WorldRequest worldSpec(
      WorldId world, Shape shape, int procsPerHost, Environment environment, Labels labels) {
    String request = "request " + REQUESTS.incrementAndGet();
    return new WorldRequest(
        new WorldUid(request),
        world,
        shape,
        procsPerHost,
        environment,
        labels,
        Labels.none(),
        new Recovery.Evict(),
        ProcLifecycle.MANAGED_BY_SYSTEM,
        GRACE_PERIOD,
        Optional.empty());
  }

  /** Returns a request whose lost ranks are restarted up to twice in a minute. */
  static WorldRequest respawning(WorldId world, int size, int procsPerHost) {
    return with(
        spec(world, size, procsPerHost), new Recovery.Respawn(2, Duration.ofMinutes(1), false));
  }

  static WorldRequest with(WorldRequest spec, Recovery recovery) {
    return with(spec, recovery, spec.procLabels(), spec.lifecycle());
  }

  static WorldRequest with(WorldRequest spec, ProcLifecycle lifecycle) {
    return with(spec, spec.recovery(), spec.procLabels(), lifecycle);
  }

  static WorldRequest with(WorldRequest spec, Labels procLabels) {
    return with(spec, spec.recovery(), procLabels, spec.lifecycle());
  }

  private static WorldRequest with(
      WorldRequest spec, Recovery recovery, Labels procLabels, ProcLifecycle lifecycle) {
    return new WorldRequest(
        spec.uid(),
        spec.world(),
        spec.shape(),
        spec.procsPerHost(),
        spec.environment(),
        spec.labels(),
        procLabels,
        recovery,
        lifecycle,
        spec.gracePeriod(),
        spec.creator());
  }

  /** Returns the request of a client whose subscription keeps the world running. */
  static WorldRequest withGracePeriod(WorldRequest spec, Duration gracePeriod) {
    return new WorldRequest(
        spec.uid(),
        spec.world(),
        spec.shape(),
        spec.procsPerHost(),
        spec.environment(),
        spec.labels(),
        spec.procLabels(),
        spec.recovery(),
        spec.lifecycle(),
        gracePeriod,
        spec.creator());
  }

  static WorldRequest ownedBy(ProcAddress owner, WorldRequest spec) {
    return new WorldRequest(
        spec.uid(),
        spec.world(),
        spec.shape(),
        spec.procsPerHost(),
        spec.environment(),
        spec.labels(),
        spec.procLabels(),
        spec.recovery(),
        spec.lifecycle(),
        spec.gracePeriod(),
        Optional.of(owner));
  }

  static String ownNode(ProcId proc) {
    return "node-" + proc;
  }

  static ProcAddress address(ProcId proc, long incarnation) {
    return new ProcAddress("agent-" + proc + "-" + incarnation);
  }

  static JoinRequest request(ProcId proc, long incarnation, String node) {
    return request(proc, new Incarnation(incarnation, 1), node, ProcLifecycle.MANAGED_BY_SYSTEM);
  }

  static JoinRequest request(
      ProcId proc, Incarnation incarnation, String node, ProcLifecycle lifecycle) {
    return new JoinRequest(
        proc,
        incarnation,
        node,
        100 + proc.rank().value(),
        address(proc, incarnation.number()),
        Labels.none(),
        lifecycle);
  }

  static ProcExit exit(int code) {
    return new ProcExit(new ProcExit.Outcome.Exited(code), List.of());
  }
}
