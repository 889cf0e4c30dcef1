package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.service.ServiceStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Checks that no single step could improve the placement of a service, in a mesh that has been
 * quiet for a long time. It looks at the hosts, and shares no code with the allocator.
 */
final class BalanceChecker {
  private final Mesh mesh;
  private final Application.Service service;
  private final ServiceStatus status;
  private final List<SimulatedHost> hosts;

  BalanceChecker(Mesh mesh, WorldSnapshot world, List<SimulatedHost> hosts) {
    this.mesh = mesh;
    this.service = mesh.application.service(world.world());
    this.status = world.service().orElseThrow();
    this.hosts = hosts;
  }

  void run() {
    for (int shard = 0; shard < service.layout().shards(); shard++) {
      for (SimulatedHost to : hosts) {
        if (!hostsOf(shard).contains(to)) {
          checkNoStepTo(to, shard);
        }
      }
    }
  }

  private void checkNoStepTo(SimulatedHost to, int shard) {
    long free = capacity(to) - used(to);
    check(free >= 0, "%s has too many ranks: %s", to, to.procs());
    long bytes = service.bytesOf(shard);
    boolean hasRoom = bytes <= free;
    int replicas = hostsOf(shard).size();
    if (replicas < status.shards().get(shard).wantedReplicas()) {
      check(!hasRoom, "shard %s of %s lacks a replica, but %s has room", shard, service.id(), to);
      long surplus =
          on(to).stream()
              .filter(other -> hostsOf(other).size() > replicas + 1)
              .mapToLong(service::bytesOf)
              .sum();
      check(
          free + surplus < bytes,
          "shard %s of %s has %s replicas, and %s keeps one of a shard with more",
          shard,
          service.id(),
          replicas,
          to);
    }
    for (SimulatedHost from : hasRoom ? hostsOf(shard) : List.<SimulatedHost>of()) {
      long zoneGain = inZoneOf(from, shard, from) - inZoneOf(to, shard, from);
      check(
          zoneGain <= 0,
          "shard %s of %s could leave the zone of %s for %s",
          shard,
          service.id(),
          from,
          to);
      check(
          zoneGain < 0
              || !evensOut(from, to)
              || mesh.checker.replicas.mayRestrainBalance(service.id(), shard),
          "not balanced: %s, but %s has %s",
          from.procs(),
          to,
          to.procs());
    }
  }

  /** Equal ranks on equal hosts have one best balance. Any others must be even to within a rank. */
  private boolean evensOut(SimulatedHost from, SimulatedHost to) {
    long largest = service.bytes().max();
    int gap = on(from).size() - on(to).size();
    if (largest == 0) {
      return gap > 1 || (gap == 1 && from.procs().size() - to.procs().size() > 1);
    } else if (largest == service.bytes().min() && capacity(from) == capacity(to)) {
      return gap > 1 || (gap == 1 && used(from) - used(to) >= 2 * largest);
    }
    ToLongFunction<SimulatedHost> own = host -> on(host).stream().mapToLong(service::bytesOf).sum();
    double fairShare =
        (double) hosts.stream().mapToLong(own).sum()
            / hosts.stream().mapToLong(BalanceChecker::capacity).sum();
    double margin = 1.25 * largest;
    boolean isUnfair =
        own.applyAsLong(from) > fairShare * capacity(from) + margin
            && own.applyAsLong(to) < fairShare * capacity(to) - margin;
    return isUnfair
        || Stream.<ToLongFunction<SimulatedHost>>of(own, this::used)
            .allMatch(load ->
                (load.applyAsLong(to) + largest) * capacity(from)
                    <= (load.applyAsLong(from) - largest) * capacity(to));
  }

  private static long capacity(SimulatedHost host) {
    return host.services.resources.capacityBytes();
  }

  private long used(SimulatedHost host) {
    return host.procs().stream()
        .mapToLong(proc -> mesh.application.service(proc.id().world()).bytesOf(proc.rank()))
        .sum();
  }

  /** Returns the shards that run on a host. */
  private List<Integer> on(SimulatedHost host) {
    return host.procs().stream()
        .filter(proc -> proc.id().world().equals(service.id()))
        .map(proc -> service.layout().shardOf(proc.rank()))
        .toList();
  }

  private List<SimulatedHost> hostsOf(int shard) {
    return hosts.stream().filter(host -> on(host).contains(shard)).toList();
  }

  /** Returns how many replicas, apart from that on {@code from}, are in the zone of a host. */
  private long inZoneOf(SimulatedHost host, int shard, SimulatedHost from) {
    Optional<String> zone = host.services.resources.zone();
    return hostsOf(shard).stream()
        .filter(other ->
            other != from && zone.isPresent() && zone.equals(other.services.resources.zone()))
        .count();
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
