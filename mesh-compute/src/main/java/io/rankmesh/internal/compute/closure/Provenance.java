package io.rankmesh.internal.compute.closure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests.NamedDigest;
import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.compute.graph.GraphCodec;
import java.lang.invoke.SerializedLambda;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of {@link CodeServer#provenance} that comes from the bytes of one function: its name,
 * its captured values, and the classes that it uses outside jars, such as those of JShell.
 */
final class Provenance {
  private static final Logger LOG = LoggerFactory.getLogger(Provenance.class);

  private final GraphCodec codec;
  private final ClassLoader loader;
  private final Function<StateKey, Optional<CodeServer.Initializer>> initializers;
  private final Map<String, Object[]> states = new HashMap<>();
  private final List<String> functions = new ArrayList<>();
  private final CapturedValues captured;
  private final Set<String> classes = new HashSet<>();

  Provenance(
      GraphCodec codec,
      ClassLoader loader,
      Function<StateKey, Optional<CodeServer.Initializer>> initializers) {
    this.codec = codec;
    this.loader = loader;
    this.captured = new CapturedValues(loader);
    this.initializers = initializers;
  }

  Map<String, Long> of(byte[] function) {
    Map<String, Long> digests = new HashMap<>();
    digests.put("the captured values", digest(contents(function)));
    digests.put("the function", Digests.of(functions.toString().getBytes(UTF_8)));
    ClassDigests code = new ClassDigests(loader);
    Map<String, Long> used = code.reachableFrom(classes, inJar -> false);
    used.keySet().removeIf(name -> code.jarOf(name).isPresent());
    used.forEach((name, digest) -> digests.merge(describe(name), digest, Long::sum));
    return digests;
  }

  /**
   * Digests each captured value alone, to tell the user which one has changed. Call it after {@link
   * #of}.
   */
  Map<String, NamedDigest> ofValues() {
    Map<String, NamedDigest> digests = new HashMap<>();
    for (CapturedValues.Value value : List.copyOf(captured.values())) {
      try {
        long digest = digest(new Object[] {value.value()});
        digests.merge(
            value.key(),
            new NamedDigest(value.name(), digest),
            (first, next) -> new NamedDigest(first.name(), first.digest() + digest));
      } catch (IllegalArgumentException e) {
        LOG.debug("{} is not serialized by itself", value.name(), e);
      }
    }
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
    if (!received.code().getClass().isHidden()) {
      captured.addFields(received.code());
    }
    received.variables().byName().forEach(captured::addShellVariable);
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
                  .map(initializer ->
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
      captured.addLambda(lambda);
      return IntStream.range(0, lambda.getCapturedArgCount())
          .mapToObj(lambda::getCapturedArg)
          .toArray();
    }
    return value;
  }
}
