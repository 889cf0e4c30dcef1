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
 * The static fields to which the driver's code may have given a value. That is the code of an
 * application which neither its functions nor the initializers of its classes reach, with the
 * setters that it calls.
 *
 * @param changed the fields that it assigns or modifies, except by resetting them to zero or null
 * @param set those of them that it does not only count up, or fill as a cache
 * @param observed the fields that any function of the application {@linkplain Reach#observed uses}
 */
record StaticChanges(Set<Static> changed, Set<Static> set, Set<Static> observed) {
  static StaticChanges of(OwnClasses classes) {
    List<Code> all =
        classes.ofDriver().stream().flatMap(it -> classes.methods(it).stream()).toList();
    Reach ofRanks = ofRanks(all, classes);
    Set<Code> ofDriver = ofDriver(all, ofRanks, classes);
    Set<Static> changed = new HashSet<>();
    Set<Static> set = new HashSet<>();
    Map<Place, List<Place>> sources = new HashMap<>();
    for (Code method : all) {
      boolean isOfDriver = ofDriver.contains(method);
      for (Fact fact : classes.facts(method)) {
        if (fact instanceof Fact.Flow(Place from, Place to)
            && (isOfDriver || !(to instanceof Use))) {
          sources.computeIfAbsent(to, _ -> new ArrayList<>()).add(from);
        } else if (isOfDriver && fact instanceof Fact.Write write && !write.isReset()) {
          classes.resolve(write.field()).ifPresent(changed::add);
          if (!write.source().contains(new Fact.Read(write.field()))) {
            classes.resolve(write.field()).ifPresent(set::add);
          }
        }
      }
    }
    changed.addAll(Reach.fields(Use.CHANGE, sources, classes));
    set.addAll(Reach.fields(Use.SET, sources, classes));
    return new StaticChanges(changed, set, ofRanks.observed());
  }

  private static Reach ofRanks(List<Code> all, OwnClasses classes) {
    List<Fact> roots = new ArrayList<>();
    for (Code method : all) {
      if (method.signature().equals(OwnClasses.INITIALIZER)) {
        roots.add(new Fact.Call(method.owner(), method.signature(), false, false));
      } else if (classes.supertypes(method.owner()).stream().anyMatch(Fact::isOfFunction)) {
        roots.add(new Fact.Instance(method.owner()));
      }
      for (Fact fact : classes.facts(method)) {
        if (fact instanceof Fact.Function(Fact.Call call)) {
          roots.add(call);
        }
      }
    }
    return new Reach(classes, roots);
  }

  private static Set<Code> ofDriver(List<Code> all, Reach ofRanks, OwnClasses classes) {
    Set<Code> own = new HashSet<>(all);
    own.removeAll(ofRanks.methods());
    // A method with a condition may load or cache lazily, and then does so in each JVM.
    List<Code> setters = new ArrayList<>();
    for (Code method : own) {
      for (Fact fact : classes.facts(method)) {
        if (fact instanceof Fact.Call call
            && !call.isLambda()
            && !call.signature().contains("()")) {
          classes
              .resolve(call.owner(), call.signature())
              .filter(classes::isUnconditional)
              .ifPresent(setters::add);
        }
      }
    }
    own.addAll(setters);
    return own;
  }
}
