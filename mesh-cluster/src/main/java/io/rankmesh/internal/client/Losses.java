package io.rankmesh.internal.client;

import io.rankmesh.admin.WorldEvent.ProcLost;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The lost procs of a world and its termination, as its {@link WorldWatch} has reported them.
 * Requests listen here, so that a request costs no message to the watch. Thread-safe.
 */
public final class Losses {
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private final Map<ProcId, ProcLost> lost = new ConcurrentSkipListMap<>();
  private volatile Optional<TerminationCause> termination = Optional.empty();

  /** Receives losses, on any thread, possibly twice. Must not block. */
  public interface Listener {
    void onLost(List<ProcLost> procs);

    void onTerminated(TerminationCause cause);
  }

  /** Adds a listener, and reports the current losses to it. */
  public void add(Listener listener) {
    listeners.add(listener);
    if (!lost.isEmpty()) {
      listener.onLost(List.copyOf(lost.values()));
    }
    termination.ifPresent(listener::onTerminated);
  }

  /** Forgets the loss of a proc. Call it before requests can address the new incarnation. */
  void replaced(ProcId proc) {
    lost.remove(proc);
  }

  public void remove(Listener listener) {
    listeners.remove(listener);
  }

  /**
   * Records and reports losses.
   *
   * @param current those of {@code news} whose procs are still lost
   * @param news the losses since the last call, including procs that have been replaced since
   */
  public void update(List<ProcLost> current, List<ProcLost> news) {

    current.forEach(loss -> lost.put(loss.proc(), loss));
    if (!news.isEmpty()) {
      listeners.forEach(listener -> listener.onLost(news));
    }
  }

  /** Records that the world has terminated. */
  public void terminate(TerminationCause cause) {
    termination = Optional.of(cause);
    listeners.forEach(listener -> listener.onTerminated(cause));
  }
}
