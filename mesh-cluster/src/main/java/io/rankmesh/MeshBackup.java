package io.rankmesh;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.store.Backups;
import io.rankmesh.internal.store.StoreDirectory;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Creates a new mesh from a {@linkplain MeshAdmin#backup backup}, or from the surviving store of a
 * broken mesh. That is also how the number of control plane nodes is changed.
 */
public final class MeshBackup {
  private MeshBackup() {}

  /**
   * What a restore has written.
   *
   * @param mesh the id of the new mesh
   * @param worlds the worlds that continue. Each treats its ranks as lost, and so restarts them
   *     only if it has {@link WorldSpec#withRespawn} or {@link WorldSpec#withRestartAll}.
   * @param leftOut the names of the other worlds, each with the reason
   * @param hosts the addresses of the old hosts that had ranks. No rank is replaced until its host
   *     is known to have exited, or its lease must have expired.
   */
  public record Restored(
      String mesh, List<WorldId> worlds, Map<String, String> leftOut, List<String> hosts) {}

  /**
   * Writes the store of one control plane node of a new mesh, which has a new id and the old
   * worlds. The other nodes start with empty stores. Blocks, and neither changes the source nor
   * contacts its mesh.
   *
   * @param source a backup, or the directory of a store
   * @param store a directory that is empty or does not exist
   * @param nodes the number of control plane nodes of the new mesh, 1 to 99
   * @throws MeshException if the source or the directory can't be used
   * @throws IllegalArgumentException if {@code nodes} is out of range
   */
  public static Restored restore(Path source, Path store, int nodes) {
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    DiscoverySettings.NODES,
                    nodes,
                    "akka.loglevel",
                    "OFF",
                    "akka.stdout-loglevel",
                    "OFF"))
            .withFallback(ConfigFactory.defaultReference());
    int size = DiscoverySettings.nodes(config);
    ActorSystem<Void> serializers = ActorSystem.create(Behaviors.empty(), "mesh-restore", config);
    try {
      return new Backups(serializers).restore(source, store, size);
    } catch (IOException e) {
      throw new MeshException(
          "%s can't be restored into %s: %s".formatted(source, store, StoreDirectory.reason(e)));
    } finally {
      serializers.terminate();
    }
  }
}
