package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import io.rankmesh.Mesh;

/** The mesh of a {@link Run}: its own, or a running one. */
sealed interface RunMesh extends AutoCloseable permits OwnMesh, SharedMesh {
  /**
   * Returns the settings with which another process attaches to the mesh. They are known before the
   * mesh has started, so that a driver can start at the same time.
   */
  Config client();

  /** Returns the mesh, and blocks while it starts. Call this once. */
  Mesh open();

  @Override
  void close();
}
