package io.rankmesh.report;

import io.rankmesh.admin.LinkStats;
import io.rankmesh.admin.MeshLinks;
import io.rankmesh.admin.NodeLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The report of the links of each node, with lost envelopes and nodes that did not reply. */
public final class LinksReport {
  private LinksReport() {}

  public static Report of(MeshLinks links) {
    Table table =
        new Table(
            ("FROM,TO,STATE,EPOCH,POSTED,BEGUN,RETURNED,RESENT,QUEUED,IN FLIGHT,WAITING,BYTES")
                .split(","));
    List<String> remarks = new ArrayList<>();
    for (NodeLinks node : links.nodes()) {
      node.links().forEach(link -> row(table, node.node(), link));
      if (node.lost() > 0) {
        remarks.add(node.node() + ": lost " + node.lost() + " envelopes that had no sender");
      }
    }
    links.unresponsive().forEach(node -> remarks.add(node + ": " + links.timeoutText()));
    boolean none = links.nodes().stream().allMatch(node -> node.links().isEmpty());
    return new Report(
        Words.blocks(
            List.of(none ? "there are no links" : table.text(), String.join("\n", remarks))),
        new Json().with("nodes", links.nodes()).with("unresponsiveNodes", links.unresponsive()));
  }

  private static void row(Table table, String node, LinkStats link) {
    String reasons =
        link.returned().entrySet().stream()
            .map(reason -> reason.getKey() + " " + reason.getValue())
            .collect(Collectors.joining(", "));
    table.row(
        node,
        link.peer(),
        link.state(),
        link.epoch(),
        link.posted(),
        link.begun(),
        link.returnedCount() + (reasons.isEmpty() ? "" : ": " + reasons),
        link.resent(),
        link.queued(),
        link.inFlight(),
        link.waiting(),
        link.bytes());
  }
}
