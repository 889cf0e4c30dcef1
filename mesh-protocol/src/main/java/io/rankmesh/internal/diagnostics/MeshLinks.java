package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of the network links of a mesh, as reported by hosts and by procs in their own JVM.
 * Procs inside a host's JVM share the links of the host. Programs that do not join the mesh have no
 * links.
 *
 * @param nodes reports from the nodes, sorted by address
 * @param unresponsive addresses of nodes that did not reply, sorted
 * @param timeout time that nodes had to reply
 */
public record MeshLinks(List<NodeLinks> nodes, List<String> unresponsive, Duration timeout) {
  /** Creates the result of a query to the nodes with the given addresses. */
  public static MeshLinks of(Set<String> asked, Collection<NodeLinks> replies, Duration timeout) {
    Set<String> replied = replies.stream().map(NodeLinks::node).collect(Collectors.toSet());
    return new MeshLinks(
        replies.stream().sorted(Comparator.comparing(NodeLinks::node)).toList(),
        asked.stream().filter(node -> !replied.contains(node)).sorted().toList(),
        timeout);
  }

  /** Returns the addresses of all nodes, including unresponsive ones, sorted. */
  public List<String> addresses() {
    return Stream.concat(nodes.stream().map(NodeLinks::node), unresponsive.stream())
        .sorted()
        .toList();
  }

  /** Returns the links of the nodes with these addresses. */
  public MeshLinks of(Collection<String> addresses) {
    return new MeshLinks(
        nodes.stream().filter(node -> addresses.contains(node.node())).toList(),
        unresponsive.stream().filter(addresses::contains).toList(),
        timeout);
  }

  /** Returns the text for an unresponsive node, such as {@code no reply within 2 s}. */
  public String timeoutText() {
    return Inspection.timeoutText(timeout);
  }

  /**
   * The links from a node to other nodes.
   *
   * @param node address of the node; all procs in one process share its links
   * @param links ordered by address of the other node
   * @param lost envelopes that could not be delivered or returned to a sender
   */
  @JsonTypeName("mesh-links.node-links")
  public record NodeLinks(String node, List<LinkStats> links, long lost)
      implements ProtocolMessage {}
}
