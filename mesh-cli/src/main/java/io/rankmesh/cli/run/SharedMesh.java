package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.options.NodeOptions;

/** A running mesh, which other jobs may use too. */
final class SharedMesh implements RunMesh {
  private final Connection connection;
  private final Config client;
  private final Mesh mesh;

  /**
   * Attaches to the mesh.
   *
   * @param settings the complete configuration of a client
   * @throws MeshException if the mesh does not reply
   */
  SharedMesh(Config settings) {
    this.connection = new Connection(settings);
    this.client =
        settings.withValue(NodeOptions.SEEDS, ConfigValueFactory.fromIterable(connection.seeds()));
    try {
      this.mesh = connection.attach();
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  @Override
  public Config client() {
    return client;
  }

  @Override
  public Mesh open() {
    return mesh;
  }

  @Override
  public void close() {
    connection.close();
  }
}
