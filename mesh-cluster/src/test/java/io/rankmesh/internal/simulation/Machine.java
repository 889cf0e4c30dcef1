package io.rankmesh.internal.simulation;

import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Where a host or a control plane node runs. A supervisor starts it again when it has exited. */
final class Machine {
  final boolean isControlPlane;
  final boolean isHost;
  String address;

  /** The machines of its control plane nodes. */
  List<Machine> seeds;

  /** The value of {@code --nodes}. */
  int size;

  Disk disk = new Disk();
  Optional<Node> process = Optional.empty();
  long startsAtSecond;

  /** When the machine disappears for good, without a word. */
  long vanishesAtSecond = Long.MAX_VALUE;

  boolean isCutOff;

  /** Whether the supervisor no longer starts the process. */
  boolean isRetired;

  /** Whether the port is silent, instead of refusing connections, while no process runs. */
  boolean isOff;

  /** A store. Writes are atomic here; {@code StoreHistoriesTest} interrupts them. */
  static final class Disk {
    final Map<Object, StoredData> files = new LinkedHashMap<>();
    FormerCluster former = FormerCluster.NONE;

    /** Whether the store has become a voter of the operator's mesh, and was not replaced since. */
    boolean isIntact;

    void write(StoredData data) {
      files.put(data instanceof Bucket bucket ? bucket.index() : data.getClass(), data);
    }

    boolean isOf(String mesh) {
      return buckets().stream().allMatch(bucket -> bucket.mesh().equals(mesh));
    }

    List<Bucket> buckets() {
      return files.values().stream()
          .filter(Bucket.class::isInstance)
          .map(Bucket.class::cast)
          .toList();
    }
  }

  Machine(boolean isControlPlane, boolean isHost, String address, List<Machine> seeds, int size) {
    this.isControlPlane = isControlPlane;
    this.isHost = isHost;
    this.address = address;
    this.seeds = seeds;
    this.size = size;
  }
}
