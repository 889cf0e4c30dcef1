package io.rankmesh.internal.compute.code;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.topology.ProcId;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What the ranks of a node keep between calls: their state, and the classes of their drivers. */
final class RankResources implements Extension {
  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final Map<LocalProc, RankStore> stores = new ConcurrentHashMap<>();

  /** A loader stays while a call or the state of a rank uses it, and then while memory allows. */
  private final Map<String, SoftReference<DriverClassLoader>> loaders = new HashMap<>();

  private RankResources(ActorSystem<?> system) {
    this.system = system;
  }

  static RankResources get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Each rank has its own loader for a shell, and so its own copy of the variables. */
  synchronized DriverClassLoader loader(Closure function, ProcId proc) {
    loaders.values().removeIf(reference -> reference.refersTo(null));
    String key =
        function.source() + "/" + function.version() + (function.isOfShell() ? "/" + proc : "");
    DriverClassLoader loader =
        Optional.ofNullable(loaders.get(key))
            .map(SoftReference::get)
            .filter(DriverClassLoader::isUsable)
            .orElseGet(() -> new DriverClassLoader(system, function));
    loaders.put(key, new SoftReference<>(loader));
    return loader;
  }

  /** An actor on the proc reports its stop, which therefore waits while the values are closed. */
  RankStore store(LocalProc proc) {
    RankStore store = new RankStore(proc.id());
    RankStore known = stores.putIfAbsent(proc, store);
    if (known != null) {
      return known;
    }
    Runnable onStop =
        () -> {
          stores.remove(proc, store);
          store.onProcStopped();
        };
    Behavior<Void> keeper =
        Behaviors.receive(Void.class)
            .onSignal(
                PostStop.class,
                signal -> {
                  onStop.run();
                  return Behaviors.same();
                })
            .build();
    proc.spawn("rank-locals", Void.class, keeper)
        .whenComplete(
            (actor, isStopping) -> {
              if (isStopping != null) {
                onStop.run();
              }
            });
    return store;
  }

  private static final class Id extends ExtensionId<RankResources> {
    @Override
    public RankResources createExtension(ActorSystem<?> system) {
      return new RankResources(system);
    }
  }
}
