package io.rankmesh.internal.client;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The open asks of a node. It tells them what few of them ever need to hear, so that an ask has no
 * listeners of its own, and no timer unless it lasts. Thread-safe.
 */
public final class OpenAsks implements Extension {
  /** The time after which an ask has {@linkplain Ask#onLasting lasted} at the latest. */
  public static final Duration MOMENT = Duration.ofMillis(10);

  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final Lifetime lifetime;
  private final Set<Ask> young = ConcurrentHashMap.newKeySet();
  private final Set<Ask> lasting = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isSweepScheduled = new AtomicBoolean();

  /** An open ask. Its methods are called on any thread, must not block, and may be repeated. */
  public interface Ask {
    void onChange(WorldWatch world, WorldDiff change);

    void onLasting();

    /** Ends the ask, because the ActorSystem has terminated. */
    void abort(Throwable error);
  }

  private OpenAsks(ActorSystem<?> system) {
    this.system = system;
    this.lifetime = Lifetime.get(system);
    Futures.always(lifetime.pending(), () -> forEach(ask -> ask.abort(lifetime.failure())));
  }

  static OpenAsks get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Registers an ask until it is removed. Throws if the ActorSystem has terminated. */
  public void add(Ask ask) {
    young.add(ask);
    if (lifetime.isOver()) {
      throw lifetime.failure();
    }
    if (!isSweepScheduled.get() && isSweepScheduled.compareAndSet(false, true)) {
      system.scheduler().scheduleOnce(MOMENT, this::sweep, MeshProps.executor(system));
    }
  }

  public void remove(Ask ask) {
    if (!young.remove(ask)) {
      lasting.remove(ask);
    }
  }

  private void sweep() {
    isSweepScheduled.set(false);
    List.copyOf(young).forEach(this::promote);
  }

  /** Moves an ask from the young to the lasting ones, only once even if sweeps overlap. */
  private void promote(Ask ask) {
    if (!lasting.add(ask)) {
      return;
    }
    if (young.remove(ask)) {
      ask.onLasting();
    } else {
      lasting.remove(ask);
    }
  }

  /** An ask that a sweep is moving is in both sets, so this order misses none. */
  void forEach(Consumer<Ask> action) {
    young.forEach(action);
    lasting.forEach(action);
  }

  private static final class Id extends ExtensionId<OpenAsks> {
    @Override
    public OpenAsks createExtension(ActorSystem<?> system) {
      return new OpenAsks(system);
    }
  }
}
