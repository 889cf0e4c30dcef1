package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests.NamedDigest;
import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.Reach.Assignment;
import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.settings.Settings;
import java.io.File;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.SerializedLambda;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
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

  /** A value with so few elements goes with the call, so that the driver may modify it at once. */
  private static final int SENT_AT_ONCE = 1000;

  private static final byte[] NO_BYTES = {};

  private final Map<Class<?>, OwnClasses> applications = new HashMap<>();
  private final Map<Function, Analysis> analyses = new HashMap<>();

  /**
   * The fields that the functions so far have changed. A later one may only read such a counter.
   */
  private final Set<Static> ofRanks = new HashSet<>();

  /** The digest of each field at the first call that has sent it. */
  private final Map<Static, Long> firstDigests = new HashMap<>();

  /** The last value of each field, so that a loop of jobs serializes it once. */
  private final Map<Field, OfferedStatic> last = new HashMap<>();

  /** By their keys. The snapshots of running calls keep their values alive. */
  private final Map<String, WeakReference<OfferedStatic>> offered = new ConcurrentHashMap<>();

  /**
   * The inputs of one call.
   *
   * @param offered what the ranks can fetch while this snapshot is reachable
   * @param paths the Paths and Files that are the values of fields
   * @param digests of the fields that count for resuming, without secrets
   * @param variables those that count for resuming
   */
  public record Snapshot(
      Optional<StaticValues> values,
      List<OfferedStatic> offered,
      List<Object> paths,
      Map<String, NamedDigest> digests,
      List<Variable> variables,
      boolean mayWriteFiles) {}

  private record Function(Class<?> owner, Set<Fact> roots) {}

  private record Analysis(
      List<Candidate> fields, Effects effects, Set<Variable> variables, boolean mayWriteFiles) {}

  /**
   * A field that a function reads.
   *
   * @param variables those from which its class initializes it
   * @param initial the value that its class gives it, if that is a literal
   * @param marksRun whether it only marks or times a run, and so has another value in each run
   */
  private record Candidate(
      Static name,
      Field field,
      Set<Variable> variables,
      Optional<Object> initial,
      boolean marksRun) {}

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
    List<OfferedStatic> values = new ArrayList<>();
    List<Object> paths = new ArrayList<>();
    Set<Class<?>> covered = data.classes();
    Map<String, NamedDigest> digests = new HashMap<>();
    for (Candidate candidate : analysis.fields()) {
      Field field = candidate.field();
      boolean isShared =
          analysis.effects().written().contains(candidate.name())
              || ofRanks.contains(candidate.name());
      boolean isOfWorld =
          !candidate.variables().isEmpty()
              && candidate.variables().stream().allMatch(it -> it.isOfRanks(ofWorld));
      boolean isOfRanks =
          isShared
              ? !classes.sides().needsStartValue(candidate.name(), field, analysis.effects())
              : isOfWorld && !classes.sides().isChangedByDriver(candidate.name(), field);
      if (isOfRanks || !hasValue(candidate)) {
        continue;
      }
      Object value = DataDigest.read(field, null);
      long before = data.size();
      Optional<Long> ofData = digest(data, field, value);
      Optional<Long> digest =
          ofData.or(() ->
              !isShared
                      && !Modifier.isFinal(field.getModifiers())
                      && classes.sides().isChangedByDriver(candidate.name(), field)
                  ? digestOfStrategy(value, data, codec)
                  : Optional.empty());
      if (digest.isEmpty()) {
        continue;
      }
      OfferedStatic own =
          offer(
              field,
              StaticValues.Entry.key(candidate.name().toString(), digest.get()),
              value,
              () ->
                  isShared
                      || digest(new DataDigest(covered::contains, true), field, value)
                          .equals(ofData),
              codec);
      values.add(own);
      var entry =
          new StaticValues.Entry(
              candidate.name().owner(),
              field.getName(),
              digest.get(),
              DataDigest.isPlain(field.getType()) ? 0 : System.identityHashCode(value),
              isUnset(candidate, value),
              isShared,
              data.size() - before <= SENT_AT_ONCE ? own.bytes().orElse(NO_BYTES) : NO_BYTES);
      entries.add(entry);
      if (value instanceof Path || value instanceof File) {
        paths.add(value);
      }
      firstDigests.putIfAbsent(candidate.name(), digest.get());
      if (isRecorded && !candidate.marksRun() && !isSecret(candidate)) {
        recorded(candidate, value, digest.get(), isShared, analysis.effects(), classes)
            .ifPresent(it -> ProgramDigests.putInput(digests, "the static field " + entry, it));
      }
    }
    Set<Fact> all = new HashSet<>(roots);
    data.classes().forEach(type -> all.add(new Fact.Instance(type.getName())));
    if (all.size() > roots.size()) { // the fields hold objects, whose methods may read further ones
      return read(owner, all, ofWorld, isRecorded, codec);
    }
    ofRanks.addAll(analysis.effects().written());
    List<String> types = data.classes().stream().map(Class::getName).sorted().toList();
    return new Snapshot(
        entries.isEmpty() ? Optional.empty() : Optional.of(new StaticValues(entries, types)),
        values,
        paths,
        digests,
        analysis.variables().stream()
            .filter(variable -> !variable.isOfRanks(ofWorld) && !variable.isSecret())
            .toList(),
        analysis.mayWriteFiles());
  }

  /**
   * Returns the digest that counts for resuming. It has no secrets, and nothing that the ranks in
   * this JVM may have changed, because that differs from run to run.
   */
  private Optional<Long> recorded(
      Candidate candidate,
      @Nullable Object value,
      long digest,
      boolean isShared,
      Effects function,
      OwnClasses classes) {
    Static name = candidate.name();
    DataDigest data = new DataDigest(type -> classes.contains(type.getName()), false);
    if (isShared) {
      Set<String> parts = classes.sides().inputParts(name, candidate.field(), function);
      if (value != null
          && !parts.isEmpty()
          && !classes.sides().isAssignedByDriver(name, candidate.field())) {
        return Optional.of(data.ofFields(value, parts));
      }
      boolean mayBeOfRanks =
          ofRanks.contains(name) && !Objects.equals(firstDigests.get(name), digest);
      if (mayBeOfRanks || !function.observes(name)) {
        return Optional.empty();
      }
    }
    return digest(data, candidate.field(), value).or(() -> Optional.of(digest));
  }

  private static Optional<Long> digest(DataDigest data, Field field, @Nullable Object value) {
    try {
      return data.of(field, value);
    } catch (ConcurrentModificationException cacheInUse) {
      return Optional.empty();
    }
  }

  /**
   * Returns the digest of a lambda or comparator that the driver has chosen. A rank in another JVM
   * has another digest, and so takes the value, or refuses one that can't be serialized.
   */
  private static Optional<Long> digestOfStrategy(
      @Nullable Object value, DataDigest data, GraphCodec codec) {
    if (value == null || !(value.getClass().isHidden() || value instanceof Comparator)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Digests.of(codec.serialize(value)));
    } catch (IllegalArgumentException unsent) {
      return Optional.of(data.ofFields(value));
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

  private OfferedStatic offer(
      Field field,
      String key,
      @Nullable Object value,
      BooleanSupplier isUnchanged,
      GraphCodec codec) {
    OfferedStatic known = last.get(field);
    if (known == null || !known.has(key, value)) {
      known = new OfferedStatic(key, value, isUnchanged, codec);
      last.put(field, known);
      offered.values().removeIf(reference -> reference.refersTo(null));
      offered.put(key, new WeakReference<>(known));
    }
    return known;
  }

  /** Returns the serialized value for a {@link StaticValues.Entry#key}, if it can be sent. */
  Optional<byte[]> serialize(String key) {
    return Optional.ofNullable(offered.get(key))
        .map(WeakReference::get)
        .flatMap(OfferedStatic::bytes);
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
      List<Assignment> assignments = classes.assignments(name);
      List<Assignment> initial = assignments.stream().filter(Assignment::isInitial).toList();
      Reach source =
          new Reach(classes, initial.stream().flatMap(it -> it.write().source().stream()).toList());
      Optional<Field> field = field(name, classes);
      if (field.isEmpty()) {
        continue;
      }
      boolean marksRun = Incidental.marksRun(name, reach, classes);
      boolean isOfJvm =
          marksRun
              || field.get().isEnumConstant()
              || Incidental.describesJvm(field.get().getType(), source);
      if (!isOfJvm || classes.sides().isChangedByDriver(name, field.get())) {
        Optional<Object> literal =
            initial.stream().allMatch(it -> it.write().isReset())
                ? Optional.of(0)
                : initial.getFirst().write().constant().filter(_ -> initial.size() == 1);
        fields.add(new Candidate(name, field.get(), source.variables(), literal, marksRun));
      }
    }
    return new Analysis(fields, reach.effects(), reach.variables(), reach.mayWriteFiles());
  }

  /** Returns false for a constant of an enum that nobody can modify. */
  private static boolean hasState(Field field) {
    return !field.isEnumConstant()
        || Arrays.stream(field.getType().getDeclaredFields())
            .filter(it -> !Modifier.isStatic(it.getModifiers()))
            .anyMatch(
                it -> !Modifier.isFinal(it.getModifiers()) || !DataDigest.isPlain(it.getType()));
  }

  /** Skips the fields that compilers and agents add. */
  private static Optional<Field> field(Static name, OwnClasses classes) {
    try {
      Class<?> owner = Class.forName(name.owner(), false, classes.main().getClassLoader());
      return Optional.of(owner.getDeclaredField(name.name()))
          .filter(it -> !it.isSynthetic() && hasState(it) && it.trySetAccessible());
    } catch (ReflectiveOperationException | LinkageError onlyOnTheHosts) {
      return Optional.empty();
    }
  }
}
