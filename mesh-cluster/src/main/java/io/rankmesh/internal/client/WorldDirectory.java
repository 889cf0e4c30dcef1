package io.rankmesh.internal.client;

import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.topology.ActorId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Locates the actors of a world. An actor comes back if its owner is on this node and restarts it,
 * unless its rank is lost for good. Thread-safe.
 */
public final class WorldDirectory implements Directory {
  private final WorldWatch watch;
  private final Map<ActorId, Owner> owners = new ConcurrentHashMap<>();

  /** The owner of an actor mesh that restarts its members. */
  public interface Owner {
    /**
     * Returns whether this owner has started its member on this proc, and knows of no failure
     * since. Thread-safe.
     */
    boolean hasMemberOn(ProcInfo proc);
  }

  WorldDirectory(WorldWatch watch) {
    this.watch = watch;
  }

  /** Lets the messages to a member wait while its owner restarts it. */
  public void register(ActorId member, Owner owner) {
    owners.put(member, owner);
  }

  /**
   * Records that the owner no longer restarts a member. Messages that wait for the member go back
   * to their senders.
   */
  public void unregister(ActorId member, Owner owner, String why) {
    if (owners.remove(member, owner)) {
      Router.get(watch.client().system())
          .outbox()
          .abandon(this, member, new MemberUnavailable(why));
    }
  }

  @Override
  public Location locate(ActorId member) {
    CachedWorld world = watch.state();
    Owner owner = owners.get(member);
    if (owner == null || world.end().isPresent()) {
      return new RankLocations(world).locate(member);
    }
    CachedRank rank = world.rank(member.owner().rank().value());
    return rank.live()
        .filter(owner::hasMemberOn)
        .map(proc -> RankLocations.running(proc, Restart.BY_OWNER))
        .or(() -> finalLoss(world, rank).map(end -> new Location.Gone(end.loss(rank.id()))))
        .orElseGet(() -> new Location.ComingBack(true));
  }

  @Override
  public Optional<?> version() {
    return owners.isEmpty() ? Optional.of(watch.state()) : Optional.empty();
  }

  private static Optional<ProcHealth> finalLoss(CachedWorld world, CachedRank rank) {
    Ranks ranks = new Ranks(List.of(rank.id().rank().value()));
    return rank.loss()
        .filter(end -> RunningRanks.obstacle(world.summary(), ranks, Stream.of(end)).isPresent());
  }

  @Override
  public String whyUnavailable(ActorId member) {
    return new RankLocations(watch.state()).whyUnavailable(member);
  }
}
