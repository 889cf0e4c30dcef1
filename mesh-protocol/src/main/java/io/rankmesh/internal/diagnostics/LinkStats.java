package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Statistics of a node's link to another node, which carries envelopes: messages that are addressed
 * by name. The counters are never reset while the node is running, even if the other node restarts.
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
@JsonTypeName("link-stats")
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
  @JsonTypeName("link-stats.state")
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
