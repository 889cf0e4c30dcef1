package io.rankmesh.report;

import io.rankmesh.admin.NodeVersion;
import io.rankmesh.admin.SystemSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The versions of the control plane nodes and hosts, for following a rolling upgrade. */
final class VersionsReport {
  /** Maximum number of hosts that are listed for a version. */
  private static final int MAX_HOSTS = 8;

  private VersionsReport() {}

  /**
   * Returns a line for each version if there are several, such as {@code 0.1.0 control plane:
   * 10.0.0.1:25520; hosts: 10.0.0.7:25520, 10.0.0.8:25520}.
   */
  static List<String> lines(SystemSnapshot system) {
    Map<String, List<NodeVersion>> byVersion =
        nodes(system).stream()
            .collect(
                Collectors.groupingBy(NodeVersion::version, TreeMap::new, Collectors.toList()));
    return byVersion.entrySet().stream()
        .filter(entry -> byVersion.size() > 1)
        .map(entry -> entry.getKey() + "  " + text(entry.getValue()))
        .toList();
  }

  private static List<NodeVersion> nodes(SystemSnapshot system) {
    return system.nodes().orElse(List.of());
  }

  private static String text(List<NodeVersion> nodes) {
    Map<Boolean, List<String>> addresses =
        nodes.stream()
            .collect(
                Collectors.partitioningBy(
                    NodeVersion::isControlPlane,
                    Collectors.mapping(node -> Words.address(node.node()), Collectors.toList())));
    List<String> parts = new ArrayList<>();
    if (!addresses.get(true).isEmpty()) {
      parts.add("control plane: " + String.join(", ", addresses.get(true)));
    }
    List<String> hosts = addresses.get(false);
    if (!hosts.isEmpty()) {
      String more = hosts.size() > MAX_HOSTS ? " and " + (hosts.size() - MAX_HOSTS) + " more" : "";
      parts.add(hosts.stream().limit(MAX_HOSTS).collect(Collectors.joining(", ", "hosts: ", more)));
    }
    return String.join("; ", parts);
  }

  static List<Json> json(SystemSnapshot system) {
    return nodes(system).stream()
        .map(
            node ->
                new Json()
                    .with("node", node.node())
                    .with("controlPlane", node.isControlPlane())
                    .with("version", node.version()))
        .toList();
  }
}
