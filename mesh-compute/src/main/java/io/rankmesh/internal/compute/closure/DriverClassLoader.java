package io.rankmesh.internal.compute.closure;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.compute.closure.CodeServer.Fetch;
import io.rankmesh.internal.compute.closure.CodeServer.Fetched;
import io.rankmesh.internal.compute.closure.CodeServer.Fingerprint;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * Fetches the classes that a rank lacks from the {@link CodeServer} of a driver, and checks that
 * the rank's own classes match the driver's.
 */
final class DriverClassLoader extends ClassLoader {
  private static final Duration RETRY = Duration.ofSeconds(2);

  static {
    registerAsParallelCapable();
  }

  private final ActorSystem<?> system;
  private final ActorRef<CodeServer.Command> driver;
  private final String source;
  private final Set<String> checked = ConcurrentHashMap.newKeySet();
  private volatile boolean hasTimedOut;

  DriverClassLoader(ActorSystem<?> system, Closure function) {
    super("driver", system.dynamicAccess().classLoader());
    this.system = system;
    this.driver = function.driver();
    this.source = function.source();
  }

  /**
   * Returns false once a fetch has timed out. The loader must then be replaced, because the JVM
   * never retries a class that failed to link.
   */
  boolean isUsable() {
    return !hasTimedOut;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    Class<?> type = super.loadClass(name, resolve);
    if (!equals(type.getClassLoader()) && ClassDigests.isCompared(name)) {
      requireSame(name);
    }
    return type;
  }

  /**
   * Throws LinkageError if the rank's version of a class, or of any class that it uses, differs
   * from the driver's. All are checked at once, because the rank's own classes link to each other
   * without this loader. A library is compared class by class only if its jar differs.
   *
   * <p>A ClassNotFoundException would only make the caller try another loader.
   */
  private void requireSame(String name) {
    ClassDigests own = new ClassDigests(getParent());
    if (checked.contains(name) || own.of(name).isEmpty()) {
      return;
    }
    try {
      Fingerprint expected = fingerprint(Fetch.Kind.DIGESTS, name);
      requireSame(expected, own);
      for (Map.Entry<String, Long> used : expected.jars().entrySet()) {
        Optional<Long> checksum = own.jarOf(used.getKey()).map(ClassPathDigests::checksum);
        if (own.of(used.getKey()).isPresent()
            && !checked.contains(used.getKey())
            && !checksum.equals(Optional.of(used.getValue()))) {
          Fingerprint library = fingerprint(Fetch.Kind.ALL_DIGESTS, used.getKey());
          requireSame(library, own);
          checked.addAll(library.classes().keySet());
        }
      }
      checked.add(name);
      checked.addAll(expected.classes().keySet());
    } catch (ClassNotFoundException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private static void requireSame(Fingerprint expected, ClassDigests own) {
    List<String> different =
        expected.classes().entrySet().stream()
            .filter(type -> !own.of(type.getKey()).orElse(type.getValue()).equals(type.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .limit(5)
            .toList();
    if (!different.isEmpty()) {
      throw new LinkageError(
          "the rank has another version of %s than the driver; create the world again with the driver's code, and restart hosts that have the old code on their class path"
              .formatted(String.join(", ", different)));
    }
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (name.startsWith("jdk.incubator.")) {
      throw new ClassNotFoundException(name); // it works only in its module, which this JVM lacks
    }
    byte[] bytes = classFile(name);
    return defineClass(name, bytes, 0, bytes.length);
  }

  byte[] classFile(String name) throws ClassNotFoundException {
    byte[] bytes = await(Fetch.Kind.CLASS, name);
    if (bytes.length == 0) {
      throw new ClassNotFoundException(
          name + " is on the class path of neither this rank nor its driver");
    }
    return bytes;
  }

  Map<String, Long> digests(String name) throws ClassNotFoundException {
    return fingerprint(Fetch.Kind.DIGESTS, name).classes();
  }

  private Fingerprint fingerprint(Fetch.Kind kind, String name) throws ClassNotFoundException {
    return GraphCodec.of(system).deserialize(await(kind, name), Fingerprint.class);
  }

  private byte[] await(Fetch.Kind kind, String name) throws ClassNotFoundException {
    long timeout = Links.get(system).settings().delivery();
    try {
      return Background.orTimeout(fetch(kind, name), Duration.ofNanos(timeout)).join();
    } catch (CompletionException e) {
      hasTimedOut = true;
      throw new ClassNotFoundException(
          "%s: the driver %s has not sent it within mesh.link.delivery-timeout"
              .formatted(name, driver.path().address()));
    }
  }

  /**
   * Fetches the initializer of a RankLocal from the driver. There is no timeout, because the loss
   * of the driver interrupts the thread.
   */
  byte[] initializer(String id) throws InterruptedException, ExecutionException {
    CompletableFuture<byte[]> reply = fetch(Fetch.Kind.INITIALIZER, id);
    try {
      return reply.get();
    } finally {
      reply.cancel(false);
    }
  }

  /** Fetches the value of a static field, as {@link #initializer} does. */
  byte[] staticValue(String key) throws InterruptedException {
    try {
      return initializer(key);
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot fetch the static field " + key, e.getCause());
    }
  }

  private CompletableFuture<byte[]> fetch(Fetch.Kind kind, String name) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    ReplyRefs refs = Router.get(system).refs();
    String replyTo = refs.newName();
    Consumer<Object> handler =
        reply -> {
          if (reply instanceof Fetched fetched) {
            result.complete(fetched.bytes());
          }
        };
    refs.open(replyTo, handler);
    Runnable request = () -> driver.tell(new Fetch(kind, source, name, refs.ref(replyTo)));
    request.run();
    Cancellable retries =
        system
            .scheduler()
            .scheduleWithFixedDelay(RETRY, RETRY, request, MeshProps.executor(system));
    Futures.always(
        result,
        () -> {
          retries.cancel();
          refs.close(replyTo, handler);
        });
    return result;
  }
}
