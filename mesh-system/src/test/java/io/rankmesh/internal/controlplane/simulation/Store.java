package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The replicated records of the control plane. */
interface Store {
  /** Starts an epoch and passes it on with all records. */
  void takeOver(Node node, BiConsumer<Epoch, List<WorldRecord>> then);

  /** Saves records. Passes on true, or false if a newer control plane has taken over. */
  void save(Node node, Epoch by, List<WorldRecord> records, Consumer<Boolean> then);

  boolean isNewest(Epoch epoch);

  /** Lets all writes wait for this time. */
  void isFullFor(long millis);

  boolean isFull();

  /** Called when a control-plane node starts. */
  default void starts(Node node) {}

  /** Called when the cluster has no control-plane node left. */
  default void clusterEnded() {}
}
