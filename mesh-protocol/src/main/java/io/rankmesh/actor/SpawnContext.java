package io.rankmesh.actor;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Point;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.util.Optional;

/**
 * Describes a new actor's place in the mesh: its id, its rank and the shape of its world.
 *
 * @param actor the id of the new actor, such as {@code train[3].trainer[0]}
 * @param shape the shape of its world, or the shards of its service
 * @param members the ranks of the world on which the actor mesh was spawned
 * @param localRank the index of the actor's proc among the procs of its world on its host, from 0.
 *     It stays the same while the proc runs, so it can select a GPU.
 * @param incarnation the incarnation number of the actor's proc, which increases with each restart
 *     of the rank. Use it as a fencing token for external storage.
 * @param ports sends messages by name, and opens ports that receive them
 * @param runtime runs blocking code on threads that belong to the actor
 */
public record SpawnContext(
    ActorId actor,
    Shape shape,
    Slice members,
    int localRank,
    long incarnation,
    Ports ports,
    ActorRuntime runtime) {
  /** Returns the proc that the actor runs on. */
  public ProcId proc() {
    return actor.owner();
  }

  /** Returns the name of the actor mesh. All members have this name, one on each rank. */
  public String meshName() {
    return actor.name();
  }

  /**
   * Returns the rank of the actor in its world, 0..worldSize-1. In a service, that is its shard,
   * which is the same for all replicas.
   */
  public int rank() {
    return proc().rank().value() % shape.size();
  }

  /**
   * Returns the number that tells this member from the other replicas of its shard; 0 if there are
   * none. It stays when the member moves. A shard can give up any replica, also number 0.
   */
  public int replica() {
    return proc().rank().value() / shape.size();
  }

  /** Returns the rank and coordinates of the actor in its world. */
  public Point point() {
    return shape.point(rank());
  }

  /**
   * Returns this actor's position in the cast whose message it is handling now. Empty when the
   * message was sent to this actor alone, and when the actor is not handling a message.
   */
  public Optional<CastPoint> currentCast() {
    return ports.currentCast();
  }

  /** Returns the number of ranks in the actor's world, or of shards in its service. */
  public int worldSize() {
    return shape.size();
  }
}
