package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Place;
import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.Fact.Use;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/** What some code does with static fields, and with the fields of objects. */
final class Effects {
  private final Map<Use, Set<Place>> origins = new HashMap<>();
  private final Set<Static> written = new HashSet<>();
  private final Set<Static> assigned = new HashSet<>();
  private final Set<Static> replaced = new HashSet<>();
  private final Set<Static> updated = new HashSet<>();

  Effects(Collection<Fact> facts, OwnClasses classes) {
    Map<Place, List<Place>> sources = new HashMap<>();
    for (Fact fact : facts) {
      if (fact instanceof Fact.Flow(Place from, Place to)) {
        sources.computeIfAbsent(to, _ -> new ArrayList<>()).add(from);
      } else if (fact instanceof Fact.Write write) {
        classes.resolve(write.field()).ifPresent(field -> add(field, write));
      }
    }
    for (Use use : Use.values()) {
      origins.put(use, origins(use, sources, classes));
    }
    for (Place place : origins(Use.CHANGE)) {
      if (place instanceof Static field) {
        written.add(field);
      }
    }
  }

  private void add(Static field, Fact.Write write) {
    written.add(field);
    if (!write.isReset()) {
      (write.isUpdate() ? updated : assigned).add(field);
      if (!write.source().contains(new Fact.Read(write.field()))) {
        replaced.add(field);
      }
    }
  }

  private static Set<Place> origins(Use use, Map<Place, List<Place>> sources, OwnClasses classes) {
    Set<Place> found = new HashSet<>();
    Queue<Place> next = new ArrayDeque<>(List.of(use));
    for (Place place = next.poll(); place != null; place = next.poll()) {
      sources.getOrDefault(place, List.of()).stream().filter(found::add).forEach(next::add);
    }
    for (Place place : List.copyOf(found)) {
      if (place instanceof Static field) {
        classes.resolve(field).ifPresent(found::add);
      }
    }
    return found;
  }

  /** Returns the places whose objects come to a use. */
  Set<Place> origins(Use use) {
    return origins.getOrDefault(use, Set.of());
  }

  /** Returns the fields that the code assigns, or whose objects it modifies in any way. */
  Set<Static> written() {
    return written;
  }

  /** Returns whether it writes a field, other than by resetting it to zero or null. */
  boolean changes(Static field) {
    return assigns(field) || updated.contains(field) || origins(Use.CHANGE).contains(field);
  }

  /** Returns whether it assigns a value that does not depend on the old one, and is no reset. */
  boolean assigns(Static field) {
    return assigned.contains(field);
  }

  /** Returns whether the code assigns a field without testing its old value first. */
  boolean replaces(Static field) {
    return replaced.contains(field);
  }

  /** Returns whether it assigns a field, or puts new values into its object. */
  boolean sets(Static field) {
    return assigns(field) || origins(Use.SET).contains(field);
  }

  /** Returns whether it uses the contents for more than updating or logging them. */
  boolean observes(Place place) {
    return origins(Use.OBSERVE).contains(place);
  }
}
