package io.rankmesh.internal.compute.closure;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.RankLocal;
import io.rankmesh.compute.TaskContext;
import io.rankmesh.internal.compute.closure.ReceivedStatics.Jvm;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.compute.transport.LargeValues;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The context of one function call or one batch of tasks on a rank. Gives access to the rank's
 * RankLocal values until it is closed. Thread-safe.
 */
public final class RankScope implements TaskContext, AutoCloseable {
  private final Site site;
  private final ReceivedVariables variables;
  private final Optional<ReceivedStatics> statics;
  private volatile @Nullable RankStore store; // null until a RankLocal is used
  private boolean isClosed;

  /** A {@link TaskContext} that wraps a RankScope. */
  public interface Owner {
    RankScope scope();
  }

  /** Wraps an exception that the initializer of a {@link RankLocal} has thrown. */
  public static final class InitializerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InitializerException(Throwable cause) {
      super("cannot create a RankLocal: " + cause, cause);
    }
  }

  /**
   * What a JobMember or TaskWorker needs to call a driver's function: its session, class loader and
   * codec.
   */
  public static final class Site {
    private final ActorSystem<?> system;
    private final SpawnContext spawn;
    private final int index;
    private final int size;
    private final Closure function;
    private final DriverSession session;
    private final DriverClassLoader driver;
    private final ClassLoader loader;
    private final GraphCodec codec;
    private volatile @Nullable CompletableFuture<byte[]> bytes; // the serialized function

    /**
     * Gets the proc's {@link DriverSession} and class loader for a function, without blocking.
     *
     * @param index the position of this rank among the {@code size} ranks of the job
     * @throws IllegalStateException if the node does not accept code
     */
    public Site(ActorSystem<?> system, SpawnContext spawn, Closure function, int index, int size) {
      this.system = system;
      this.spawn = spawn;
      this.index = index;
      this.size = size;
      this.function = function;
      this.session = RankResources.get(system).session(spawn.proc(), function);
      this.driver = RankResources.get(system).loader(function);
      this.loader = session.loader(function, driver);
      this.codec = GraphCodec.of(system).withLoader(loader);
    }

    public GraphCodec codec() {
      return codec;
    }

    /**
     * Deserializes the driver's function, anew on each call. May block while it or its classes are
     * fetched.
     */
    public Received function() throws ClassNotFoundException, InterruptedException {
      if (loader instanceof ShellClassLoader shell) {
        session.discardOutdated(function, shell);
      }
      bytes = RankResources.get(system).fetch(function.bytes());
      return Received.of(LargeValues.await(bytes), codec);
    }

    private ReceivedStatics statics(StaticValues sent) {
      boolean isOfWorld =
          LocalProcs.get(system)
              .find(spawn.proc())
              .map(proc -> new ProcAddress(proc.agent().path().toString()))
              .filter(ProcAddress::hasOwnNode)
              .isPresent();
      Jvm jvm =
          function.driver().path().address().hasLocalScope()
              ? Jvm.DRIVER
              : isOfWorld ? Jvm.WORLD : Jvm.HOST;
      return new ReceivedStatics(sent, jvm, key -> fetch(driver.staticValue(key)), codec);
    }

    /**
     * Returns the bytes of a value, fetched from the driver if {@code offered} is a {@link
     * LargeValues} reference. May block.
     */
    public byte[] fetch(byte[] offered) throws InterruptedException {
      return LargeValues.isReference(offered)
          ? LargeValues.await(LargeValues.fetch(system, offered))
          : offered;
    }
  }

  /**
   * A function or RankLocal initializer that a rank has deserialized, with the JShell variables
   * that the driver sent along.
   */
  public record Received(Object code, ReceivedVariables variables) {
    static Received of(byte[] bytes, GraphCodec codec) {
      return codec.read(bytes, in -> new Received(in.readObject(), ReceivedVariables.read(in)));
    }
  }

  /**
   * Opens the scope of a call, and sets the static fields and JShell variables to the values that
   * were sent with the function. May block.
   */
  public RankScope(Site site, Received function) throws InterruptedException {
    this.site = site;
    this.statics = site.function.statics().map(site::statics);
    if (statics.isPresent()) {
      statics.get().acquire(site.loader, ReceivedStatics.PATIENCE);
    }
    this.variables = function.variables();
    variables.assign();
  }

  /** Throws if the result of the function is unreliable, because a static field has changed. */
  public void requireUnchangedInputs() {
    statics.ifPresent(ReceivedStatics::requireUnchanged);
  }

  /** Returns the scope behind the {@link TaskContext} of a function, task or initializer. */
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
  public int localRank() {
    return site.spawn.localRank();
  }

  @Override
  public String address() {
    return site.system
        .address()
        .getHost()
        .map(Addresses::withoutBrackets)
        .orElseGet(InetAddress.getLoopbackAddress()::getHostAddress);
  }

  @Override
  public Path file(String name) {
    return site.spawn.runtime().file(name);
  }

  /** Returns the value of a RankLocal, and creates it if necessary. */
  public static Object get(TaskContext rank, StateKey key) {
    return of(rank).value(key).get(rank);
  }

  private RankValue value(StateKey key) {
    RankStore values = store();
    if (site.session.lost().contains(key.id)) {
      throw new IllegalStateException(
          "%s has lost its value, because the driver was silent for %d s; call remove(rank) to start afresh, or raise mesh.client.owner-timeout"
              .formatted(key, site.function.sessionTimeout().toSeconds()));
    }
    try {
      return values.get(key.id, () -> create(key));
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
    store().remove(key.id);
    site.session.lost().remove(key.id);
  }

  private RankValue create(StateKey key) throws Exception {
    if (key.initializer != null) {
      return new RankValue(key, key.initializer, this);
    }
    byte[] bytes = site.fetch(site.driver.initializer(key.id));
    if (bytes.length == 0) {
      throw new IllegalStateException(
          "the driver has not sent the initializer; capture the RankLocal in the function");
    }
    Received initializer = Received.of(bytes, site.codec);
    Map<Field, Object> ofFunction = initializer.variables().assign();
    try {
      return new RankValue(key, (RankLocal.Initializer<?>) initializer.code(), this);
    } finally { // restore the function's own values of these JShell variables
      initializer.variables().release(ofFunction);
    }
  }

  private RankStore store() {
    RankStore known = store;
    return known == null ? enter() : known;
  }

  private synchronized RankStore enter() {
    if (isClosed) {
      throw new IllegalStateException(
          proc() + ": the call has ended; use the context of the current call");
    }
    if (store == null) {
      RankStore entered = site.session.store();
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
    statics.ifPresent(ReceivedStatics::release);
  }
}
