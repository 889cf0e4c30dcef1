package io.rankmesh.internal.view;

import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The hosts of a mesh, with the worlds that use them. */
public record HostsView(List<Host> hosts) {
  /** A host. */
  public record Host(String node, List<WorldId> worlds, boolean draining) {}

  public static HostsView of(SystemSnapshot system) {
    Map<String, List<WorldId>> worlds = new TreeMap<>();
    system.idleHosts().forEach(node -> worlds.put(node, new ArrayList<>()));
    system.drainingHosts().forEach(node -> worlds.put(node, new ArrayList<>()));
    for (WorldSnapshot world : system.worlds()) {
      for (HostInfo host : world.hosts()) {
        worlds.computeIfAbsent(host.node(), first -> new ArrayList<>()).add(world.world());
      }
    }
    return new HostsView(
        worlds.entrySet().stream()
            .map(host ->
                new Host(
                    host.getKey(), host.getValue(), system.drainingHosts().contains(host.getKey())))
            .toList());
  }
}
