package io.rankmesh.internal.store;

import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import java.util.List;
import java.util.stream.Stream;

/**
 * Data that the control plane's nodes replicate. A merge of two versions has the same result on
 * every node. Serialized with the binding {@code mesh-store}.
 */
public sealed interface StoredData permits LeadershipTerm, Bucket {
  /** The version of a value that does not exist. */
  RecordVersion ABSENT = new RecordVersion(new Epoch(0), -1);

  /** Merges another value of the same name. */
  StoredData merge(StoredData other);

  RecordVersion version();

  /** Returns whether a merge with a value of this version may yield something new. */
  static boolean mayAdd(String name, RecordVersion offered, RecordVersion known) {
    int order = offered.compareTo(known);
    return order > 0 || (order == 0 && type(name) == LeadershipTerm.class);
  }

  static Class<? extends StoredData> type(String name) {
    return name.equals(LeadershipTerm.NAME.id()) ? LeadershipTerm.class : Bucket.class;
  }

  /** Returns the names of all values. */
  static List<String> names() {
    return Stream.concat(Bucket.NAMES.stream(), Stream.of(LeadershipTerm.NAME))
        .map(Name::id)
        .toList();
  }

  /** The key of a value of type {@code T}. Part of the protocol between nodes. */
  record Name<T extends StoredData>(String id, Class<T> type) {}
}
