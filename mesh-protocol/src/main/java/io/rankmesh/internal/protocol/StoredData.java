package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.util.List;

/**
 * What a control plane node stores, one file each. Serialized with the binding {@code mesh-store}.
 */
public sealed interface StoredData {
  /** Returns the unique id of the mesh that this belongs to. */
  String mesh();

  /**
   * One attempt of a node to lead the others: a ballot in Paxos, or a view in Viewstamped
   * Replication. A node that has promised a term accepts nothing of a lower epoch.
   *
   * @param nodes the incarnations that were running when the term began. Only they take part in it.
   *     Lost nodes stay in the list until others have taken their places.
   */
  record Term(String mesh, Epoch epoch, ClusterNode leader, List<ClusterNode> nodes)
      implements StoredData {}

  /**
   * The records of the worlds whose names hash to one index, so that a change does not rewrite all
   * records. Only the leader of the version's epoch writes it, so a version includes all earlier
   * ones of its epoch.
   *
   * @param worlds records in the order of their worlds' names
   */
  record Bucket(String mesh, int index, RecordVersion version, List<WorldRecord> worlds)
      implements StoredData {}
}
