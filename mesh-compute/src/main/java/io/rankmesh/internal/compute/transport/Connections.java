package io.rankmesh.internal.compute.transport;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.remote.artery.tcp.SSLEngineProvider;
import io.rankmesh.MeshException;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.internal.launch.SslEngines;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages a node's direct TCP connections, which carry the data of jobs outside Artery, and the
 * receivers of their frames. The port and the connections are opened on demand, and closed when no
 * world uses them any more. Thread-safe.
 */
public final class Connections implements Extension {
  public static final byte[] NO_BYTES = new byte[0];

  private static final Id ID = new Id();
  private static final String ARTERY = "akka.remote.artery.";
  private static final Duration TICK = Duration.ofMillis(100);

  private final ActorSystem<?> system;
  private final Links links;
  private final Duration timeout;
  private final PortRange ports;
  private final SecureRandom ids = new SecureRandom();
  private final Map<Long, Receiver> receivers = new ConcurrentHashMap<>();
  private final Map<String, Outbound> outbound = new ConcurrentHashMap<>(); // by address
  private final Set<Wire> wires = ConcurrentHashMap.newKeySet();

  // Guarded by "this".
  private final Map<Object, BooleanSupplier> users = new HashMap<>();
  private @Nullable Listener listener;
  private @Nullable SSLEngineProvider engines;
  private volatile String address = "";

  /**
   * Handles the frames that are sent to the id which {@link #register} gave it. The frames of one
   * connection arrive in order.
   */
  public interface Receiver {
    /**
     * Handles an incoming frame, and returns the response for its sender, or null to refuse the
     * frame. Must not block.
     */
    byte @Nullable [] receive(long sender, byte[] bytes, Optional<Elements> elements);
  }

  private Connections(ActorSystem<?> system) {
    this.system = system;
    this.links = Links.get(system);
    this.timeout = Duration.ofNanos(links.settings().delivery());
    this.ports = PortRange.from(system.settings().config()).orElse(PortRange.DEFAULT);
    system.scheduler().scheduleWithFixedDelay(TICK, TICK, this::onTick, MeshProps.executor(system));
    system.scheduler().scheduleWithFixedDelay(TICK, TICK, this::flush, MeshProps.executor(system));
    system.classicSystem().registerOnTermination(this::close);
  }

  /**
   * Returns the connections of a node.
   *
   * @throws IllegalStateException if the node's configuration forbids running code from other nodes
   */
  public static Connections get(ActorSystem<?> system) {
    // Throw here if this node refuses code from other nodes. Akka would wrap and cache an exception
    // from the extension's constructor.
    GraphCodec.of(system);
    return ID.apply(system);
  }

  /**
   * Keeps the port and the connections open while a condition holds. Does nothing if {@code user}
   * is already registered.
   */
  public synchronized void keepOpenFor(Object user, BooleanSupplier isActive) {
    users.putIfAbsent(user, isActive);
  }

  /** Keeps the port and the connections open while a proc runs on this node. */
  public void keepOpenFor(ProcId proc) {
    keepOpenFor(proc, () -> links.ports().local(proc) != null);
  }

  /** Adds a receiver, and returns its id, which is unique in the mesh. */
  public long register(Receiver receiver) {
    long id = ids.nextLong() | 1;
    receivers.put(id, receiver);
    return id;
  }

  public void unregister(long id) {
    receivers.remove(id);
  }

  /**
   * Returns the address at which other nodes can {@link #send} to this one, and opens its port if
   * necessary.
   *
   * @throws MeshException if that fails
   */
  public synchronized String address() {
    Optional<String> host = system.address().getHost();
    if (address.isEmpty() && host.isPresent()) {
      try {
        listener = Listener.open(this, networkInterface(host.get()), host.get(), ports);
      } catch (IOException e) {
        throw new MeshException(
            "%s can't open a port for the data of jobs: %s".formatted(name(), e.getMessage()), e);
      }
      address = listener.address().text();
    } else if (address.isEmpty()) {
      address = UUID.randomUUID().toString(); // without remoting, any unique address will do
    }
    return address;
  }

  /**
   * Returns the address that Artery binds to, which the data port uses too. Placeholders such as
   * {@code <getHostName>} mean the local host.
   */
  private InetAddress networkInterface(String canonical) throws IOException {
    String bound = system.settings().config().getString(ARTERY + "bind.hostname");
    return bound.startsWith("<")
        ? InetAddress.getLocalHost()
        : InetAddress.getByName(bound.isEmpty() ? canonical : bound);
  }

  /**
   * Sends a frame, without blocking. Frames from one thread to one address arrive in order, unless
   * one of them fails. The caller must limit the bytes in flight, and not change them.
   *
   * @param to an {@link #address}, or empty for this node
   * @return the response, up to 0.1 s late if it is empty; or a {@link TransferException}. It
   *     completes on a thread of the connection, so its continuations must not block.
   */
  public CompletableFuture<byte[]> send(String to, long receiver, long sender, byte[] bytes) {
    return send(to, receiver, sender, bytes, Optional.empty());
  }

  /**
   * Sends a frame without blocking, as the other {@code send} does, with an optional primitive
   * array that follows {@code bytes}.
   */
  public CompletableFuture<byte[]> send(
      String to, long receiver, long sender, byte[] bytes, Optional<Elements> elements) {
    if (!to.isEmpty() && !to.equals(address)) {
      return outbound.computeIfAbsent(to, this::connect).send(receiver, sender, bytes, elements);
    }
    return Optional.ofNullable(receiver(receiver))
        .map(own -> own.receive(sender, bytes, elements))
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> CompletableFuture.failedFuture(TransferException.refused()));
  }

  private Outbound connect(String to) {
    DataAddress parsed = DataAddress.parse(to);
    Outbound connection = new Outbound(this, parsed);
    start("frames to " + parsed, connection::run);
    return connection;
  }

  /** Asks all connected nodes to acknowledge the sent frames without the usual delay. */
  public void flush() {
    outbound.values().forEach(Outbound::ping);
  }

  private void onTick() {
    wires.removeIf(Wire::closeIfSilent);
    closeIfUnused();
  }

  private synchronized void closeIfUnused() {
    users.values().removeIf(isActive -> !isActive.getAsBoolean());
    if (users.isEmpty()) {
      close();
    }
  }

  /** Closes the port and all connections. A reopened port has a new {@link #address()}. */
  synchronized void close() {
    if (listener != null) {
      listener.close();
    }
    listener = null;
    address = "";
    outbound.clear();
    disconnect();
  }

  /** Closes all inbound and outbound connections, but not the port. */
  void disconnect() {
    List.copyOf(wires).forEach(Wire::close); // a peer may reconnect before the last one is closed
  }

  /** Returns the receiver with this id, if it is on this node. */
  public @Nullable Receiver receiver(long id) {
    return receivers.get(id);
  }

  /** Wraps a socket in a {@link Wire}, and closes it once the peer has been silent for too long. */
  Wire watch(Socket socket) throws IOException {
    Wire wire = new Wire(socket, timeout, timeout.plus(pingInterval()));
    wires.add(wire);
    return wire;
  }

  /** Returns whether frames for an address go to this connection. */
  boolean uses(DataAddress to, Outbound connection) {
    // Read with computeIfPresent. Unlike get, it waits if another thread is still adding the
    // connection.
    return connection.equals(outbound.computeIfPresent(to.text(), (same, current) -> current));
  }

  void forget(DataAddress to, Outbound failed) {
    outbound.remove(to.text(), failed);
  }

  /**
   * Runs a task on a new daemon thread. A dispatcher creates the thread, because a child of a job's
   * thread would keep the driver's classes from being unloaded.
   */
  void start(String name, Runnable task) {
    MeshProps.executor(system).execute(() -> Threads.startWhenPossible(() -> startNow(name, task)));
  }

  private void startNow(String name, Runnable task) {
    Thread thread = Threads.daemon("mesh-data: " + name, task);
    thread.setContextClassLoader(system.dynamicAccess().classLoader());
    thread.start();
  }

  /** Returns the directory in which connections create their {@link SharedSlots}. */
  Path sharedMemory() {
    return Path.of(system.settings().config().getString("mesh.link.advanced.shared-memory"));
  }

  boolean hasTls() {
    return system.settings().config().getString(ARTERY + "transport").equals("tls-tcp");
  }

  synchronized SSLEngineProvider engines() {
    if (engines == null) {
      engines = SslEngines.of(system);
    }
    return engines;
  }

  /** Returns how long a peer may take to answer. */
  public Duration timeout() {
    return timeout;
  }

  Duration pingInterval() {
    return timeout.dividedBy(6);
  }

  void countSent(int bytes) {
    links.countSent(bytes);
  }

  String name() {
    return system.address().hostPort();
  }

  private static final class Id extends ExtensionId<Connections> {
    @Override
    public Connections createExtension(ActorSystem<?> system) {
      return new Connections(system);
    }
  }
}
