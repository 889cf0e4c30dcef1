package io.rankmesh.internal.compute.code;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.RankLocal;
import io.rankmesh.compute.TaskContext;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.topology.ProcId;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call of a function on a rank, or a batch of tasks. Thread-safe. */
public final class RankScope implements TaskContext, AutoCloseable {
  private final Site site;
  private final ReceivedVariables variables;
  private volatile @Nullable RankStore store; // from the first use of a RankLocal
  private boolean isClosed;

  /** A context that has a scope. */
  public interface Owner {
    RankScope scope();
  }

  /** The initializer of a {@link RankLocal} has thrown the cause. */
  public static final class InitializerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InitializerException(Throwable cause) {
      super("cannot create a RankLocal: " + cause, cause);
    }
  }

  /** A function on the actor that calls it. */
  public static final class Site {
    private final SpawnContext spawn;
    private final int index;
    private final int size;
    private final Closure function;
    private final RankResources resources;
    private final Optional<LocalProc> proc;
    private final DriverClassLoader loader;
    private final GraphCodec codec;

    /**
     * Creates a site without blocking.
     *
     * @param index of the rank among the {@code size} ranks of the job
     * @throws IllegalStateException if the node does not accept code
     */
    public Site(ActorSystem<?> system, SpawnContext spawn, Closure function, int index, int size) {
      this.spawn = spawn;
      this.index = index;
      this.size = size;
      this.function = function;
      this.resources = RankResources.get(system);
      this.proc = LocalProcs.get(system).find(spawn.proc());
      this.loader = resources.loader(function, spawn.proc());
      this.codec = GraphCodec.of(system).withLoader(loader);
    }

    public GraphCodec codec() {
      return codec;
    }

    /** Returns a new copy of the function. May block while classes are fetched. */
    public Received function() {
      return receive(function.bytes());
    }

    private Received receive(byte[] bytes) {
      return codec.read(bytes, in -> new Received(in.readObject(), ReceivedVariables.read(in)));
    }
  }

  /** A rank's copy of a function or an initializer. */
  public record Received(Object code, ReceivedVariables variables) {}

  /** Begins a call, during which the JShell variables of the function have their values. */
  public RankScope(Site site, Received function) {
    this.site = site;
    this.variables = function.variables();
    variables.assign();
  }

  /** Returns the scope of the context that a function has received. */
  public static RankScope of(TaskContext rank) {
    return rank instanceof Owner owner ? owner.scope() : (RankScope) rank;
  }

  @Override
  public int index() {
    return site.index;
  }

  @Override
  public int size() {
    return site.size;
  }

  @Override
  public ProcId proc() {
    return site.spawn.proc();
  }

  @Override
  public Path file(String name) {
    return site.spawn.runtime().file(name);
  }

  /** Returns the value of a RankLocal, and creates it if necessary. */
  public Object get(StateKey key) {
    RankStore values = store();
    try {
      return values.get(slot(key), () -> create(key));
    } catch (InitializerException nested) {
      throw nested;
    } catch (Throwable e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new InitializerException(e);
    }
  }

  public void remove(StateKey key) {
    store().remove(slot(key));
  }

  /** The objects of a class that was redefined are useless to its new version. */
  private Object slot(StateKey key) {
    return List.of(key.id, site.function.version());
  }

  private Object create(StateKey key) throws Exception {
    if (key.initializer != null) {
      return key.initializer.create(this);
    }
    byte[] bytes = site.loader.initializer(key.id);
    if (bytes.length == 0) {
      throw new IllegalStateException(
          "the driver has not sent the initializer; capture the RankLocal in the function, and keep"
              + " its values below mesh.max-message-size and a third of the rank's heap");
    }
    Received initializer = site.receive(bytes);
    Map<Field, Object> ofFunction = initializer.variables().assign();
    try {
      return ((RankLocal.Initializer<?>) initializer.code()).create(this);
    } finally { // the function may have newer values of the same variables
      initializer.variables().release(ofFunction);
    }
  }

  private RankStore store() {
    RankStore known = store;
    return known == null ? enter() : known;
  }

  private synchronized RankStore enter() {
    if (isClosed || site.proc.isEmpty()) {
      throw new IllegalStateException(
          proc() + ": the call has ended; use the context of the current call");
    }
    if (store == null) {
      RankStore entered = site.resources.store(site.proc.get());
      entered.onCallBegan();
      store = entered;
    }
    return store;
  }

  @Override
  public void close() {
    RankStore entered;
    synchronized (this) {
      isClosed = true;
      entered = store;
      store = null;
    }
    if (entered != null) {
      entered.onCallEnded();
    }
    variables.release(Map.of());
  }
}
