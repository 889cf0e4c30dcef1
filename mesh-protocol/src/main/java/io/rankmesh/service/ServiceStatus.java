package io.rankmesh.service;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.service.ShardMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Where the ranks of a service run, what they wait for, and how much room their nodes have.
 *
 * @param shards all shards, in order
 * @param nodes the nodes that may run the service, by address; empty if the control plane could not
 *     be asked
 */
@ApiMayChange
public record ServiceStatus(List<Shard> shards, List<ServiceNode> nodes) {

  public ServiceStatus {
    shards = List.copyOf(shards);
    nodes = List.copyOf(nodes);
  }

  /**
   * One shard of a service.
   *
   * @param index its position in the service's shape
   * @param wantedReplicas how many replicas it should have
   * @param isOverridden whether {@code MeshAdmin.setReplicas} has set that number, instead of the
   *     declarations
   * @param replicas those that it has, which are more while it gives some up
   */
  public record Shard(
      int index,
      ShardHealth health,
      int wantedReplicas,
      boolean isOverridden,
      List<Replica> replicas) {
    public Shard {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * One replica of a shard.
   *
   * @param number tells it from the other replicas of its shard. A shard that has given some up may
   *     have gaps in these numbers.
   * @param rank its rank in the service's world, by which it can be restarted or moved
   * @param node where its member runs or loads; empty if it has none
   * @param zone the zone of that node
   * @param waitsFor why it has no place, or why its move or restart is held up
   */
  public record Replica(
      int number,
      int rank,
      MemberState state,
      Optional<String> node,
      Optional<String> zone,
      Optional<WaitReason> waitsFor) {}

  /**
   * Describes the service that runs in this world.
   *
   * @hidden
   */
  @InternalApi
  public static ServiceStatus of(WorldSnapshot world) {
    Map<Integer, ProcInfo> procs = new HashMap<>();
    world.procs().forEach(proc -> procs.put(proc.proc().rank().value(), proc));
    Map<String, String> zones = new HashMap<>();
    world.nodes().forEach(node -> node.zone().ifPresent(zone -> zones.put(node.node(), zone)));
    Map<Integer, WaitReason> waits = waits(world.problems().others());
    ShardMap shards = ShardMap.of(world);
    IntFunction<Replica> replica =
        rank -> {
          Optional<ProcInfo> proc = Optional.ofNullable(procs.get(rank));
          return new Replica(
              shards.layout().replicaOf(rank),
              rank,
              proc.map(MemberState::of).orElse(MemberState.MISSING),
              proc.map(ProcInfo::node),
              proc.map(ProcInfo::node).map(zones::get),
              Optional.ofNullable(waits.get(rank)));
        };
    return new ServiceStatus(
        IntStream.range(0, shards.layout().shards())
            .mapToObj(
                index -> shard(shards, index, shards.ranksOf(index).mapToObj(replica).toList()))
            .toList(),
        world.nodes());
  }

  private static Map<Integer, WaitReason> waits(List<WorldCause> causes) {
    Map<Integer, WaitReason> waits = new HashMap<>();
    for (WorldCause cause : causes) {
      if (cause instanceof WorldCause.Unplaced unplaced) {
        unplaced.ranks().stream().forEach(rank -> waits.put(rank, unplaced.reason()));
      } else if (cause instanceof WorldCause.MoveDelayed delayed) {
        delayed.ranks().stream().forEach(rank -> waits.put(rank, delayed.reason()));
      }
    }
    return waits;
  }

  private static Shard shard(ShardMap shards, int index, List<Replica> replicas) {
    long serving = replicas.stream().filter(each -> each.state() == MemberState.SERVING).count();
    int wanted = shards.wanted(index);
    boolean isOverridden =
        shards.table().filter(table -> table.requested().get(index) > 0).isPresent();
    return new Shard(index, ShardHealth.of(serving, wanted), wanted, isOverridden, replicas);
  }

  /** Returns the health of the worst shard. */
  public ShardHealth health() {
    return shards.stream().map(Shard::health).max(Comparator.naturalOrder()).orElseThrow();
  }
}
