package io.rankmesh.cli.inspect;

import io.rankmesh.MeshException;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.view.LinksView;
import io.rankmesh.internal.view.TextRenderer;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mesh links}. */
@Command(
    name = "links",
    description = {
      "Shows the message traffic between nodes, one row per link.",
      "Each node reports its 300 busiest links, with counters since its start."
          + " Unresponsive nodes are listed separately."
    },
    footer = {
      "%nColumns:",
      "  STATE      IDLE (unused), OPENING, OPEN, DOWN (the peer is unresponsive, so",
      "             envelopes are returned) or CLOSED (the peer is gone)",
      "  EPOCH      increases each time the link reopens",
      "  POSTED     envelopes sent to the peer",
      "  BEGUN      envelopes that their receiver has started to handle",
      "  RETURNED   envelopes returned to their sender, by reason",
      "  RESENT     envelopes retransmitted",
      "  QUEUED     envelopes queued at the sender",
      "  IN FLIGHT  envelopes that the peer has not acknowledged",
      "  WAITING    envelopes in mailboxes at the peer",
      "  BYTES      payload size, including retransmissions",
      "%nA returned envelope that has no sender counts as lost."
    })
public final class LinksCommand extends MeshCommand {
  @Parameters(
      paramLabel = "NODE",
      description = "Show only links from these nodes, such as 127.0.0.1:25521.")
  private List<String> nodes = List.of();

  @Override
  protected int run(Connection connection) {
    MeshLinks links = Await.value(connection.attach().admin().links());
    List<String> chosen = Addresses.nodes(nodes).stream().map(node -> find(node, links)).toList();
    return print(LinksView.of(nodes.isEmpty() ? links : links.of(chosen)), TextRenderer::links);
  }

  private static String find(String node, MeshLinks links) {
    String existing = String.join(", ", links.addresses());
    return links.addresses().stream()
        .filter(address -> Addresses.names(node, address))
        .findFirst()
        .orElseThrow(() ->
            new MeshException(
                "node " + node + ": there is no such node; existing nodes: " + existing));
  }
}
