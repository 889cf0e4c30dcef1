package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Place;
import io.rankmesh.internal.compute.closure.Fact.Use;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What one statement or condition does with the objects that it touches. It tells {@code
 * STATS.count++} from {@code return STATS.count}, and from {@code STATS.count = 5}.
 */
final class Statement {
  private final Set<Place> touched = new HashSet<>();
  private final Set<Place> handedOn = new HashSet<>();
  private final Set<Place> changed = new HashSet<>();
  private final Set<String> readParts = new HashSet<>();

  void touch(Set<Place> places) {
    touched.addAll(places);
  }

  /** The objects go to a variable or method, whose own statements tell what happens to them. */
  void handOn(Set<Place> places) {
    handedOn.addAll(places);
  }

  /** Hands on all that the statement has touched so far, and returns that. */
  Set<Place> handOnAll() {
    handedOn.addAll(touched);
    return touched.stream()
        .filter(place -> !(place instanceof Fact.Text || place instanceof Use))
        .collect(Collectors.toSet());
  }

  void change(Set<Place> places) {
    changed.addAll(places);
  }

  void read(String part) {
    readParts.add(part);
  }

  /** Returns whether a write of this field or element depends on its old value. */
  boolean updates(String part) {
    return readParts.contains(part);
  }

  /**
   * Returns the objects whose contents may influence anything but themselves.
   *
   * @param hasResult whether the statement returns, stores or tests a value
   */
  List<Fact> end(boolean hasResult) {
    List<Fact> observed = new ArrayList<>();
    for (Place place : touched) {
      if (!handedOn.contains(place) && (hasResult || !changed.contains(place))) {
        observed.add(new Fact.Flow(place, Use.OBSERVE));
      }
    }
    return observed;
  }
}
