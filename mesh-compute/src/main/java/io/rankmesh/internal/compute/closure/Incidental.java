package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.OwnClasses.Code;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Recognizes the static fields whose values are meant to differ between JVMs and between runs, and
 * so must not fail a job.
 */
final class Incidental {
  private static final Pattern ASKS_MACHINE =
      Pattern.compile(
          "java.(lang.(Runtime[.]|Process|management)|net.(InetAddress.getLocal|NetworkInterface)"
              + "|nio.file.Files.createTemp|io.File.createTemp|lang.System.lineSeparator)");
  private static final Pattern ASKS_ALL_VARIABLES =
      Pattern.compile("java.lang.System.(getenv|getProperties)[(][)]");
  private static final Pattern ASKS_CLOCK =
      Pattern.compile(
          "java.(lang.System.(nanoTime|currentTimeMillis)|time.\\w*(Instant|Time).now)[(]");
  private static final Pattern ASKS_CHANCE =
      Pattern.compile("java.(util.(UUID|concurrent.ThreadLocal|)[.]?[rR]andom|lang.Math.random)");

  /** Each JVM iterates over these collections in another order. */
  private static final Pattern SHUFFLES = Pattern.compile("java.util.(Set|Map).(of|copyOf)");

  private Incidental() {}

  /**
   * Returns whether the initial value of a field describes its JVM, as does a singleton that notes
   * when it was created.
   *
   * @param source the code that computes that value
   */
  static boolean describesJvm(Class<?> type, Reach source) {
    if (!source.variables().stream().allMatch(it -> it.isOfRanks(Map.of()))) {
      return false;
    }
    boolean hasOrder =
        type.isArray() || type == String.class || type == Pattern.class || type == List.class;
    return (DataDigest.isPlain(type) && calls(source.calls(), ASKS_MACHINE))
        || (Map.class.isAssignableFrom(type) && calls(source.calls(), ASKS_ALL_VARIABLES))
        || (type.getClassLoader() != null && !type.isRecord() && calls(source.calls(), ASKS_CLOCK))
        || (hasOrder && calls(source.calls(), SHUFFLES));
  }

  /**
   * Returns whether a field only marks or times a run. It is set from the clock and read only along
   * with the clock, or holds an object like a stopwatch, whose constructor reads the clock. Or it
   * is set from the clock or at random, and only logged.
   */
  static boolean marksRun(Static name, Reach function, OwnClasses classes) {
    List<Fact> source =
        classes.assignments(name).stream().flatMap(it -> it.write().source().stream()).toList();
    boolean isTime = asksClock(source, classes);
    if (isTime || calls(source, ASKS_CHANCE)) {
      return !function.effects().observes(name)
          || (isTime
              && function.methods().stream()
                  .map(classes::facts)
                  .filter(facts -> facts.contains(new Fact.Read(name)))
                  .allMatch(facts -> asksClock(facts, classes)));
    }
    return source.stream()
        .anyMatch(fact ->
            fact instanceof Fact.Call call
                && call.signature().startsWith("<init>")
                && calls(classes.facts(new Code(call.owner(), call.signature())), ASKS_CLOCK)
                && function.methods().stream()
                    .anyMatch(method ->
                        method.owner().equals(call.owner())
                            && !method.signature().startsWith("<init>")
                            && calls(classes.facts(method), ASKS_CLOCK)));
  }

  /** Returns whether code reads the clock, itself or through a helper such as {@code now()}. */
  private static boolean asksClock(List<Fact> facts, OwnClasses classes) {
    return calls(facts, ASKS_CLOCK)
        || facts.stream()
            .anyMatch(fact ->
                fact instanceof Fact.Call call
                    && call.signature().matches("\\w+[(][)](J|Ljava/time/.*)")
                    && calls(classes.facts(new Code(call.owner(), call.signature())), ASKS_CLOCK));
  }

  private static boolean calls(Collection<? extends Fact> facts, Pattern methods) {
    return facts.stream()
        .anyMatch(
            fact -> fact instanceof Fact.Call && methods.matcher(fact.toString()).lookingAt());
  }
}
