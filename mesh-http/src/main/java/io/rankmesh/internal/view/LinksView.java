package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import java.util.List;

/**
 * The links of each node.
 *
 * @param silence describes a missing reply, such as {@code no reply within 2 s}
 */
public record LinksView(
    List<NodeLinks> nodes, List<String> unresponsiveNodes, @JsonIgnore String silence) {
  public static LinksView of(MeshLinks links) {
    return new LinksView(links.nodes(), links.unresponsive(), links.timeoutText());
  }
}
