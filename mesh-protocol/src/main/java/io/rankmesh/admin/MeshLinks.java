package io.rankmesh.admin;

import akka.actor.DeadLetterSuppression;
import akka.annotation.ApiMayChange;
import io.rankmesh.actor.MeshSerializable;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
@ApiMayChange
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
  public record NodeLinks(String node, List<LinkStats> links, long lost)
      implements MeshSerializable, DeadLetterSuppression {}

  /**
   * Statistics of a node's link to another node, which carries envelopes: messages that are
   * addressed by name. The counters are never reset while the node is running, even if the other
   * node restarts.
   *
   * @param peer address of the other node
   * @param state whether envelopes can be sent now
   * @param epoch increases each time the link is reopened
   * @param posted envelopes that were addressed to the other node
   * @param begun envelopes that a receiver on the other node has started to handle
   * @param returned number of returned envelopes by the name of the reason, in alphabetical order
   * @param frames messages of the link that carried the envelopes
   * @param bytes total size of the payloads, including retransmissions
   * @param resent envelopes that were retransmitted because a frame was lost
   * @param queued envelopes that wait on this node because of back-pressure
   * @param inFlight envelopes that were sent and not yet acknowledged by the other node
   * @param waiting envelopes that wait in mailboxes on the other node
   * @param received envelopes that were received from the other node and accepted
   * @param duplicates envelopes that were received again and dropped
   */
  public record LinkStats(
      String peer,
      State state,
      long epoch,
      long posted,
      long begun,
      Map<String, Long> returned,
      long frames,
      long bytes,
      long resent,
      long queued,
      long inFlight,
      long waiting,
      long received,
      long duplicates) {
    public LinkStats {
      returned = Collections.unmodifiableSortedMap(new TreeMap<>(returned));
    }

    /** The state of a link. */
    public enum State {
      /** Nothing was sent since the link was created or reopened. */
      IDLE,
      /** The first envelopes are in flight. */
      OPENING,
      /** The other node is responding. */
      OPEN,
      /** The other node is not responding. Envelopes are returned immediately until it does. */
      DOWN,
      /** The other node is gone permanently. */
      CLOSED
    }

    /** Returns the total number of returned envelopes. */
    public long returnedCount() {
      return returned.values().stream().mapToLong(Long::longValue).sum();
    }
  }
}
