package io.rankmesh.system;

import akka.Done;
import io.rankmesh.internal.controlplane.WorldStore;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Keeps the records of successive control planes in memory. */
class MemoryStore implements WorldStore {
  private final Map<WorldId, WorldRecord> records = new TreeMap<>();
  private Epoch epoch = new Epoch(0);

  @Override
  public synchronized CompletionStage<StoredState> takeOver() {
    epoch = new Epoch(epoch.value() + 1);
    return CompletableFuture.completedFuture(new StoredState(epoch, "test", records()));
  }

  @Override
  public synchronized CompletionStage<Done> save(Epoch by, List<WorldRecord> worlds) {
    if (!by.equals(epoch)) {
      return CompletableFuture.failedFuture(new Superseded(by));
    }
    worlds.forEach(record -> records.put(record.world(), record));
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  synchronized List<WorldRecord> records() {
    return List.copyOf(records.values());
  }
}
