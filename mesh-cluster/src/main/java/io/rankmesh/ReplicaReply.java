package io.rankmesh;

/**
 * The result of one replica, from {@link Ask#gatherReplicas}.
 *
 * @param shard the position of its shard in the mesh or slice that was asked
 * @param replica its number within that shard, for {@link ActorMesh#replica}
 */
public record ReplicaReply<R>(int shard, int replica, Reply<R> reply) {}
