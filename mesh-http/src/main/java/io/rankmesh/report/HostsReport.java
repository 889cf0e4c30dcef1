package io.rankmesh.report;

import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The report of the hosts of a mesh, with the worlds that use them. */
public final class HostsReport {
  private HostsReport() {}

  public static Report of(SystemSnapshot snapshot) {
    Map<String, List<WorldId>> hosts = new TreeMap<>();
    snapshot.idleHosts().forEach(node -> hosts.put(node, List.of()));
    for (WorldSnapshot world : snapshot.worlds()) {
      for (HostInfo host : world.hosts()) {
        hosts.computeIfAbsent(host.node(), first -> new ArrayList<>()).add(world.world());
      }
    }
    snapshot.drainingHosts().forEach(node -> hosts.putIfAbsent(node, List.of()));
    Table table = new Table("NODE", "WORLDS");
    List<Json> json = new ArrayList<>();
    hosts.forEach(
        (node, worlds) -> {
          boolean isDraining = snapshot.drainingHosts().contains(node);
          String names = worlds.stream().map(WorldId::name).collect(Collectors.joining(", "));
          table.row(isDraining ? node + " (draining)" : node, worlds.isEmpty() ? "-" : names);
          json.add(
              new Json().with("node", node).with("worlds", worlds).with("draining", isDraining));
        });
    return new Report(
        hosts.isEmpty() ? "there are no hosts" : table.text(), new Json().with("hosts", json));
  }
}
