package io.rankmesh.internal.client;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent.ProcLost;
import io.rankmesh.topology.ProcId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The lost procs of a world and its termination, as its {@link WorldWatch} has reported them.
 * Requests listen here, so that a request costs no message to the watch. Thread-safe.
 */
public final class Losses {
  private final Set<Listener> listeners = new HashSet<>();
  private List<ProcLost> lost = List.of();
  private volatile Map<ProcId, ProcHealth> health = Map.of(); // of the lost procs
  private Optional<TerminationCause> termination = Optional.empty();

  /** Receives losses, on any thread. Must not block. */
  public interface Listener {
    void onLost(List<ProcLost> procs);

    void onTerminated(TerminationCause cause);
  }

  /** Adds a listener, and reports the current losses to it. */
  public synchronized void add(Listener listener) {
    listeners.add(listener);
    if (!lost.isEmpty()) {
      listener.onLost(lost);
    }
    termination.ifPresent(listener::onTerminated);
  }

  /** Returns the health of a proc if it is lost now. Takes no lock. */
  Optional<ProcHealth> of(ProcId proc) {
    return Optional.ofNullable(health.get(proc));
  }

  public synchronized void remove(Listener listener) {
    listeners.remove(listener);
  }

  /**
   * Records which procs are lost now.
   *
   * @param news the losses since the last call, including procs that have been replaced since
   */
  public synchronized void update(List<ProcLost> current, List<ProcLost> news) {
    lost = current;
    health = current.stream().collect(Collectors.toMap(ProcLost::proc, ProcLost::health));
    if (!news.isEmpty()) {
      List.copyOf(listeners).forEach(listener -> listener.onLost(news));
    }
  }

  /** Records that the world has terminated. */
  public synchronized void terminate(TerminationCause cause) {
    termination = Optional.of(cause);
    List.copyOf(listeners).forEach(listener -> listener.onTerminated(cause));
  }
}
