/**
 * The state of a mesh, for tools: snapshots, events, the causes of failures, and output.
 *
 * <pre>{@code
 * SystemSnapshot snapshot = mesh.snapshot(SnapshotFilter.all()).join();
 * List<WorldId> live =
 *     snapshot.worlds().stream()
 *         .filter(world -> world.status() instanceof WorldStatus.Live)
 *         .map(WorldSnapshot::world)
 *         .toList();
 * }</pre>
 *
 * <p>{@code io.rankmesh.Mesh} returns these types. They are immutable.
 */
package io.rankmesh.admin;
