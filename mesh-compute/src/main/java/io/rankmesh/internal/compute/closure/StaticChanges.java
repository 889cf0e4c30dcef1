package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Place;
import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.Fact.Use;
import io.rankmesh.internal.compute.closure.OwnClasses.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The static fields that an application assigns or modifies outside its functions, and outside the
 * initializers of its classes. These are the ones to which the driver may have given a value.
 */
final class StaticChanges {
  private StaticChanges() {}

  /** Setting a field to null, false or zero does not count, because that resets a counter. */
  static Set<Static> outside(Set<Code> ofFunctions, OwnClasses classes) {
    Set<Static> changed = new HashSet<>();
    Map<Place, List<Place>> sources = new HashMap<>();
    for (String type : classes.ofDriver()) {
      for (Code method : classes.methods(type)) {
        boolean isOutside =
            !ofFunctions.contains(method) && !method.signature().equals(OwnClasses.INITIALIZER);
        for (Fact fact : classes.facts(method)) {
          if (fact instanceof Fact.Flow(Place from, Place to) && (isOutside || to != Use.CHANGE)) {
            sources.computeIfAbsent(to, _ -> new ArrayList<>()).add(from);
          } else if (isOutside && fact instanceof Fact.Write write && !write.isReset()) {
            classes.resolve(write.field()).ifPresent(changed::add);
          }
        }
      }
    }
    for (Place place : Reach.origins(Use.CHANGE, sources)) {
      if (place instanceof Static field) {
        classes.resolve(field).ifPresent(changed::add);
      }
    }
    return changed;
  }
}
