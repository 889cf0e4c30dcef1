package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Gives copies of stored records to the first hosts of each world, and reads them again. */
final class HostCopies {
  private static final int COPIES = 3;
  private static final long TIMEOUT = 1_000;

  private final Mesh mesh;
  private final Map<WorldId, List<SimulatedHost>> holders = new HashMap<>();

  HostCopies(Mesh mesh) {
    this.mesh = mesh;
  }

  /** Returns the hosts that were given the last record of the world. */
  private List<SimulatedHost> holders(WorldId world) {
    return holders.getOrDefault(world, List.of());
  }

  void send(Node from, Collection<WorldRecord> records) {
    for (WorldRecord record : records) {
      if (record instanceof WorldRecord.Created created && !created.hosts().isEmpty()) {
        holders.put(
            record.world(),
            created.hosts().stream()
                .limit(COPIES)
                .map(host -> mesh.hosts.get(host.host().incarnation().nodeUid()))
                .filter(Objects::nonNull)
                .toList());
      }
      holders(record.world())
          .forEach(host -> mesh.network.send(from, host.node, () -> host.keep(record)));
    }
  }

  /** Asks all reachable hosts. Continues when they have answered or the timeout has expired. */
  void collect(Node node, Consumer<List<WorldRecord>> then) {
    List<SimulatedHost> waiting = new ArrayList<>();
    for (Member member : mesh.cluster.members()) {
      if (member.node.role == Node.Role.HOST && !member.isUnreachable()) {
        waiting.add(mesh.hosts.get(member.node.id.uid()));
      }
    }
    List<WorldRecord> found = new ArrayList<>();
    boolean[] isOver = {false};
    Runnable finish =
        () -> {
          if (!isOver[0]) {
            isOver[0] = true;
            then.accept(found);
          }
        };
    for (SimulatedHost host : List.copyOf(waiting)) {
      mesh.network.send(
          node,
          host.node,
          () -> {
            List<WorldRecord> records = host.records();
            mesh.network.send(
                host.node,
                node,
                () -> {
                  found.addAll(records);
                  waiting.remove(host);
                  if (waiting.isEmpty()) {
                    finish.run();
                  }
                });
          });
    }
    node.later(waiting.isEmpty() ? 0 : TIMEOUT, finish);
  }
}
