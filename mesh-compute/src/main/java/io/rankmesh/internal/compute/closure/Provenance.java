package io.rankmesh.internal.compute.closure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.compute.graph.GraphCodec;
import java.lang.invoke.SerializedLambda;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of {@link CodeServer#provenance} that comes from the bytes of one function: its name,
 * its captured values, and the classes that it uses outside jars, such as those of JShell.
 */
final class Provenance {
  private final GraphCodec codec;
  private final ClassLoader loader;
  private final Function<StateKey, Optional<CodeServer.Initializer>> initializers;
  private final Map<String, Object[]> states = new HashMap<>();
  private final List<String> functions = new ArrayList<>();
  private final List<Object> captured = new ArrayList<>();
  private final Set<String> classes = new HashSet<>();

  Provenance(
      GraphCodec codec,
      ClassLoader loader,
      Function<StateKey, Optional<CodeServer.Initializer>> initializers) {
    this.codec = codec;
    this.loader = loader;
    this.initializers = initializers;
  }

  Map<String, Long> of(byte[] function) {
    Map<String, Long> digests = new HashMap<>();
    digests.put("the captured values", digest(contents(function)));
    digests.put("the function", Digests.of(functions.toString().getBytes(UTF_8)));
    // Also digest each value alone, to tell the user which one has changed.
    for (Object value : List.copyOf(captured)) {
      digests.merge("a captured " + ShellClasses.kindOf(value), digest(value), Long::sum);
    }
    ClassDigests code = new ClassDigests(loader);
    Map<String, Long> used = code.reachableFrom(classes, inJar -> false);
    used.keySet().removeIf(name -> code.jarOf(name).isPresent());
    used.forEach((name, digest) -> digests.merge(describe(name), digest, Long::sum));
    return digests;
  }

  private long digest(Object value) {
    return Digests.ofGraph(value, codec, this::name, this::substitute);
  }

  private static String describe(String type) {
    return ShellClasses.isOfShell(type) ? "the code in JShell" : "class " + type;
  }

  private Object[] contents(byte[] bytes) {
    RankScope.Received received;
    try {
      received = RankScope.Received.of(bytes, codec);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "a job or map with checkpoints reads its function back to compare it, but %s; create that value on the rank, with a RankLocal"
              .formatted(e.getMessage()),
          e);
    }
    classes.add(received.code().getClass().getName()); // a lambda has no file, and adds nothing
    return new Object[] {received.code(), received.variables().byName()};
  }

  private String name(Class<?> type) {
    if (ClassDigests.isCompared(type.getName())) {
      classes.add(type.getName());
    }
    return ShellClasses.withoutNumbers(type.getName());
  }

  /**
   * Returns what to digest in place of an object: the initializer for a {@link StateKey}, whose id
   * is random, and the captured values for a lambda. Also records the lambda's name and class.
   */
  private Object substitute(Object value) {
    if (value instanceof StateKey key) {
      return states.computeIfAbsent(
          key.id,
          id ->
              initializers
                  .apply(key)
                  .map(
                      initializer ->
                          new Object[] {contents(initializer.bytes()), initializer.shellCode()})
                  .orElse(new Object[] {id}));
    } else if (value instanceof SerializedLambda lambda) {
      String owner = lambda.getImplClass().replace('/', '.');
      if (ClassDigests.isCompared(owner)
          || lambda.getImplClass().equals(lambda.getCapturingClass())) {
        classes.add(owner);
      }
      functions.add(
          ShellClasses.withoutNumbers(
              owner + "::" + lambda.getImplMethodName() + lambda.getImplMethodSignature()));
      Object[] values =
          IntStream.range(0, lambda.getCapturedArgCount())
              .mapToObj(lambda::getCapturedArg)
              .toArray();
      Stream.of(values).filter(Objects::nonNull).forEach(captured::add);
      return values;
    }
    return value;
  }
}
