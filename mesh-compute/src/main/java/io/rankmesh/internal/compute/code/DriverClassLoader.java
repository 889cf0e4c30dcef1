package io.rankmesh.internal.compute.code;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.compute.code.CodeServer.Fetch;
import io.rankmesh.internal.compute.code.CodeServer.Fetched;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.messaging.ReplyRefs;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Fetches the classes that a rank lacks from the {@link CodeServer} of a driver. */
final class DriverClassLoader extends ClassLoader {
  private static final Duration RETRY = Duration.ofSeconds(2);

  static {
    registerAsParallelCapable();
  }

  private final ActorSystem<?> system;
  private final ActorRef<Fetch> driver;
  private final String source;
  private volatile boolean hasTimedOut;

  DriverClassLoader(ActorSystem<?> system, Closure function) {
    super("driver", system.dynamicAccess().classLoader());
    this.system = system;
    this.driver = function.driver();
    this.source = function.source();
  }

  /** The JVM never tries again to link a class that was missing. */
  boolean isUsable() {
    return !hasTimedOut;
  }

  /** A rank in the shell's own JVM must not use its classes, because they hold its variables. */
  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!ShellVariables.isOfShell(name)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> known = findLoadedClass(name);
      return known == null ? findClass(name) : known;
    }
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    long timeout = Links.get(system).settings().delivery();
    byte[] bytes;
    try {
      bytes = fetch(Optional.of(source), name).orTimeout(timeout, TimeUnit.NANOSECONDS).join();
    } catch (CompletionException e) {
      hasTimedOut = true;
      throw new ClassNotFoundException(
          "%s: the driver %s has not sent it within mesh.link.delivery-timeout"
              .formatted(name, driver.path().address()));
    }
    if (bytes.length == 0) {
      throw new ClassNotFoundException(
          name + " is on the class path of neither this rank nor its driver");
    }
    byte[] code = ShellVariables.isOfShell(name) ? ReceivedVariables.guard(bytes) : bytes;
    return defineClass(name, code, 0, code.length);
  }

  /** Waits until the driver replies, or the thread is interrupted because the driver is lost. */
  byte[] initializer(String id) throws InterruptedException, ExecutionException {
    CompletableFuture<byte[]> reply = fetch(Optional.empty(), id);
    try {
      return reply.get();
    } finally {
      reply.cancel(false);
    }
  }

  private CompletableFuture<byte[]> fetch(Optional<String> from, String name) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    ReplyRefs refs = ReplyRefs.get(system);
    String replyTo = refs.newName();
    Consumer<Object> handler =
        reply -> {
          if (reply instanceof Fetched fetched) {
            result.complete(fetched.bytes());
          }
        };
    refs.open(replyTo, handler);
    Runnable request = () -> driver.tell(new Fetch(from, name, refs.ref(replyTo)));
    request.run();
    Cancellable retries =
        system.scheduler().scheduleWithFixedDelay(RETRY, RETRY, request, system.executionContext());
    result.whenComplete(
        (bytes, failure) -> {
          retries.cancel();
          refs.close(replyTo, handler);
        });
    return result;
  }
}
