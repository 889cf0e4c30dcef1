package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.StoredData.StoreId;
import io.rankmesh.internal.protocol.StoredData.Term;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The messages with which the control plane's nodes replicate their store
 * (docs/adr/replicated-state.md). The reply to each request is a {@link Status}, also if the node
 * has rejected it. Any message may be lost, repeated or late. Messages from non-members are
 * ignored.
 */
public sealed interface StoreMessage extends ProtocolMessage {
  ClusterNode from();

  /** Asks a node for its {@link Status}, and changes nothing. */
  @JsonTypeName("store.probe")
  record Probe(ClusterNode from) implements StoreMessage {}

  /**
   * Tells a node that the stores of all voters were empty. The sender may exit for that reason,
   * before the receiver has heard from all voters itself. It is repeated until the sender has a
   * mesh, and has no reply.
   */
  @JsonTypeName("store.all-empty")
  record AllEmpty(ClusterNode from) implements StoreMessage {}

  /**
   * Asks a node to reject all earlier {@link Term}s, as in Paxos, and to send each {@link Bucket}
   * that is newer than the sender's.
   *
   * @param known the versions that the leader has, by the index of their bucket
   */
  @JsonTypeName("store.prepare")
  record Prepare(ClusterNode from, Term term, Map<Integer, RecordVersion> known)
      implements StoreMessage {}

  /**
   * Sent by the elected leader to make a node store the {@link Bucket}s that it lacks.
   *
   * @param hasMeshStopped whether the node is to exit
   */
  @JsonTypeName("store.accept")
  record Accept(ClusterNode from, Term term, List<Bucket> buckets, boolean hasMeshStopped)
      implements StoreMessage {}

  /**
   * What a node has stored. It is sent when all of that is on the disk.
   *
   * @param number increases with each status of this incarnation
   * @param size the number of voters that it is configured for
   * @param mesh the id in its buckets; empty if it has none
   * @param versions by the index of their bucket
   * @param isCaughtUp whether it has received the state from a leader since it was started
   * @param buckets those that a {@link Prepare} has asked for
   */
  @JsonTypeName("store.status")
  record Status(
      ClusterNode from,
      long number,
      StoreId store,
      int size,
      Optional<String> mesh,
      Optional<Term> promised,
      Map<Integer, RecordVersion> versions,
      boolean isCaughtUp,
      List<Bucket> buckets)
      implements StoreMessage {}
}
