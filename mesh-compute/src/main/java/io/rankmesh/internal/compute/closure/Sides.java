package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Part;
import io.rankmesh.internal.compute.closure.Fact.Place;
import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.Fact.Use;
import io.rankmesh.internal.compute.closure.OwnClasses.Code;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Splits an application into the code that its functions and the initializers of its classes may
 * run, and the rest, which is the driver's. It decides whether a field that both sides change is
 * still an input. What both change through the same method never is: that is a counter or a cache.
 */
final class Sides {
  private final OwnClasses classes;
  private final Effects ranks;
  private final Effects driver;

  Sides(OwnClasses classes) {
    this.classes = classes;
    List<Code> all =
        classes.ofDriver().stream().flatMap(it -> classes.methods(it).stream()).toList();
    Reach ofRanks = new Reach(classes, roots(all, classes));
    List<Fact> ofDriver = new ArrayList<>();
    for (Code method : all) {
      boolean isOfDriver = !ofRanks.methods().contains(method);
      for (Fact fact : classes.facts(method)) {
        // The driver may get an object from a method that functions call too.
        if (isOfDriver || (fact instanceof Fact.Flow flow && !(flow.to() instanceof Use))) {
          ofDriver.add(fact);
        }
      }
    }
    this.ranks = ofRanks.effects();
    this.driver = new Effects(ofDriver, classes);
  }

  private static List<Fact> roots(List<Code> all, OwnClasses classes) {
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
    return roots;
  }

  boolean isChangedByDriver(Static name, Field field) {
    return isOption(field) || driver.changes(name);
  }

  boolean isAssignedByDriver(Static name, Field field) {
    return isOption(field) || driver.assigns(name);
  }

  /** Returns whether the ranks must start from the driver's value of a field that they change. */
  boolean needsStartValue(Static name, Field field, Effects function) {
    Class<?> type = field.getType();
    boolean isAssigned = isAssignedByDriver(name, field);
    boolean isUsed = function.observes(name) || ranks.observes(name);
    // A function that only adds to a collection, or only reads it, uses it as the ranks' log.
    boolean worksOnIt = function.written().contains(name) && function.observes(name);
    if (DataDigest.isPlain(type)
        && !type.getName().contains(".atomic.")
        && !field.isEnumConstant()) {
      return isAssigned && isUsed;
    }
    if (type.isArray()) {
      return ((isAssigned || driver.sets(name)) && isUsed) || (driver.changes(name) && worksOnIt);
    }
    if (isAssigned && !function.replaces(name)) {
      return isUsed;
    }
    return classes.contains(type.getName())
        ? !inputParts(name, field, function).isEmpty()
        : driver.origins(Use.SET).contains(name) && worksOnIt;
  }

  /** Returns the fields of a field's object that the driver changes, and functions only read. */
  Set<String> inputParts(Static name, Field field, Effects function) {
    if (!driver.origins(Use.CHANGE).contains(name)) {
      return Set.of();
    }
    Set<String> parts = partsOf(field.getType(), driver.origins(Use.CHANGE));
    Set<String> used = partsOf(field.getType(), function.origins(Use.OBSERVE));
    Set<String> ofRanks = partsOf(field.getType(), ranks.origins(Use.CHANGE));
    ofRanks.addAll(partsOf(field.getType(), function.origins(Use.CHANGE)));
    parts.retainAll(used);
    parts.removeAll(ofRanks);
    // The driver's object would replace the counters that this function collects.
    boolean collects = !function.written().contains(name) && !Collections.disjoint(used, ofRanks);
    return collects ? Set.of() : parts;
  }

  private Set<String> partsOf(Class<?> type, Set<Place> places) {
    Set<String> names = new HashSet<>();
    for (Place place : places) {
      if (place instanceof Part(String owner, String name)
          && (classes.supertypes(owner).contains(type.getName())
              || classes.supertypes(type.getName()).contains(owner))) {
        names.add(name);
      }
    }
    return names;
  }

  /** Parsers of arguments, such as picocli, assign annotated fields by reflection. */
  private static boolean isOption(Field field) {
    return !Modifier.isFinal(field.getModifiers()) && field.getAnnotations().length > 0;
  }
}
