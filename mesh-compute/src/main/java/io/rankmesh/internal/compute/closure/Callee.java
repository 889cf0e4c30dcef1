package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Use;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;

/** Classifies a called method of the JDK or of a logger by its name, without reading its code. */
record Callee(String owner, String name, boolean isStatic) {
  /** The methods of the JDK's collections and atomics that modify their receiver. */
  private static final Pattern MODIFIES =
      Pattern.compile(
          "(put|add|load|remove|retain|replace|compute|merge|clear|set|lazySet|offer|poll|push|pop|take"
              + "|drain|sort|getAnd|compareAnd|increment|decrement|update|accumulate).*");

  /** The modifying methods that count, cache or evict. */
  private static final Pattern UPDATES =
      Pattern.compile(
          "(merge|compute|putIfAbsent|addAndGet|getAnd(Add|Inc|Dec|Acc)|increment|decrement"
              + "|accumulate|clear|remove|retain|poll|pop|take|drain).*");

  private static final Pattern MODIFIES_ARGUMENT =
      Pattern.compile("java.util.(Arrays|Collections).(fill|setAll|sort|shuffle|addAll|swap)");
  private static final Pattern READS_PROPERTY =
      Pattern.compile(
          "java.lang.(System.getPropert(y|ies)|Integer.getInteger|Long.getLong|Boolean.getBoolean)");
  private static final Pattern LOGS =
      Pattern.compile(
          "java.io.PrintStream.print.*|.*Logger.(log|trace|debug|fine|info|warn|warning|error|severe)");
  private static final Pattern FORMATS = Pattern.compile("java.lang.String.format(ted)?");
  private static final Set<String> RETURNS_PART =
      Set.of(
          "get",
          "computeIfAbsent",
          "getOrDefault",
          "getProperty",
          "getFirst",
          "getLast",
          "getValue",
          "values",
          "entrySet",
          "iterator",
          "next");
  private static final Set<String> FILLS_ARGUMENT =
      Set.of("read", "readFully", "readNBytes", "nextBytes");

  boolean logs() {
    return LOGS.matcher(toString()).matches();
  }

  /** Returns whether its result is a text that is made of its arguments. */
  boolean formats() {
    return FORMATS.matcher(toString()).matches();
  }

  /** Returns whether the method reads an environment variable or a property; empty if neither. */
  Optional<Use> lookup() {
    return toString().equals("java.lang.System.getenv")
        ? Optional.of(Use.VARIABLE)
        : Optional.of(Use.PROPERTY).filter(_ -> READS_PROPERTY.matcher(toString()).matches());
  }

  /** Returns the index of the argument that the method modifies. The receiver has the index 0. */
  OptionalInt modifiedArgument(int arguments) {
    if (toString().equals("java.lang.System.arraycopy")) {
      return OptionalInt.of(2);
    }
    if (!isStatic && arguments > 1 && FILLS_ARGUMENT.contains(name)) {
      return OptionalInt.of(1);
    }
    boolean modifiesReceiver =
        !isStatic && owner.startsWith("java.util.") && MODIFIES.matcher(name).matches();
    return modifiesReceiver || MODIFIES_ARGUMENT.matcher(toString()).matches()
        ? OptionalInt.of(0)
        : OptionalInt.empty();
  }

  /** Returns whether the method updates a counter or a cache, as {@code merge} does. */
  boolean isUpdate() {
    return owner.endsWith("Adder") || UPDATES.matcher(name).matches();
  }

  boolean isOfAtomic() {
    return owner.contains(".atomic.");
  }

  /** Returns whether its result is an element or a view of its receiver. */
  boolean returnsPart() {
    return !isStatic && RETURNS_PART.contains(name);
  }

  @Override
  public String toString() {
    return owner + "." + name;
  }
}
