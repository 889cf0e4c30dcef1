package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Place;
import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.Fact.Use;
import io.rankmesh.internal.compute.closure.OwnClasses.Code;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The code of an application that some code may run, with the static fields and variables that it
 * uses. It includes the code that initializes those fields.
 */
final class Reach {
  private static final Pattern WRITES_FILES =
      Pattern.compile(
          "java.(nio.file.Files.(write|new(Output|BufferedW|Byte)|copy|move|create|delete|set)"
              + "|io.(File(OutputStream|Writer)|RandomAccessFile|Print\\w+.<init>"
              + "|File.(mkdir|create|delete|rename|set))|nio.file.FileSystems|nio.channels"
              + "|lang.(ProcessBuilder|Runtime.exec|reflect|invoke)|sql)");
  private static final Pattern WRITES_NO_FILES =
      Pattern.compile("io.rankmesh.compute.(RankLocal|TaskContext)$|org.slf4j|\\[");

  private final OwnClasses classes;
  private final Set<Fact> seen = new HashSet<>();
  private final Queue<Fact> open = new ArrayDeque<>();
  private final Set<Code> methods = new HashSet<>();
  private final Set<Fact.Call> calls = new HashSet<>();
  private final List<Fact.Call> virtualCalls = new ArrayList<>();
  private final Set<String> instances = new HashSet<>();
  private final Set<Static> read = new HashSet<>();
  private final Effects effects;

  /** An assignment of a static field, and the method that has it. */
  record Assignment(Code method, Fact.Write write) {
    boolean isInitial() {
      return method.signature().equals(OwnClasses.INITIALIZER);
    }
  }

  Reach(OwnClasses classes, Collection<Fact> roots) {
    this.classes = classes;
    roots.forEach(this::add);
    for (Fact fact = open.poll(); fact != null; fact = open.poll()) {
      switch (fact) {
        case Fact.Call call -> onCall(call);
        case Fact.Instance(String type) -> onInstance(type);
        case Fact.Read(Static field) -> classes.resolve(field).ifPresent(this::onRead);
        case Fact.Write _, Fact.Flow _, Fact.Function _ -> {}
      }
    }
    this.effects = new Effects(seen, classes);
  }

  private void add(Fact fact) {
    if (seen.add(fact)) {
      open.add(fact);
    }
  }

  private void enter(Code method) {
    if (!methods.contains(method) && !isOfDriver(method)) {
      methods.add(method);
      classes.facts(method).forEach(this::add);
    }
  }

  /**
   * Returns whether a method is a command that starts jobs. Such a method only seems to be reached,
   * when the function has captured its object.
   */
  private boolean isOfDriver(Code method) {
    return (method.signature().startsWith("call()") || method.signature().equals("run()V"))
        && classes.facts(method).stream()
            .anyMatch(fact ->
                fact instanceof Fact.Call call
                    && (call.owner().equals("io.rankmesh.compute.Compute")
                        || call.owner().equals("io.rankmesh.Mesh")));
  }

  private void onCall(Fact.Call call) {
    calls.add(call);
    classes.resolve(call.owner(), call.signature()).ifPresent(this::enter);
    if (call.isVirtual() && classes.mayBeImplemented(call.owner())) {
      virtualCalls.add(call);
      // The receiver may be an item or a message, which no reachable code creates.
      Stream.concat(instances.stream(), classes.subtypes(call.owner()).stream())
          .forEach(type -> dispatch(call, type));
    }
  }

  private void onInstance(String type) {
    if (classes.contains(type)) {
      instances.add(type);
      classes.callbacks(type).forEach(this::enter);
      virtualCalls.forEach(call -> dispatch(call, type));
    }
  }

  private void dispatch(Fact.Call call, String type) {
    if (classes.supertypes(type).contains(call.owner())) {
      classes.resolve(type, call.signature()).ifPresent(this::enter);
    }
  }

  private void onRead(Static field) {
    if (read.add(field)) {
      for (Assignment assignment : classes.assignments(field)) {
        assignment.write().source().stream()
            .filter(fact ->
                assignment.isInitial() || (fact instanceof Fact.Call call && call.isLambda()))
            .forEach(this::add);
      }
      // A static block may fill the field's object after the assignment.
      classes.facts(new Code(field.owner(), OwnClasses.INITIALIZER)).stream()
          .dropWhile(fact -> !fact.equals(new Fact.Read(field)))
          .takeWhile(fact -> !(fact instanceof Fact.Write))
          .filter(Fact.Read.class::isInstance)
          .forEach(this::add);
    }
  }

  Set<Code> methods() {
    return methods;
  }

  Set<Fact.Call> calls() {
    return calls;
  }

  /** Returns whether the code may write files, as any library may. */
  boolean mayWriteFiles() {
    return calls.stream()
        .anyMatch(call ->
            call.owner().startsWith("java.")
                ? WRITES_FILES.matcher(call.toString()).lookingAt()
                : !classes.contains(call.owner())
                    && (call.isLambda() || !WRITES_NO_FILES.matcher(call.owner()).lookingAt()));
  }

  Set<Static> read() {
    return read;
  }

  Effects effects() {
    return effects;
  }

  /** Returns the variables and properties that the code names with a constant. */
  Set<Variable> variables() {
    Set<Variable> named = new HashSet<>();
    for (Use use : List.of(Use.VARIABLE, Use.PROPERTY)) {
      for (Place place : effects.origins(use)) {
        if (place instanceof Fact.Text(String name) && !name.isEmpty()) {
          named.add(new Variable(name, use == Use.PROPERTY));
        }
      }
    }
    return named;
  }
}
