package io.rankmesh.internal.compute.closure;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.code.ApplicationClassPath;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.code.ManifestClassPath;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.compute.transport.LargeValues;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.shell.NestedJars;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes the functions of a driver, and sends its ranks what they lack: classes, and the
 * initializers of RankLocals. Thread-safe.
 */
public final class CodeServer implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(CodeServer.class);
  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final GraphCodec codec;
  private final LinkTransport transport;
  private final ActorRef<Command> actor;
  private final SessionRenewer renewer;
  private final Map<ClassLoader, String> sources = new ConcurrentHashMap<>();

  /** The names of the classes that define the functions sent so far. */
  private final Set<String> owners = ConcurrentHashMap.newKeySet();

  private final Map<Class<?>, ProgramCode> classPaths = new ConcurrentHashMap<>(); // by owner
  private final Map<String, Initializer> initializers = new ConcurrentHashMap<>(); // by key

  @SuppressWarnings("UndefinedEquals") // futures are compared by identity
  private final Map<CompletableFuture<?>, Prepared> running = new ConcurrentHashMap<>();

  /**
   * The ids of the RankLocals whose values a rank has discarded since the last edit in JShell. The
   * driver warns only once for each.
   */
  private final Set<String> discarded = ConcurrentHashMap.newKeySet();

  private final StaticInputs statics = new StaticInputs();
  private int version;

  /** A message from a rank. */
  @JsonTypeName("closure.command")
  public sealed interface Command extends MeshSerializable, DeadLetterSuppression {}

  /**
   * A rank's request for a class, its digests or a RankLocal's initializer. The rank repeats it
   * until {@link Fetched} arrives.
   *
   * @param source the {@link Closure#source} of the function
   * @param name the name of a class, the id of a {@link StateKey}, or a {@link
   *     StaticValues.Entry#key}
   */
  @JsonTypeName("closure.fetch")
  record Fetch(Kind kind, String source, String name, ActorRef<Fetched> replyTo)
      implements Command {
    @JsonTypeName("closure.fetch.kind")
    enum Kind {
      CLASS,
      /** The {@link Fingerprint} of a class, with a checksum for each library that it uses. */
      DIGESTS,
      /** The {@link Fingerprint} of a class, with a digest for each library class that it uses. */
      ALL_DIGESTS,
      /** What initializes a RankLocal or a static field. The keys of the two never collide. */
      INITIALIZER
    }
  }

  /** The reply to {@link Fetch}; without bytes if the driver has none, or can't send them. */
  @JsonTypeName("closure.fetched")
  record Fetched(byte[] bytes) implements MeshSerializable {}

  /**
   * Identifies the code of a class.
   *
   * @param classes the digests of the class and of those that it uses, by name
   * @param jars the checksum of the jar of each library class, which stands in for the digests of
   *     the classes that it uses
   */
  record Fingerprint(Map<String, Long> classes, Map<String, Long> jars) {}

  /**
   * A rank has discarded a RankLocal's value after an edit in JShell. The driver logs that once for
   * all ranks.
   */
  @JsonTypeName("closure.discarded")
  record Discarded(String key, String why) implements Command {}

  /**
   * A function that is ready to be sent.
   *
   * @param owner the top-level class that defines it
   * @param codec reads its results
   * @param states the keys of its RankLocals, which must not be garbage collected while it runs
   * @param variables the JShell variables that it and its initializers use
   * @param inputs the static fields and environment variables that they use
   * @param paths the Paths and Files that the function has captured, or reads from static fields
   */
  public record Prepared(
      Closure closure,
      Class<?> owner,
      GraphCodec codec,
      List<StateKey> states,
      Set<ShellVariables.Value> variables,
      StaticInputs.Snapshot inputs,
      List<Object> paths) {}

  /**
   * The serialized function with which a rank creates the value of a RankLocal.
   *
   * @param shellCode the digest of its JShell code when it was first sent, or 0. Later edits don't
   *     count, because the ranks may keep the value.
   * @param nested the keys of the RankLocals that it captures
   * @param code where the search for its static fields starts
   */
  record Initializer(
      WeakReference<StateKey> key,
      byte[] bytes,
      long shellCode,
      List<StateKey> nested,
      Set<ShellVariables.Value> variables,
      Set<Fact> code) {}

  /**
   * Identifies a program. The digests are the same in each of its runs.
   *
   * @param inputs the digests of its code and inputs, by a description such as {@code class Job}
   * @param values the digest of each captured value, which only serves to name those that differ;
   *     and those of {@link #putInput}
   * @param wholeJars for the inputs that are fat jars, the digest that also covers the Rankmesh in
   *     them, which is what earlier builds have recorded
   */
  @JsonTypeName("closure.program-digests")
  public record ProgramDigests(
      Map<String, String> inputs,
      Map<String, NamedDigest> values,
      Optional<Map<String, String>> wholeJars) {
    /** The prefix of the keys of {@link #putInput}. */
    public static final String INPUT = "input ";

    /**
     * Adds a static field or a variable to {@link #values}. It counts only if both runs have it,
     * because earlier builds have recorded none.
     */
    public static void putInput(Map<String, NamedDigest> values, String name, long digest) {
      values.put(INPUT + name, new NamedDigest(name, digest));
    }

    @JsonTypeName("closure.program-digests.named-digest")
    public record NamedDigest(String name, long digest) {}
  }

  private record ProgramCode(List<Path> classPath, ClassPathDigests digests) {}

  private CodeServer(ActorSystem<?> system) {
    this.system = system;
    this.codec = GraphCodec.of(system);
    this.transport = LinkTransport.get(system);
    this.actor =
        system.systemActorOf(
            Behaviors.receive(Command.class)
                .onMessage(Fetch.class, this::onFetch)
                .onMessage(Discarded.class, this::onDiscarded)
                .build(),
            "mesh-code-server",
            MeshProps.BLOCKING);
    this.renewer = new SessionRenewer(system, actor, this::takeUnreachableKeys);
  }

  /**
   * Returns the server of a driver.
   *
   * @throws IllegalStateException if its node does not accept code
   */
  public static CodeServer get(ActorSystem<?> system) {
    // Check first that the node accepts code. Akka would wrap and cache an extension's exception.
    GraphCodec.of(system);
    return ID.apply(system);
  }

  /**
   * Serializes a function to run on these ranks. Also serializes the initializers of its RankLocals
   * on their first use, for the ranks to fetch.
   *
   * @param ofWorld the digests of the world's inputs, such as its variables
   * @param isRecorded whether the call has checkpoints
   * @throws IllegalArgumentException if that fails
   */
  public Prepared prepare(
      Object function, WorldSlice ranks, Map<String, String> ofWorld, boolean isRecorded) {
    ClassLoader loader = function.getClass().getClassLoader();
    String source = sources.computeIfAbsent(loader, first -> UUID.randomUUID().toString());
    Class<?> owner = function.getClass().getNestHost();
    owners.add(owner.getName());
    boolean isOfShell = ShellClasses.isLoaderOfShell(loader);
    List<StateKey> states = new ArrayList<>();
    ShellVariables variables = new ShellVariables(loader);
    Set<Fact> code = new HashSet<>();
    List<Object> paths = new ArrayList<>();
    byte[] bytes = serialize(function, variables, states, code, paths);
    Set<ShellVariables.Value> values = variables.values(codec);
    for (int i = 0; i < states.size(); i++) {
      StateKey key = states.get(i);
      if (key.initializer != null && !initializers.containsKey(key.id)) {
        add(key, isOfShell);
      }
      Initializer known = initializers.get(key.id);
      if (known != null) {
        known.nested().stream().filter(other -> !states.contains(other)).forEach(states::add);
        values.addAll(known.variables());
        code.addAll(known.code());
      }
    }
    StaticInputs.Snapshot inputs = statics.read(owner, code, ofWorld, isRecorded, codec);
    paths.addAll(inputs.paths());
    return new Prepared(
        new Closure(
            bytes, actor, source, version(), isOfShell, renewer.add(ranks), inputs.values()),
        owner,
        codec.withLoader(loader),
        states,
        values,
        inputs,
        paths);
  }

  private void add(StateKey key, boolean isOfShell) {
    if (isOfShell && !initializers.isEmpty()) {
      // In JShell, a new RankLocal often replaces an old one. Collect the old one now, so that the
      // ranks free its values.
      System.gc();
      renewer.renew();
    }
    List<StateKey> nested = new ArrayList<>();
    Class<?> owner = key.initializer.getClass().getNestHost();
    ShellVariables variables = new ShellVariables(owner.getClassLoader());
    Set<Fact> code = new HashSet<>();
    byte[] bytes = serialize(key.initializer, variables, nested, code, new ArrayList<>());
    nested.remove(key); // a key that lists itself could never be garbage collected
    long shellCode =
        ShellClasses.isOfShell(owner.getName())
            ? fingerprint(owner.getClassLoader(), owner.getName(), false)
                .classes()
                .values()
                .stream()
                .reduce(0L, Long::sum)
            : 0;
    initializers.putIfAbsent(
        key.id,
        new Initializer(
            new WeakReference<>(key), bytes, shellCode, nested, variables.values(codec), code));
  }

  private List<String> takeUnreachableKeys() {
    List<String> ids =
        initializers.entrySet().stream()
            .filter(entry -> entry.getValue().key().refersTo(null))
            .map(Map.Entry::getKey)
            .toList();
    ids.forEach(initializers::remove);
    return ids;
  }

  private synchronized int version() {
    for (ClassLoader loader : sources.keySet()) {
      if (new ClassDigests(loader).forgetRedefined()) {
        version++;
        discarded.clear();
      }
    }
    return version;
  }

  /**
   * Registers a function as running until {@code ended} completes, to detect calls with conflicting
   * JShell variables.
   *
   * @throws IllegalStateException if a running function has a different value of a JShell variable.
   *     On a rank, both would see the same static field.
   */
  @SuppressWarnings("UndefinedEquals") // futures are compared by identity
  public synchronized void begin(Prepared function, CompletableFuture<?> ended) {
    running.keySet().removeIf(CompletableFuture::isDone);
    for (Prepared other : running.values()) {
      for (ShellVariables.Value own : function.variables()) {
        if (other.variables().stream()
            .anyMatch(value -> value.name().equals(own.name()) && !value.equals(own))) {
          throw new IllegalStateException(
              "a call that uses another value of the JShell variable %s is still running; wait for it, cancel its future, end it with restart() of its world, or pass the value as a parameter of a method that makes the call"
                  .formatted(own.name()));
        }
      }
    }
    running.put(ended, function);
    Futures.always(ended, () -> running.remove(ended));
  }

  /**
   * Returns the digests of a function, its captured values and its program's class path. May block.
   *
   * @param ofWorld the digests of the world's inputs, such as its shipped files. Those of shipped
   *     code change with each build, so they are left out if that code is on the class path.
   */
  public ProgramDigests provenance(Prepared function, Map<String, String> ofWorld) {
    Provenance provenance =
        new Provenance(
            function.codec(),
            function.owner().getClassLoader(),
            key -> Optional.ofNullable(initializers.get(key.id)));
    Map<String, Long> digests = provenance.of(function.closure().bytes());
    ProgramCode code = classPaths.computeIfAbsent(function.owner(), this::classPathOf);
    digests.putAll(code.digests().byInput());
    Map<String, String> all = new HashMap<>(ofWorld);
    for (Path entry : code.classPath()) {
      String shipped = "shipped " + entry.getFileName();
      all.keySet().removeAll(List.of(shipped, shipped + "/"));
    }
    digests.forEach((input, digest) -> all.put(input, Long.toHexString(digest)));
    Map<String, String> wholeJars = new HashMap<>();
    code.digests().wholeJars().forEach((jar, whole) -> wholeJars.put(jar, Long.toHexString(whole)));
    Map<String, ProgramDigests.NamedDigest> values = provenance.ofValues();
    values.putAll(function.inputs().digests());
    return new ProgramDigests(all, values, Optional.of(wholeJars));
  }

  private ProgramCode classPathOf(Class<?> owner) {
    try {
      List<Path> classPath = ManifestClassPath.expand(files(owner.getClassLoader()));
      return new ProgramCode(classPath, ClassPathDigests.of(classPath, owner));
    } catch (IOException e) {
      throw new CheckpointException(
          "cannot record the class path for the checkpoints: %s; repair or remove that entry"
              .formatted(e),
          e);
    }
  }

  /**
   * Returns the class path of a loader, or of its parent if the loader compiles in memory. {@link
   * Provenance} covers the classes that have no files.
   */
  private List<Path> files(ClassLoader loader) {
    NestedJars nested = new NestedJars(CodeSettings.from(system.settings().config()).cache());
    try {
      return new ApplicationClassPath(loader, nested).code();
    } catch (IOException unlisted) {
      return files(loader.getParent());
    }
  }

  /** Throws IllegalStateException if code was edited in JShell since the function was prepared. */
  public void requireUnedited(Prepared function) {
    if (function.closure().isOfShell() && function.closure().version() != version()) {
      throw new IllegalStateException("code was edited since map() was called; call it again");
    }
  }

  private byte[] serialize(
      Object function,
      ShellVariables variables,
      List<StateKey> states,
      Set<Fact> code,
      List<Object> paths) {
    return codec.write(
        object -> {
          variables.observe(object);
          StaticInputs.rootOf(object).ifPresent(code::add);
          if (object instanceof StateKey key) {
            states.add(key);
          }
          if (object instanceof Path || object instanceof File) {
            paths.add(object);
          }
        },
        out -> {
          out.writeObject(function);
          variables.write(out);
          return out;
        });
  }

  private Behavior<Command> onFetch(Fetch fetch) {
    if (!transport.isSendingTo(fetch.replyTo())) {
      transport.deliver(fetch.replyTo(), new Fetched(find(fetch).orElse(new byte[0])));
    }
    return Behaviors.same();
  }

  private Optional<byte[]> find(Fetch fetch) {
    return switch (fetch.kind()) {
      case CLASS -> loaderOf(fetch.source()).map(loader -> ClassFiles.read(loader, fetch.name()));
      case DIGESTS, ALL_DIGESTS ->
          loaderOf(fetch.source())
              .map(loader ->
                  fingerprint(loader, fetch.name(), fetch.kind() == Fetch.Kind.ALL_DIGESTS))
              .map(codec::serialize);
      case INITIALIZER ->
          Optional.ofNullable(initializers.get(fetch.name()))
              .map(Initializer::bytes)
              .or(() -> statics.serialize(fetch.name()))
              .flatMap(this::offer);
    };
  }

  private Optional<byte[]> offer(byte[] value) {
    try {
      return Optional.of(LargeValues.offer(system, value));
    } catch (MeshException e) {
      LOG.error("cannot send a static field or the initializer of a RankLocal: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns the digests of a class and of the classes that it uses. For a JShell class, only other
   * JShell classes count, because only they can be edited.
   */
  private Fingerprint fingerprint(ClassLoader loader, String name, boolean followsLibraries) {
    ClassDigests classes = new ClassDigests(loader);
    Predicate<String> isFollowed =
        used ->
            followsLibraries || owners.stream().anyMatch(own -> ClassDigests.isRelated(used, own));
    Map<String, Long> digests = classes.reachableFrom(List.of(name), isFollowed);
    if (ShellClasses.isOfShell(name)) {
      digests.keySet().removeIf(used -> !ShellClasses.isOfShell(used));
    }
    Map<String, Long> jars = new HashMap<>();
    digests.keySet().stream()
        .filter(isFollowed.negate())
        .forEach(used ->
            classes.jarOf(used).ifPresent(jar -> jars.put(used, ClassPathDigests.checksum(jar))));
    return new Fingerprint(digests, jars);
  }

  private Optional<ClassLoader> loaderOf(String source) {
    return sources.keySet().stream().filter(loader -> source.equals(sources.get(loader))).findAny();
  }

  private Behavior<Command> onDiscarded(Discarded value) {
    if (discarded.add(value.key())) {
      LOG.warn("{}", value.why());
    }
    return Behaviors.same();
  }

  private static final class Id extends ExtensionId<CodeServer> {
    @Override
    public CodeServer createExtension(ActorSystem<?> system) {
      return new CodeServer(system);
    }
  }
}
