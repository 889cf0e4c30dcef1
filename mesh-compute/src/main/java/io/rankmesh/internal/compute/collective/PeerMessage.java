package io.rankmesh.internal.compute.collective;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.MeshSerializable;
import java.util.List;
import java.util.Optional;

/**
 * A control message between two {@linkplain Endpoint endpoints}. Ranks are numbered as in the
 * world, not as in a subgroup.
 */
public sealed interface PeerMessage extends MeshSerializable {
  /**
   * A blocked rank's periodic check on the peer that it waits for. The peer replies only with
   * {@link Left} or {@link Failed}. If the peer is gone, {@link Peers} reports the probe as lost.
   *
   * @param received number of packets that the sender has got from the receiver
   * @param sent number of packets that the sender has sent to the receiver
   * @param chain present if the probe looks for a deadlock
   */
  @JsonTypeName("peer.probe")
  record Probe(long received, long sent, Optional<Chain> chain) implements PeerMessage {}

  /**
   * The path of a probe that looks for a deadlock: a sequence of ranks, each waiting for the next.
   *
   * @param waitId identifies the wait of the first rank
   * @param length number of ranks
   * @param calls descriptions of the first few waits
   */
  @JsonTypeName("peer.chain")
  record Chain(int first, long waitId, int length, List<String> calls) {}

  /** The sender's function has returned. Sent after all its other messages. */
  @JsonTypeName("peer.left")
  record Left() implements PeerMessage {}

  /** The sender's endpoint has failed, and so must the receiver's. */
  @JsonTypeName("peer.failed")
  record Failed(Fault fault) implements PeerMessage {}

  /**
   * Tells a receiver that flow control blocks the sender's next message. Asks for a {@link Credit}
   * of at least {@code limit} bytes.
   */
  @JsonTypeName("peer.blocked")
  record Blocked(Packet.Stream stream, long limit) implements PeerMessage {}

  /**
   * Allows the recipient to send messages up to a total of {@code limit} bytes; see {@link
   * ReceiveBudget}.
   */
  @JsonTypeName("peer.credit")
  record Credit(long limit) implements PeerMessage {}
}
