package io.rankmesh.cli.world;

import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.view.Words;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.ServiceStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How far some shards of a service are from the numbers of replicas that they should have.
 *
 * @param text such as {@code index, shard 3: 2 of 4 replicas serve}
 * @param obstacles what keeps replicas from serving until someone acts
 */
record ScaleProgress(
    List<ServiceStatus.Shard> shards, String text, List<String> obstacles, boolean isUnderWay) {
  private static final int MAX_OBSTACLES = 5;

  /**
   * @param selected empty for all shards
   */
  static ScaleProgress of(WorldSnapshot world, Optional<Integer> selected) {
    List<ServiceStatus.Shard> shards =
        world.service().orElseThrow().shards().stream()
            .filter(shard -> selected.orElse(shard.index()) == shard.index())
            .toList();
    Map<Integer, String> held = held(world);
    Set<Integer> unstoppable = new HashSet<>();
    for (WorldCause cause : world.problems().others()) {
      if (cause instanceof WorldCause.CannotStop stop) {
        unstoppable.add(stop.proc().rank().value());
      }
    }
    List<String> obstacles = new ArrayList<>();
    boolean isUnderWay = false;
    int wanted = 0;
    int serving = 0;
    int surplus = 0;
    for (ServiceStatus.Shard shard : shards) {
      wanted += shard.wantedReplicas();
      surplus += Math.max(0, shard.replicas().size() - shard.wantedReplicas());
      int own = 0;
      int stuck = 0;
      for (ServiceStatus.Replica replica : shard.replicas()) {
        if (replica.state() == MemberState.SERVING) {
          own++;
        } else if (held.containsKey(replica.rank())) {
          stuck++;
          obstacles.add(
              "replica %s of shard %s %s"
                  .formatted(replica.number(), shard.index(), held.get(replica.rank())));
        }
      }
      serving += Math.min(own, shard.wantedReplicas());
      long lasting =
          shard.replicas().stream().filter(replica -> unstoppable.contains(replica.rank())).count();
      boolean mayShrink = own > 0 && shard.replicas().size() - lasting > shard.wantedReplicas();
      isUnderWay |=
          own + stuck < shard.replicas().size()
              || shard.replicas().size() < shard.wantedReplicas()
              || mayShrink;
    }
    String text =
        "%s%s: %s of %s serving%s"
            .formatted(
                world.world(),
                selected.map(shard -> ", shard " + shard).orElse(""),
                serving,
                Words.count(wanted, "replica"),
                surplus == 0 ? "" : ", and %s to give up".formatted(surplus));
    return new ScaleProgress(
        shards, text, obstacles.stream().limit(MAX_OBSTACLES).toList(), isUnderWay);
  }

  /** Returns the ranks that fail or have no prospect of a place, each with the reason. */
  private static Map<Integer, String> held(WorldSnapshot world) {
    Map<Integer, String> held = new HashMap<>();
    for (WorldCause cause : world.problems().others()) {
      if (cause instanceof WorldCause.Unplaced unplaced && !unplaced.isTemporary()) {
        String why = "has no place, because " + unplaced.reason().explanation(Optional.empty());
        unplaced.ranks().stream().forEach(rank -> held.put(rank, why));
      }
    }
    for (ProcInfo proc : world.procs()) {
      if (MemberState.of(proc) == MemberState.FAILING) {
        held.put(proc.proc().rank().value(), "fails: " + proc.failure().orElseThrow());
      }
    }
    return held;
  }
}
