package io.rankmesh.internal.controlplane;

import akka.Done;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Stores the state that the next control plane needs. A quorum of the control plane's nodes holds
 * it: a majority in a standalone mesh, and all of them in an application's cluster.
 *
 * <p>Calls return immediately. The returned stages do not complete while no quorum is available.
 */
public interface WorldStore {
  /**
   * The state that a new control plane starts with.
   *
   * @param epoch larger than the epoch of every earlier control plane
   * @param executionId the unique id of the mesh
   */
  record StoredState(Epoch epoch, String executionId, List<WorldRecord> worlds) {
    public StoredState {
      worlds = List.copyOf(worlds);
    }
  }

  /**
   * Begins a new epoch. Completes when a quorum has accepted the epoch. Fails with {@link
   * Superseded} if another node takes over at the same time.
   */
  CompletionStage<StoredState> takeOver();

  /**
   * Stores the records; each replaces the previous record of its world. Completes when a quorum has
   * them. Fails with {@link Superseded} if a newer epoch has begun.
   */
  CompletionStage<Done> save(Epoch epoch, List<WorldRecord> worlds);

  /** A newer control plane has taken over. The old one must stop acting. */
  final class Superseded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Superseded(Epoch mine) {
      super("control plane of epoch " + mine + ": a newer one has taken over");
    }
  }
}
