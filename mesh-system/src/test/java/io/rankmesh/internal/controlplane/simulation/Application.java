package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The services that all hosts declare, if any, and what goes wrong when their ranks load. */
final class Application {
  final List<Service> services = new ArrayList<>();

  /** The version of the hosts that start from now on. */
  int version = 1;

  int brokenVersion = -1;
  int corruptRank = -1;

  /** The probability that any other load fails, and also that it hangs. */
  double flakiness;

  /** The probability that a member which should stop is in a handler that ignores interrupts. */
  double stickiness;

  /** When loads stop failing, and the loads and handlers that hang return. */
  long healsAt;

  /** The capacities from which each new host gets one. */
  List<Long> capacities = List.of(0L);

  /** The number of zones over which hosts are spread at random; 0 if they have none. */
  int zones;

  /** How many loads have begun. */
  int loads;

  /** How many loads have begun on a host that did not have the files. */
  int coldLoads;

  /** Whether the services with a preparation keep their shards on the disks of the machines. */
  boolean hasDisks;

  /** How long replicas wait for their node. */
  long returnTimeout;

  /** The fault that never ends, once it has begun. */
  LastingFault lasting = new LastingFault.None();

  /** Is told of each load that begins. */
  Consumer<Load> onLoad = load -> {};

  private final Mesh mesh;
  private final Map<String, Machine> machines = new HashMap<>();

  /** What outlasts the restart of a node. */
  record Machine(HostResources resources, Map<WorldId, Set<Integer>> disk) {}

  /** A declaration. Those of the releases differ only in their replicas. */
  record Service(
      WorldId id,
      ServiceLayout layout,
      boolean hasPreparation,
      PerShard bytes,
      Optional<PerShard> replicas) {
    long bytesOf(int rank) {
      return bytes.get(layout.shardOf(rank));
    }

    boolean areReplicas(int rank, int other) {
      return layout.shardOf(rank) == layout.shardOf(other);
    }

    Service withReplicas(Optional<PerShard> others) {
      return new Service(id, layout, hasPreparation, bytes, others);
    }
  }

  record Load(SimulatedHost host, WorldId service, int shard) {}

  Application(Mesh mesh) {
    this.mesh = mesh;
  }

  /**
   * Returns how many of the smallest shards of all services it takes to fill the room of a shard.
   */
  int smallShardsIn(long bytes) {
    long[] sizes =
        services.stream()
            .flatMapToLong(it -> IntStream.range(0, it.layout.shards()).mapToLong(it.bytes::get))
            .sorted()
            .toArray();
    int count = 1;
    for (long sum = sizes[0]; sum < bytes; count++) {
      sum += sizes[count];
    }
    return count;
  }

  /** Returns the declaration of the hosts that start from now on. */
  Service service(WorldId id) {
    return services.stream().filter(service -> service.id().equals(id)).findAny().orElseThrow();
  }

  /** Returns the machine of a node that starts. It is sometimes replaced by an empty one. */
  Machine machineAt(String place) {
    if (!hasDisks || (mesh.clock.now() < healsAt && mesh.clock.chance(0.15))) {
      machines.remove(place);
    }
    return machines.computeIfAbsent(place, first -> new Machine(newResources(), new HashMap<>()));
  }

  private HostResources newResources() {
    if (services.isEmpty()) {
      return HostResources.NONE;
    }
    Optional<String> zone =
        zones == 0 ? Optional.empty() : Optional.of("z" + mesh.clock.between(1, zones));
    return new HostResources(zone, mesh.clock.any(capacities));
  }

  long millisToLoad() {
    loads++;
    if (mesh.clock.now() < healsAt && mesh.clock.chance(flakiness)) {
      mesh.seen.add("load hangs");
      return healsAt - mesh.clock.now();
    }
    return mesh.clock.between(1, mesh.clock.any(List.of(100, 3_000, 20_000)));
  }

  long millisToDelete() {
    return mesh.clock.between(1, mesh.clock.any(List.of(100, 4_000, 15_000)));
  }

  boolean fails(int hostVersion, int rank) {
    return mesh.clock.now() < healsAt
        && (hostVersion == brokenVersion || rank == corruptRank || mesh.clock.chance(flakiness));
  }

  /** Returns when the handler of a member that should stop now returns; 0 if it is not stuck. */
  long stuckUntil() {
    long now = mesh.clock.now();
    return now < healsAt && mesh.clock.chance(stickiness) ? mesh.clock.between(now, healsAt) : 0;
  }
}
