package io.rankmesh.cli.run;

import io.rankmesh.Mesh;

/**
 * The mesh of a {@link Run}: its own, or a running one. Once it is open, a driver can connect to
 * it.
 */
sealed interface RunMesh extends Mesh.Provider, AutoCloseable permits OwnMesh, SharedMesh {
  /** Returns the mesh, and blocks while it starts. Call this once. */
  Mesh open();

  @Override
  void close();
}
