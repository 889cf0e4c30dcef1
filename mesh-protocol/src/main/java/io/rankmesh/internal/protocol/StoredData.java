package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;

/**
 * What a control plane node stores, one file each. Serialized with the binding {@code mesh-store}.
 */
public sealed interface StoredData {
  /**
   * The identity of a store, which it keeps across restarts and addresses. An empty store gets a
   * new one.
   */
  @JsonTypeName("stored.store-id")
  record StoreId(long value) implements StoredData {}

  /**
   * A store that counts towards the majority.
   *
   * @param since the term in which the store took this place. It counts once it has caught up with
   *     that term.
   * @param address where its node was last seen, for messages to the operator
   */
  @JsonTypeName("stored.voter")
  record Voter(StoreId store, Epoch since, String address) {}

  /**
   * One attempt of a node to lead the others: a ballot in Paxos, or a view in Viewstamped
   * Replication. A node that has promised a term accepts nothing of a lower epoch.
   *
   * @param nodes the incarnations that were running when the term began. Only they take part in it.
   * @param size the number of voters, which is fixed for a mesh; 0 in an application's cluster
   * @param voters at most {@code size}. A lost voter keeps its index until another store takes it.
   */
  @JsonTypeName("stored.term")
  record Term(
      String mesh,
      Epoch epoch,
      ClusterNode leader,
      List<ClusterNode> nodes,
      int size,
      List<Voter> voters)
      implements StoredData {}

  /**
   * The records of the worlds whose names hash to one index, so that a change does not rewrite all
   * records. Only the leader of the version's epoch writes it, so a version includes all earlier
   * ones of its epoch.
   *
   * @param worlds records in the order of their worlds' names
   */
  @JsonTypeName("stored.bucket")
  record Bucket(String mesh, int index, RecordVersion version, List<WorldRecord> worlds)
      implements StoredData {}
}
