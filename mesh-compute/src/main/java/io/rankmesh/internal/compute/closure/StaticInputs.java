package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests.NamedDigest;
import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.OwnClasses.Code;
import io.rankmesh.internal.compute.closure.Reach.Assignment;
import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.settings.Settings;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which static fields and variables are inputs of a driver's functions, and reads them. A
 * static field of the application is an input if a function reads it, it holds data, and no
 * function changes it. The code of each function is analysed once. Thread-safe.
 */
public final class StaticInputs {
  private static final Logger LOG = LoggerFactory.getLogger(StaticInputs.class);
  private static final Pattern ASKS_MACHINE =
      Pattern.compile(
          "java.(lang.(Runtime[.]|Process|management)|net.(InetAddress.getLocal|NetworkInterface)"
              + "|nio.file.Files.createTemp|io.File.createTemp|lang.System.lineSeparator)");
  private static final Pattern ASKS_CLOCK =
      Pattern.compile("java.(lang.System.(nanoTime|currentTimeMillis)|time.\\w+.now)[(]");

  private final Map<Class<?>, OwnClasses> applications = new HashMap<>();
  private final Map<Function, Analysis> analyses = new HashMap<>();

  /**
   * The fields that the functions so far have changed. A later one may only read such a counter.
   */
  private final Set<Static> ofRanks = new HashSet<>();

  /** The values that were sent last, so that a loop of jobs serializes them once. */
  private Optional<StaticValues> last = Optional.empty();

  /**
   * The inputs of one call.
   *
   * @param digests of the fields that count for resuming, without secrets
   * @param variables those that count for resuming
   */
  public record Snapshot(
      Optional<StaticValues> values,
      Map<String, NamedDigest> digests,
      List<Variable> variables,
      boolean mayWriteFiles) {}

  private record Function(Class<?> owner, Set<Fact> roots) {}

  private record Analysis(
      List<Candidate> fields,
      Set<Static> written,
      Set<Variable> variables,
      boolean mayWriteFiles) {}

  /**
   * A field that a function reads.
   *
   * @param variables those from which its class initializes it
   * @param initial the value that its class gives it, if that is a literal
   * @param isSetByDriver whether code that the function does not reach gives it a value
   * @param isChosenLambda whether code outside the initializer of its class assigns a lambda to it
   */
  private record Candidate(
      Static name,
      Field field,
      Set<Variable> variables,
      Optional<Object> initial,
      boolean isSetByDriver,
      boolean isChosenLambda) {}

  /** Returns the code that an object in a serialized function brings with it. */
  static Optional<Fact> rootOf(Object object) {
    if (object instanceof SerializedLambda lambda) {
      int kind = lambda.getImplMethodKind();
      return Optional.of(
          new Fact.Call(
              lambda.getImplClass().replace('/', '.'),
              lambda.getImplMethodName() + lambda.getImplMethodSignature(),
              kind == MethodHandleInfo.REF_invokeVirtual
                  || kind == MethodHandleInfo.REF_invokeInterface,
              true));
    } else if (object instanceof StaticField field) {
      return Optional.of(new Fact.Read(new Static(field.owner().getName(), field.name())));
    }
    return object.getClass().getClassLoader() == null
        ? Optional.empty()
        : Optional.of(new Fact.Instance(object.getClass().getName()));
  }

  /**
   * Reads the inputs of a function.
   *
   * @param ofWorld the inputs of its world
   * @param isRecorded whether the call has checkpoints, and so needs {@link Snapshot#digests}
   */
  synchronized Snapshot read(
      Class<?> owner,
      Set<Fact> roots,
      Map<String, String> ofWorld,
      boolean isRecorded,
      GraphCodec codec) {
    OwnClasses classes = applications.computeIfAbsent(owner, OwnClasses::new);
    Analysis analysis =
        analyses.computeIfAbsent(
            new Function(owner, Set.copyOf(roots)), _ -> analyse(classes, roots));
    DataDigest data = new DataDigest(type -> classes.contains(type.getName()), true);
    List<StaticValues.Entry> entries = new ArrayList<>();
    Map<String, @Nullable Object> values = new HashMap<>();
    Map<String, NamedDigest> digests = new HashMap<>();
    for (Candidate candidate : analysis.fields()) {
      Field field = candidate.field();
      boolean isShared =
          analysis.written().contains(candidate.name()) || ofRanks.contains(candidate.name());
      boolean isOfRanks =
          isShared
              || (!candidate.variables().isEmpty()
                  && candidate.variables().stream().allMatch(it -> it.isOfRanks(ofWorld)));
      if ((isOfRanks && !candidate.isSetByDriver()) || !hasValue(candidate)) {
        continue;
      }
      Object value = DataDigest.read(field, null);
      Optional<Long> digest =
          digest(data, value)
              .or(() ->
                  candidate.isChosenLambda() && !isShared
                      ? digestOfLambda(value, codec)
                      : Optional.empty());
      if (digest.isEmpty()) {
        continue;
      }
      int identity = DataDigest.isPlain(field.getType()) ? 0 : System.identityHashCode(value);
      var entry =
          new StaticValues.Entry(
              candidate.name().owner(),
              field.getName(),
              digest.get(),
              identity,
              isUnset(candidate, value),
              isShared);
      entries.add(entry);
      if (!Modifier.isFinal(field.getModifiers())) {
        values.put(entry.toString(), value);
      }
      if (isRecorded && !ofRanks.contains(candidate.name()) && !isSecret(candidate)) {
        digest(new DataDigest(type -> classes.contains(type.getName()), false), value)
            .or(() -> digest)
            .ifPresent(it -> ProgramDigests.putInput(digests, "the static field " + entry, it));
      }
    }
    Set<Fact> all = new HashSet<>(roots);
    data.classes().forEach(type -> all.add(new Fact.Instance(type.getName())));
    if (all.size() > roots.size()) { // the fields hold objects, whose methods may read further ones
      return read(owner, all, ofWorld, isRecorded, codec);
    }
    ofRanks.addAll(analysis.written());
    List<String> types = data.classes().stream().map(Class::getName).sorted().toList();
    if (!entries.isEmpty() && last.filter(sent -> sent.fields().equals(entries)).isEmpty()) {
      last = Optional.of(new StaticValues(entries, types, serialize(values, codec)));
    }
    return new Snapshot(
        entries.isEmpty() ? Optional.empty() : last,
        digests,
        analysis.variables().stream()
            .filter(variable -> !variable.isOfRanks(ofWorld) && !variable.isSecret())
            .toList(),
        analysis.mayWriteFiles());
  }

  private static Optional<Long> digest(DataDigest data, @Nullable Object value) {
    try {
      return data.of(value);
    } catch (ConcurrentModificationException cacheInUse) {
      return Optional.empty();
    }
  }

  private static Optional<Long> digestOfLambda(@Nullable Object lambda, GraphCodec codec) {
    try {
      return Optional.of(Digests.of(codec.serialize(Optional.ofNullable(lambda))));
    } catch (IllegalArgumentException unsent) { // a rank in another JVM refuses it
      return Optional.of(0L);
    }
  }

  private static boolean isSecret(Candidate candidate) {
    return Settings.isSecret(candidate.name().name())
        || candidate.variables().stream().anyMatch(Variable::isSecret);
  }

  private static boolean isUnset(Candidate candidate, @Nullable Object value) {
    boolean isFinal = Modifier.isFinal(candidate.field().getModifiers());
    boolean isPrimitive = candidate.field().getType().isPrimitive();
    Optional<String> initial = candidate.initial().map(Object::toString);
    return switch (value) {
      case null -> candidate.initial().equals(Optional.of(0));
      case Boolean flag when isPrimitive -> initial.equals(Optional.of(flag ? "1" : "0"));
      case Number number when isPrimitive ->
          initial.equals(Optional.of(number.doubleValue() == 0 ? "0" : number.toString()));
      case String text -> candidate.initial().equals(Optional.of(text));
      case Collection<?> elements -> isFinal && elements.isEmpty();
      case Map<?, ?> map -> isFinal && map.isEmpty();
      default ->
          isFinal
              && value.getClass().getPackageName().endsWith(".atomic")
              && Set.of("0", "false", "null").contains(value.toString());
    };
  }

  /** Leaves out what can't be serialized, which a rank refuses unless it has the same value. */
  private static byte[] serialize(Map<String, @Nullable Object> values, GraphCodec codec) {
    Map<String, byte[]> serialized = new HashMap<>();
    values.forEach((name, value) -> {
      try {
        serialized.put(name, codec.serialize(Optional.ofNullable(value)));
      } catch (IllegalArgumentException e) {
        LOG.debug("the static field {} can't be sent", name, e);
      }
    });
    return codec.serialize(serialized);
  }

  /**
   * Returns whether the driver has initialized the class of a field. One that only the ranks use
   * may load a model or a native library, so it is initialized here only for a plain setting.
   */
  private static boolean hasValue(Candidate candidate) {
    Field field = candidate.field();
    try {
      var lookup = MethodHandles.privateLookupIn(field.getDeclaringClass(), MethodHandles.lookup());
      if (DataDigest.isPlain(field.getType()) && !candidate.variables().isEmpty()) {
        lookup.ensureInitialized(field.getDeclaringClass());
      }
      // The JDK has no query for this, but uses a special handle until the class is initialized.
      return !lookup.unreflectVarHandle(field).getClass().getSimpleName().startsWith("Lazy");
    } catch (IllegalAccessException | LinkageError e) {
      LOG.debug("the driver has no value of {}", field, e);
      return false;
    }
  }

  private static Analysis analyse(OwnClasses classes, Set<Fact> roots) {
    Reach reach = new Reach(classes, roots);
    Set<Static> names = new TreeSet<>(Comparator.comparing(Static::toString));
    names.addAll(reach.read());
    List<Candidate> fields = new ArrayList<>();
    for (Static name : names) {
      List<Assignment> assignments = reach.assignments(name);
      List<Assignment> initial = assignments.stream().filter(Assignment::isInitial).toList();
      Reach source =
          new Reach(classes, initial.stream().flatMap(it -> it.write().source().stream()).toList());
      Optional<Field> field = field(name, classes);
      if (field.isEmpty()) {
        continue;
      }
      boolean isSetByDriver = isSetByDriver(name, field.get(), reach, classes);
      boolean isOfMachine =
          !isSetByDriver
              && DataDigest.isPlain(field.get().getType())
              && source.variables().stream().allMatch(it -> it.isOfRanks(Map.of()))
              && calls(source.calls(), ASKS_MACHINE);
      if (!isOfMachine && !isStartTime(name, assignments, reach, classes)) {
        Optional<Object> literal =
            initial.stream().allMatch(it -> it.write().isReset())
                ? Optional.of(0)
                : initial.getFirst().write().constant().filter(_ -> initial.size() == 1);
        boolean isChosenLambda =
            assignments.stream()
                .filter(it -> !it.isInitial() && !it.write().source().isEmpty())
                .anyMatch(it ->
                    it.write().source().getLast() instanceof Fact.Call call && call.isLambda());
        fields.add(
            new Candidate(
                name, field.get(), source.variables(), literal, isSetByDriver, isChosenLambda));
      }
    }
    return new Analysis(fields, reach.written(), reach.variables(), reach.mayWriteFiles());
  }

  /** Returns whether code that the function does not reach gives a field its value. */
  private static boolean isSetByDriver(Static name, Field field, Reach reach, OwnClasses classes) {
    if (Modifier.isFinal(field.getModifiers())) {
      return !field.getType().getPackageName().endsWith(".atomic")
          && classes.methods(classes.main().getName()).stream()
              .filter(method -> method.signature().startsWith("main("))
              .anyMatch(main -> classes.facts(main).contains(new Fact.Flow(name, Fact.Use.CHANGE)));
    }
    // Parsers of arguments, such as picocli, assign annotated fields by reflection. A lambda may be
    // the function of another job.
    return field.getAnnotations().length > 0
        || reach.assignments(name).stream()
            .filter(it -> !it.isInitial() && !it.write().isReset())
            .map(Assignment::method)
            .anyMatch(method ->
                !reach.methods().contains(method) && !method.signature().startsWith("lambda$"));
  }

  /**
   * Returns whether a field only measures time: it is set from the clock and read only along with
   * the clock, or holds an object like a stopwatch, whose constructor reads the clock.
   */
  private static boolean isStartTime(
      Static name, List<Assignment> assignments, Reach reach, OwnClasses classes) {
    List<Fact> source = assignments.stream().flatMap(it -> it.write().source().stream()).toList();
    if (calls(source, ASKS_CLOCK)) {
      return reach.methods().stream()
          .map(classes::facts)
          .filter(facts -> facts.contains(new Fact.Read(name)))
          .allMatch(facts -> calls(facts, ASKS_CLOCK));
    }
    return source.stream()
        .anyMatch(fact ->
            fact instanceof Fact.Call call
                && call.signature().startsWith("<init>")
                && calls(classes.facts(new Code(call.owner(), call.signature())), ASKS_CLOCK)
                && reach.methods().stream()
                    .anyMatch(method ->
                        method.owner().equals(call.owner())
                            && !method.signature().startsWith("<init>")
                            && calls(classes.facts(method), ASKS_CLOCK)));
  }

  private static boolean calls(Collection<? extends Fact> facts, Pattern methods) {
    return facts.stream()
        .anyMatch(
            fact -> fact instanceof Fact.Call && methods.matcher(fact.toString()).lookingAt());
  }

  /** Skips the fields that compilers and agents add, and the constants of enums. */
  private static Optional<Field> field(Static name, OwnClasses classes) {
    try {
      Class<?> owner = Class.forName(name.owner(), false, classes.main().getClassLoader());
      return Optional.of(owner.getDeclaredField(name.name()))
          .filter(it -> !it.isSynthetic() && !it.isEnumConstant() && it.trySetAccessible());
    } catch (ReflectiveOperationException | LinkageError onlyOnTheHosts) {
      return Optional.empty();
    }
  }
}
