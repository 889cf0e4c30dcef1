package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.service.Confirmations.Step;
import io.rankmesh.internal.controlplane.core.service.allocation.Plan;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport.Deletable;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when hosts delete the files of obsolete shards. Each deletion waits until its host is
 * free to begin it, and then for {@link Confirmations} from that host and those of the replicas
 * that serve.
 *
 * <p>Unlike a stop, a deletion can always be left for later, so its permit expires. The expiry is a
 * time on the host's own clock, shortly after one that the host has reported. However long the
 * permit is under way, a deletion therefore begins soon after the decision, or not at all.
 */
public final class Deletions {
  private final MeshState state;
  private final Confirmations confirmations;

  /**
   * Lets a host delete the files of shards.
   *
   * @param expiryNanos empty for a host whose version does not let deletions expire
   */
  public record Permit(Set<Integer> shards, Optional<Long> expiryNanos) {}

  Deletions(MeshState state, Confirmations confirmations) {
    this.state = state;
    this.confirmations = confirmations;
  }

  /** Returns the deletions that may begin now, and asks for the confirmation of the next ones. */
  Map<HostNode, Permit> confirmed(WorldState world, Plan plan, Instant now) {
    Map<HostNode, Permit> permits = new HashMap<>();
    plan.obsolete()
        .forEach((host, obsolete) -> {
          Optional<Deletable> deletable =
              ServiceMembers.of(world).on(host).orElseThrow().deletable();
          Set<Integer> shards = deletable.map(free -> next(obsolete, free)).orElse(obsolete);
          if (!shards.isEmpty() && isConfirmed(world, host, shards, now)) {
            permits.put(host, new Permit(shards, deletable.map(this::expiryNanos)));
          }
        });
    return permits;
  }

  /** Returns at most one shard, because the one after it would have to wait on the host. */
  private static Set<Integer> next(Set<Integer> obsolete, Deletable free) {
    return obsolete.stream().filter(free.shards()::contains).limit(1).collect(Collectors.toSet());
  }

  private boolean isConfirmed(WorldState world, HostNode host, Set<Integer> shards, Instant now) {
    Set<HostNode> hosts = new HashSet<>(Set.of(host));
    RankSet replicas =
        RankSet.of(shards.stream().flatMapToInt(ServiceMembers.of(world).shards()::ranksOf));
    world.ranks().get(replicas).stream()
        .filter(ServiceMembers.of(world)::isServing)
        .forEach(replica -> hosts.add(replica.host().orElseThrow()));
    return confirmations
        .missing(world, new Step.Deletion(world.id(), host, shards), hosts, now)
        .isEmpty();
  }

  /**
   * Allows for the delay of the host's report, for that of a round, which is as long, and for
   * writes that are not slow. A permit that comes too late is repeated with the confirmation.
   */
  private long expiryNanos(Deletable free) {
    Duration time = state.limits().slowWrite().plus(Services.planningDelay(state).multipliedBy(2));
    return free.followedAtNanos() + time.toNanos();
  }
}
