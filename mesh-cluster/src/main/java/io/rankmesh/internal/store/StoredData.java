package io.rankmesh.internal.store;

import akka.cluster.ddata.Key;
import akka.cluster.ddata.ReplicatedData;
import java.util.List;
import java.util.stream.Stream;

/**
 * Data that the control plane's nodes replicate. A merge of two versions has the same result on
 * every node. Serialized with the binding {@code mesh-store}.
 */
public sealed interface StoredData extends ReplicatedData permits LeadershipTerm, Bucket {
  /** Returns the names of all values. */
  static List<String> names() {
    return Stream.concat(Bucket.NAMES.stream(), Stream.of(LeadershipTerm.NAME))
        .map(Key::id)
        .toList();
  }

  /** The key of a value of type {@code T}. Part of the protocol between nodes. */
  final class Name<T extends StoredData> extends Key<T> {
    private static final long serialVersionUID = 1L;

    Name(String id) {
      super(id);
    }
  }
}
