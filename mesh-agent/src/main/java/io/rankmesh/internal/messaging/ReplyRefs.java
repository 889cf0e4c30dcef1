package io.rankmesh.internal.messaging;

import akka.actor.ActorPath;
import akka.actor.ActorPaths;
import akka.actor.ActorRefProvider;
import akka.actor.ChildActorPath;
import akka.actor.ExtendedActorSystem;
import akka.actor.FunctionRef;
import akka.actor.InternalActorRef;
import akka.actor.VirtualPathContainer;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.event.LogSource;
import akka.event.Logging;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import scala.collection.Iterator;
import scala.runtime.BoxedUnit;

/**
 * The reply references of a node. Thread-safe.
 *
 * <p>Like the reference of Akka's ask, a reply reference is not an actor: {@code tell} calls its
 * handler on the sender's thread. Unlike Akka's reference, it has a chosen name and no timer, and
 * it can be resolved before it has a handler. A caller can therefore put a reference on the
 * member's node into a request of any class, with any serializer. Messages to a name without a
 * handler are late, and are dropped.
 */
public final class ReplyRefs {
  private static final String NAME = "mesh-replies";

  private final ExtendedActorSystem system;
  private final ActorRefProvider provider;
  private final ActorPath directory;
  private final String namePrefix;
  private final FunctionRef placeholder;
  private final AtomicLong names = new AtomicLong();
  private final Map<String, Consumer<Object>> handlers = new ConcurrentHashMap<>();

  ReplyRefs(ActorSystem<?> typed) {
    this.system = (ExtendedActorSystem) Adapter.toClassic(typed);
    this.provider = system.provider();
    this.directory = provider.tempContainer().path().child(NAME);
    this.namePrefix = Long.toHexString(system.uid()) + "-";
    // The placeholder's path is outside /temp, because Akka resolves paths under /temp again each
    // time instead of caching them.
    this.placeholder = functionRef(provider.rootPath().child("system").child(NAME));
    provider.registerTempActor(new Parent(), directory);
  }

  /** Returns a name that is unique in the whole mesh. */
  public String newName() {
    return namePrefix + names.incrementAndGet();
  }

  /** Returns the name under which a member's node receives its reply to an ask. */
  public static String nameOf(String ask, int rank) {
    return ask + "-" + rank;
  }

  /** Returns the stand-in for {@code replyTo} in a request that several receivers share. */
  public <T> ActorRef<T> placeholder() {
    return Adapter.toTyped(placeholder);
  }

  /** Returns the reference with this name on this node. */
  public <T> ActorRef<T> ref(String name) {
    return Adapter.toTyped(functionRef(directory.child(name)));
  }

  /** Like {@link #ref(String)}, but a message from this node needs no lookup of the handler. */
  <T> ActorRef<T> ref(String name, Consumer<Object> handler) {
    return Adapter.toTyped(functionRef(new ChildActorPath(directory, name, /* uid= */ 0), handler));
  }

  /**
   * Returns the reference with this name on any node.
   *
   * @param node {@code akka://mesh@host:port}
   */
  public <T> ActorRef<T> refOn(String node, String name) {
    // Resolve a path instead of a string. Akka caches resolved strings per thread, so the calling
    // thread would keep the ActorSystem from being garbage-collected.
    ActorPath path = ActorPaths.fromString(node + directory.child(name).toStringWithoutAddress());
    return Adapter.toTyped(provider.resolveActorRef(path));
  }

  /**
   * Passes the messages for a name to a handler until the name is closed.
   *
   * @param handler called on any thread, also concurrently; must not throw
   */
  public void open(String name, Consumer<Object> handler) {
    handlers.put(name, handler);
  }

  /** Closes a name, unless it has another handler by now. Returns true if it was closed. */
  public boolean close(String name, Consumer<Object> handler) {
    return handlers.remove(name, handler);
  }

  /** Passes a message to the handler of a name on this node. */
  void tell(String name, Object message) {
    handler(name).accept(message);
  }

  Consumer<Object> handler(String name) {
    return handlers.getOrDefault(name, late -> {});
  }

  /** Returns the reply references of the node, if this is one of them. */
  static Optional<ReplyRefs> ownerOf(ActorRef<?> ref) {
    ActorPath parent = ref.path().parent();
    return parent.name().equals(NAME)
            && Adapter.toClassic(ref) instanceof InternalActorRef internal
            && internal.provider().resolveActorRef(parent) instanceof Parent directory
        ? Optional.of(directory.owner())
        : Optional.empty();
  }

  /** Returns the open handlers that are instances of a class. */
  <T> Stream<T> handlers(Class<T> type) {
    return handlers.values().stream().filter(type::isInstance).map(type::cast);
  }

  private FunctionRef functionRef(ActorPath path) {
    return functionRef(path, message -> tell(path.name(), message));
  }

  private FunctionRef functionRef(ActorPath path, Consumer<Object> handler) {
    return new FunctionRef(
        path,
        provider,
        system,
        (sender, message) -> {
          handler.accept(message);
          return BoxedUnit.UNIT;
        });
  }

  /** The parent of all reply references. It resolves any child name, even one without a handler. */
  private final class Parent extends VirtualPathContainer {
    private static final long serialVersionUID = 1L;

    Parent() {
      super(
          provider,
          directory,
          provider.tempContainer(),
          Logging.withMarker(system, NAME, LogSource.fromString()));
    }

    ReplyRefs owner() {
      return ReplyRefs.this;
    }

    @Override
    public InternalActorRef getChild(Iterator<String> path) {
      return path.hasNext() ? functionRef(directory.child(path.next())).getChild(path) : this;
    }
  }
}
