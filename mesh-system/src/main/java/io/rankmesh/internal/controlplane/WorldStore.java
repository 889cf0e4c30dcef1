package io.rankmesh.internal.controlplane;

import akka.Done;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Stores the state that the next control plane needs. A majority of the control plane's nodes holds
 * the state. The loss of a minority therefore loses no state, and a minority can't act alone.
 *
 * <p>Calls return immediately. The returned stages do not complete while no majority is available.
 */
public interface WorldStore {
  /**
   * The state that a new control plane starts with.
   *
   * @param epoch larger than the epoch of every earlier control plane
   * @param executionId identifies this run of the system; unchanged by a failover
   */
  record StoredState(Epoch epoch, String executionId, List<WorldRecord> worlds) {
    public StoredState {
      worlds = List.copyOf(worlds);
    }
  }

  /**
   * Begins a new epoch. Completes when a majority has accepted the epoch. Fails with {@link
   * OtherSystem} if the state does not belong to the procs that are running.
   */
  CompletionStage<StoredState> takeOver();

  /**
   * Stores the records; each replaces the previous record of its world. Completes when a majority
   * has them. Fails with {@link Superseded} if a newer epoch has begun.
   */
  CompletionStage<Done> save(Epoch epoch, List<WorldRecord> worlds);

  /** A newer control plane has taken over. The old one must stop acting. */
  final class Superseded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Superseded(Epoch mine, Epoch newest) {
      super("control plane of epoch " + mine + ": epoch " + newest + " has taken over");
    }
  }

  /**
   * The stored state and the running procs belong to different meshes. A control plane must not act
   * on it.
   */
  final class OtherSystem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * @param place the directory of the stored state
     * @param stored the execution ID in the stored state
     * @param running the execution ID of the running procs
     */
    public OtherSystem(String place, String stored, String running) {
      super(
          "its store %s belongs to run %s of another mesh, but the hosts run procs of run %s;"
                  .formatted(place, stored, running)
              + " use the store of this mesh, or an empty one to recover the worlds from the hosts");
    }
  }
}
