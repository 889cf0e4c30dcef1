/**
 * The declaration and the state of a service: a fixed number of shards that the mesh spreads over
 * the nodes of a cluster, and keeps running.
 *
 * <p>A {@link io.rankmesh.service.ServiceSpec} declares a service, with the {@link
 * io.rankmesh.service.Preparation} that loads a shard and the {@link
 * io.rankmesh.service.LocalShards} that a node keeps on its disk. Pass it to {@code Mesh.service}.
 * A {@link io.rankmesh.service.ServiceStatus} shows where the shards run, and a {@link
 * io.rankmesh.service.WaitReason} why one of them waits.
 *
 * <pre>{@code
 * ServiceSpec<Greet> spec =
 *     ServiceSpec.of("greeter", "shard=2", Greet.class, behavior)
 *         .withReplicas(2)
 *         .withMemoryPerRank(1 << 20);
 * }</pre>
 */
package io.rankmesh.service;
