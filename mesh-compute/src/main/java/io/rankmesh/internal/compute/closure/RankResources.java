package io.rankmesh.internal.compute.closure;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.internal.compute.transport.Connections;
import io.rankmesh.internal.compute.transport.LargeValues;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.topology.ProcId;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link DriverSession}s, class loaders and drivers' functions that the ranks of a node keep
 * between calls. Thread-safe.
 */
final class RankResources implements Extension {
  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final Map<LocalProc, Sessions> procs = new ConcurrentHashMap<>();

  /**
   * The class loaders that this node's ranks share, by {@link Closure#source}. Each lives while a
   * {@link DriverSession} uses it.
   */
  private final Map<String, WeakReference<DriverClassLoader>> loaders = new HashMap<>();

  /**
   * The large functions that this node's ranks share, by their {@link LargeValues} reference. Each
   * lives while a {@link RankScope.Site} uses it.
   */
  private final Map<ByteBuffer, WeakReference<CompletableFuture<byte[]>>> functions =
      new HashMap<>();

  private RankResources(ActorSystem<?> system) {
    this.system = system;
  }

  static RankResources get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  synchronized DriverClassLoader loader(Closure function) {
    loaders.values().removeIf(reference -> reference.refersTo(null));
    DriverClassLoader loader =
        Optional.ofNullable(loaders.get(function.source()))
            .map(WeakReference::get)
            .filter(DriverClassLoader::isUsable)
            .orElseGet(() -> new DriverClassLoader(system, function));
    loaders.put(function.source(), new WeakReference<>(loader));
    return loader;
  }

  /**
   * Returns a serialized function. A large one is fetched from the driver and shared by this node's
   * ranks; a failed fetch is not cached.
   */
  synchronized CompletableFuture<byte[]> fetch(byte[] offered) {
    if (!LargeValues.isReference(offered)) {
      return CompletableFuture.completedFuture(offered);
    }
    functions.values().removeIf(reference -> reference.refersTo(null));
    ByteBuffer key = ByteBuffer.wrap(offered);
    CompletableFuture<byte[]> bytes =
        Optional.ofNullable(functions.get(key))
            .map(WeakReference::get)
            .filter(known -> !known.isCompletedExceptionally())
            .orElseGet(() -> LargeValues.fetch(system, offered));
    functions.put(key, new WeakReference<>(bytes));
    return bytes;
  }

  /**
   * Returns the {@link DriverSession} in which a proc keeps the classes and RankLocal values of the
   * function's driver. If the proc has terminated, the session lasts only for this call.
   */
  synchronized DriverSession session(ProcId id, Closure function) {
    Optional<LocalProc> proc = LocalProcs.get(system).find(id);
    if (proc.isEmpty()) {
      DriverSession ended = new DriverSession(id, new HashSet<>());
      ended.store().end();
      return ended;
    }
    Connections.get(system).keepOpenFor(id);
    Sessions sessions = procs.get(proc.get());
    if (sessions == null) {
      sessions = new Sessions(proc.get());
      procs.put(proc.get(), sessions);
      sessions.whenStopped().thenRun(() -> procs.remove(proc.get()));
    }
    return sessions.of(function);
  }

  private static final class Id extends ExtensionId<RankResources> {
    @Override
    public RankResources createExtension(ActorSystem<?> system) {
      return new RankResources(system);
    }
  }
}
