package io.rankmesh.internal.compute.code;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.link.LinkTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes the functions of a driver, and sends its ranks what they lack: classes, and the
 * initializers of their state. Thread-safe.
 */
public final class CodeServer implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(CodeServer.class);
  private static final Id ID = new Id();

  private final GraphCodec codec;
  private final LinkTransport transport;
  private final ActorRef<Fetch> actor;
  private final Map<ClassLoader, Source> sources = new ConcurrentHashMap<>();
  private final Map<StateKey, Initializer> initializers =
      Collections.synchronizedMap(new WeakHashMap<>());

  @SuppressWarnings("UndefinedEquals") // futures are compared by identity
  private final Map<CompletableFuture<?>, Prepared> running = new ConcurrentHashMap<>();

  private final Map<Path, Long> mapsByDirectory = new HashMap<>();
  private int version;

  /**
   * A rank's request, which it repeats until it has the reply.
   *
   * @param source that of a {@link Closure}; empty for an initializer
   * @param name of a class, or the id of a {@link StateKey}
   */
  public record Fetch(Optional<String> source, String name, ActorRef<Fetched> replyTo)
      implements MeshSerializable, DeadLetterSuppression {}

  /** The reply to {@link Fetch}; without bytes if the driver has none, or can't send them. */
  public record Fetched(byte[] bytes) implements MeshSerializable {}

  /**
   * A function that is ready to be sent.
   *
   * @param codec reads its results
   * @param states must stay reachable for as long as ranks may fetch their initializers
   * @param variables the JShell variables that it and its initializers use
   */
  public record Prepared(
      Closure closure,
      GraphCodec codec,
      List<StateKey> states,
      Set<ShellVariables.Value> variables) {}

  private record Initializer(
      byte[] bytes, List<StateKey> nested, Set<ShellVariables.Value> variables) {}

  private static final class Source {
    private final String id = UUID.randomUUID().toString();
    private final Map<String, byte[]> redefinable = new HashMap<>(); // those that ranks may have
    private final ClassLoader loader;

    Source(ClassLoader loader) {
      this.loader = loader;
    }

    synchronized byte[] serve(String name) {
      byte[] bytes = ShellVariables.classFile(loader, name);
      if (ShellVariables.isOfShell(name)) {
        redefinable.putIfAbsent(name, bytes);
      }
      return bytes;
    }

    /** Returns true once for each redefinition of classes that it has served. */
    synchronized boolean takeRedefinition() {
      boolean isRedefined =
          redefinable.entrySet().stream()
              .anyMatch(
                  served ->
                      !Arrays.equals(
                          served.getValue(), ShellVariables.classFile(loader, served.getKey())));
      if (isRedefined) {
        redefinable.clear();
      }
      return isRedefined;
    }
  }

  private CodeServer(ActorSystem<?> system) {
    this.codec = GraphCodec.of(system);
    this.transport = LinkTransport.get(system);
    this.actor =
        system.systemActorOf(
            Behaviors.receiveMessage(this::onFetch),
            "mesh-code-server",
            DispatcherSelector.blocking());
  }

  /**
   * Returns the server of a driver.
   *
   * @throws IllegalStateException if its node does not accept code
   */
  public static CodeServer get(ActorSystem<?> system) {
    GraphCodec.of(system); // Akka would wrap the refusal, and remember it
    return ID.apply(system);
  }

  /**
   * Serializes a function, and the initializers that it uses for the first time.
   *
   * @throws IllegalArgumentException if that fails
   */
  public Prepared prepare(Object function) {
    Source source = sources.computeIfAbsent(function.getClass().getClassLoader(), Source::new);
    List<StateKey> states = new ArrayList<>();
    ShellVariables variables = new ShellVariables(source.loader);
    byte[] bytes = serialize(function, variables, states);
    Set<ShellVariables.Value> values = variables.values(codec);
    for (int i = 0; i < states.size(); i++) {
      StateKey key = states.get(i);
      if (key.initializer != null && !initializers.containsKey(key)) {
        List<StateKey> nested = new ArrayList<>();
        ShellVariables its = new ShellVariables(key.initializer.getClass().getClassLoader());
        byte[] serialized = serialize(key.initializer, its, nested);
        initializers.put(key, new Initializer(serialized, nested, its.values(codec)));
      }
      Initializer known = initializers.get(key);
      if (known != null) {
        known.nested().stream().filter(other -> !states.contains(other)).forEach(states::add);
        values.addAll(known.variables());
      }
    }
    return new Prepared(
        new Closure(
            bytes, actor, source.id, version(), ShellVariables.isLoaderOfShell(source.loader)),
        codec.withLoader(source.loader),
        states,
        values);
  }

  /** All sources have the same version, so that their functions share the state of a rank. */
  private synchronized int version() {
    for (Source source : sources.values()) {
      version += source.takeRedefinition() ? 1 : 0;
    }
    return version;
  }

  /**
   * Records that a function runs until a future completes.
   *
   * @throws IllegalStateException if another one runs with another value of a JShell variable. On a
   *     rank, both would see the same static field.
   */
  public synchronized void begin(Prepared function, CompletableFuture<?> ended) {
    running.keySet().removeIf(CompletableFuture::isDone);
    for (Prepared other : running.values()) {
      for (ShellVariables.Value own : function.variables()) {
        if (other.variables().stream()
            .anyMatch(its -> its.name().equals(own.name()) && !its.equals(own))) {
          throw new IllegalStateException(
              "a call that uses another value of the JShell variable %s is still running; wait for it, or pass the value as a parameter of a method that makes the call"
                  .formatted(own.name()));
        }
      }
    }
    if (!function.variables().isEmpty()) {
      running.put(ended, function);
    }
  }

  /**
   * Reserves a directory for the results of a function, until it is deleted. Other runs of the
   * program may change the function, such as to fix it.
   *
   * @throws IllegalStateException if another function has reserved it, whose results this one would
   *     get
   */
  public synchronized void reserve(Path directory, Prepared function) {
    if (directory.toFile().mkdirs()) {
      mapsByDirectory.remove(directory);
    }
    CRC32C checksum = new CRC32C();
    checksum.update(function.closure().bytes());
    if (mapsByDirectory.computeIfAbsent(directory, first -> checksum.getValue())
        != checksum.getValue()) {
      throw new IllegalStateException(
          directory
              + " has the results of a map with another function, or other captured values; delete"
              + " it, or give each map its own directory");
    }
  }

  private byte[] serialize(Object function, ShellVariables variables, List<StateKey> states) {
    return codec.write(
        object -> {
          variables.observe(object);
          if (object instanceof StateKey key) {
            states.add(key);
          }
        },
        out -> {
          out.writeObject(function);
          variables.write(out);
          return out;
        });
  }

  private Behavior<Fetch> onFetch(Fetch fetch) {
    if (!transport.isSendingTo(fetch.replyTo())) {
      transport
          .deliver(fetch.replyTo(), new Fetched(find(fetch).orElse(new byte[0])))
          .exceptionally(
              failure -> {
                if (failure instanceof IllegalArgumentException) { // a repetition would fail too
                  LOG.error("cannot send the initializer of a RankLocal: {}", failure.getMessage());
                  fetch.replyTo().tell(new Fetched(new byte[0]));
                }
                return Done.getInstance();
              });
    }
    return Behaviors.same();
  }

  private Optional<byte[]> find(Fetch fetch) {
    if (fetch.source().isPresent()) {
      return sources.values().stream()
          .filter(source -> source.id.equals(fetch.source().get()))
          .findAny()
          .map(source -> source.serve(fetch.name()));
    }
    synchronized (initializers) {
      return initializers.entrySet().stream()
          .filter(entry -> entry.getKey().id.equals(fetch.name()))
          .findAny()
          .map(entry -> entry.getValue().bytes());
    }
  }

  private static final class Id extends ExtensionId<CodeServer> {
    @Override
    public CodeServer createExtension(ActorSystem<?> system) {
      return new CodeServer(system);
    }
  }
}
