package io.rankmesh.internal.compute.closure;

import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one proc keeps for one driver between its calls: its classes and the values of its {@code
 * RankLocal}s. No other driver sees them. Thread-safe.
 */
final class DriverSession {
  private final RankStore store;
  private final Set<String> lost;
  private final Set<DriverClassLoader> loaders = new HashSet<>();
  private final Map<DriverClassLoader, Shell> shells = new HashMap<>();
  private final Object sweeping = new Object();
  private int sweptVersion;

  private record Shell(int version, ShellClassLoader loader) {}

  /**
   * Creates an empty session.
   *
   * @param lost the ids of the RankLocals whose values were dropped when an earlier session of this
   *     driver expired
   */
  DriverSession(ProcId proc, Set<String> lost) {
    this.store = new RankStore(proc);
    this.lost = lost;
  }

  RankStore store() {
    return store;
  }

  Set<String> lost() {
    return lost;
  }

  /** Keeps the classes of a function for later calls, and returns their loader. */
  synchronized ClassLoader loader(Closure function, DriverClassLoader shared) {
    loaders.add(shared);
    if (!function.isOfShell()) {
      return shared;
    }
    Shell last =
        shells.computeIfAbsent(
            shared, first -> new Shell(function.version(), new ShellClassLoader(shared)));
    if (last.version() < function.version()) {
      last = new Shell(function.version(), last.loader().afterEdit());
      shells.put(shared, last);
    }
    return last.loader();
  }

  /**
   * Discards the RankLocal values that contain instances of classes which an edit in JShell has
   * affected, and tells the driver. May block.
   */
  void discardOutdated(Closure function, ShellClassLoader shell) throws ClassNotFoundException {
    synchronized (sweeping) {
      if (sweptVersion >= function.version()) {
        return;
      }
      List<String> outdated = new ArrayList<>();
      for (Map.Entry<String, RankValue> value : store.values().entrySet()) {
        for (Class<?> type : value.getValue().classes()) {
          if (shell.isOutdated(type)) {
            outdated.add(value.getKey());
            function
                .driver()
                .tell(new CodeServer.Discarded(value.getKey(), why(value.getValue(), type)));
            break;
          }
        }
      }
      store.discard(outdated);
      sweptVersion = function.version();
    }
  }

  private static String why(RankValue value, Class<?> type) {
    return "discarded %s, because %s or code that it uses has changed; the ranks create it again when it is next used"
        .formatted(
            value,
            type.isHidden() ? "a lambda in it" : ShellClasses.withoutSnippet(type.getTypeName()));
  }
}
