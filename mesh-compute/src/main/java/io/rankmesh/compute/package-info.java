/**
 * Computes on the ranks of a world: functions and tasks ({@link io.rankmesh.compute.Compute}),
 * collectives ({@link io.rankmesh.compute.Communicator}) and checkpoints ({@link
 * io.rankmesh.compute.RankContext}). Uses only the public API of the mesh.
 */
package io.rankmesh.compute;
