package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.cli.client.Connection;
import java.util.function.Function;

/** A running mesh, which other jobs may use too. */
final class SharedMesh implements RunMesh {
  /**
   * Lets a driver's JVM exit when its main method returns, and keeps the mesh usable in its
   * shutdown hooks.
   */
  static final Config CLIENT =
      ConfigFactory.parseString("akka { daemonic = on, jvm-shutdown-hooks = off }");

  private final Config settings;
  private final Connection connection;

  /**
   * @param settings the complete configuration of a client
   * @throws MeshException if no node of the mesh listens
   */
  SharedMesh(Config settings) {
    this.settings = settings;
    this.connection = new Connection(settings);
  }

  @Override
  public Mesh open() {
    return connection.attach();
  }

  /**
   * Gives the driver a client of its own. Closing that ends its jobs and worlds, while the
   * command's client still receives their output.
   */
  @Override
  public Mesh connect(Function<Config, Mesh> attach) {
    return attach.apply(settings);
  }

  @Override
  public void close() {
    connection.close();
  }
}
