/**
 * Computes on the ranks of a world: functions and tasks ({@link io.rankmesh.compute.Compute}),
 * collectives ({@link io.rankmesh.compute.Communicator}) and checkpoints ({@link
 * io.rankmesh.compute.RankContext}).
 *
 * <pre>{@code
 * ValueMesh<Integer> sums =
 *     Compute.on(world).run(rank -> rank.allReduce(rank.index(), Op.SUM)).join();
 * List<Integer> values = sums.values(); // [6, 6, 6, 6] on four ranks
 * }</pre>
 */
package io.rankmesh.compute;
