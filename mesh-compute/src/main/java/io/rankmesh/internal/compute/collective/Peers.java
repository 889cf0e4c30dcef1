package io.rankmesh.internal.compute.collective;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.typed.ActorSystem;
import io.rankmesh.MeshException;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.compute.transport.ArrayPool;
import io.rankmesh.internal.compute.transport.Connections;
import io.rankmesh.internal.compute.transport.Elements;
import io.rankmesh.internal.compute.transport.TransferException;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.proc.addressing.ActorPorts;
import io.rankmesh.internal.proc.addressing.Rendezvous;
import io.rankmesh.internal.protocol.EndpointState;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.proc.ProcMessage.FindMember;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries the packets between one {@link Endpoint} and those of the other members: as objects
 * within a node, and otherwise over direct connections. Ranks are numbered as in the world.
 * Thread-safe; no method blocks.
 *
 * <p>The members of a job get a {@link LocationTable} from their driver. Other actors have no
 * driver, so they look up each peer through the {@link Rendezvous}. Either way, this class accepts
 * only the first endpoint that it sees for a rank, so a restarted member is never mistaken for its
 * predecessor. When a packet does not arrive, the rendezvous tells why.
 */
final class Peers implements Connections.Receiver {
  /**
   * The delay before a member that is not ready is looked up again. It doubles up to {@link
   * #LONGEST_RETRY}.
   */
  private static final Duration FIRST_RETRY = Duration.ofMillis(1);

  private static final Duration LONGEST_RETRY = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private final Connections connections;
  private final SpawnContext spawn;
  private final Optional<Rendezvous> rendezvous;
  private final ProcId self;
  private final String name;
  private final Consumer<Packet> receiver;
  private final Map<Integer, Route> routes = new ConcurrentHashMap<>();
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private volatile long id;
  private volatile @Nullable LocationTable table;

  /**
   * Why a packet has not arrived.
   *
   * @param isOrderly whether the peer has closed its endpoint, or was stopped
   */
  record Loss(Fault fault, boolean isOrderly) {}

  private record Waiting(Packet packet, Consumer<Optional<Loss>> outcome) {}

  /**
   * Creates the transport of one endpoint.
   *
   * @param receiver gets each sender's packets in order, on the thread of that sender or of a
   *     connection
   */
  Peers(ActorSystem<?> system, SpawnContext spawn, String name, Consumer<Packet> receiver) {
    this.system = system;
    this.connections = Connections.get(system);
    this.spawn = spawn;
    this.rendezvous = ActorPorts.rendezvous(spawn.ports());
    this.self = spawn.proc();
    this.name = name;
    this.receiver = receiver;
  }

  /**
   * Registers this endpoint, so that peers can find it and send to it. Throws IllegalStateException
   * if its actor has opened an endpoint of the same name before.
   */
  void open() {
    connections.keepOpenFor(self);
    id = connections.register(this);
    closed.thenRun(() -> connections.unregister(id));
    route(spawn.rank()).settle(location(false));
    try {
      rendezvous.ifPresent(own -> closed.thenRun(own.open(name, this::answer, this::close)));
    } catch (IllegalStateException e) {
      close();
      throw e;
    }
  }

  /**
   * Returns the {@link Location} to which peers send this endpoint's packets.
   *
   * @param needsPort whether it has peers on other nodes
   * @throws MeshException if the port can't be opened
   */
  Location location(boolean needsPort) {
    return new Location(needsPort ? connections.address() : "", id);
  }

  void use(LocationTable addresses) {
    table = addresses;
  }

  /**
   * Sends a packet.
   *
   * @param outcome called with empty if the packet has arrived, or else with the loss; must not
   *     send packets
   */
  void send(int rank, Packet packet, Consumer<Optional<Loss>> outcome) {
    route(rank).send(new Waiting(packet, outcome));
  }

  /** Asks the receiving nodes to acknowledge all sent packets without the usual delay. */
  void flush() {
    connections.flush();
  }

  /** Refuses further packets. Those that are on a connection already are still transferred. */
  void close() {
    closed.complete(Done.getInstance());
  }

  /** Completes on a mesh dispatcher after {@link #close}, or when the actor terminates. */
  CompletableFuture<Done> whenClosed() {
    return closed.thenApplyAsync(Function.identity(), MeshProps.executor(system));
  }

  private Route route(int rank) {
    Route known = routes.get(rank);
    return known == null ? routes.computeIfAbsent(rank, Route::new) : known;
  }

  @Override
  public byte @Nullable [] receive(long sender, byte[] bytes, Optional<Elements> elements) {
    return accept(sender, new Packet(bytes, elements)) ? Connections.NO_BYTES : null;
  }

  /**
   * Passes a packet to the {@link Endpoint}, or returns false if that is closed or the sender was
   * restarted or is considered lost. Such a sender could get no reply, and the refusal makes it
   * fail instead of waiting for ever.
   */
  private boolean accept(long sender, Packet packet) {
    Route route = route(packet.source());
    boolean accepts = !closed.isDone() && route.pin(sender) && route.loss.isEmpty();
    if (accepts) {
      receiver.accept(packet);
    }
    return accepts;
  }

  /**
   * Returns whether to stop asking for a peer's location after an undeliverable request. The
   * request is retried once, or until the timeout while the peer's node is unreachable.
   */
  static boolean givesUpLookup(Throwable failure, boolean wasReturned, boolean isOverdue) {
    return wasReturned && (isOverdue || !Route.isOutage(failure));
  }

  private EndpointState answer(FindMember request) {
    Fault disconnection = route(request.sender()).disconnection;
    if (disconnection != null) {
      return new EndpointState.Gone(disconnection.text(), true);
    }
    try {
      Location own = location(!request.replyTo().path().address().hasLocalScope());
      return new EndpointState.Open(own.address(), own.id());
    } catch (MeshException e) {
      return new EndpointState.Gone(Throwables.message(e), true);
    }
  }

  /**
   * The location of one peer, and the packets that wait until it is known. Senders on this node
   * read the atomic and volatile fields without the lock.
   */
  private final class Route {
    private final int rank;
    private final ProcId proc;
    private final AtomicLong peerId = new AtomicLong(); // 0 until it is known

    /** Why the connection to the peer has failed, if the peer itself is still running. */
    private volatile @Nullable Fault disconnection;

    private volatile Optional<Loss> loss = Optional.empty();

    // Guarded by "this".
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private @Nullable Location location;
    private @Nullable CompletableFuture<Loss> explanation;

    Route(int rank) {
      this.rank = rank;
      this.proc = self.world().proc(rank);
    }

    /**
     * Binds this route to the first endpoint id that it sees. Returns false for any other id, which
     * means that the peer was restarted.
     */
    boolean pin(long endpoint) {
      return peerId.get() == endpoint
          || peerId.compareAndSet(0, endpoint)
          || peerId.get() == endpoint;
    }

    synchronized void send(Waiting next) {
      waiting.add(next);
      LocationTable known = table;
      if (closed.isDone()) {
        settle(stopped());
      } else if (location != null || loss.isPresent()) {
        drain();
      } else if (known != null) {
        settle(known.get(spawn.members().rankOf(rank)));
      } else if (waiting.size() == 1) {
        lookUp(FIRST_RETRY, AwakeClock.nanos(), false);
      }
    }

    synchronized void settle(Location found) {
      location = found;
      loss = loss.or(() -> pin(found.id()) ? Optional.empty() : Optional.of(restarted()));
      drain();
    }

    private synchronized void settle(Loss why) {
      loss = loss.or(() -> Optional.of(why));
      drain();
    }

    private void drain() {
      for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
        if (loss.isPresent() || location == null) {
          next.outcome().accept(loss);
        } else {
          transmit(location, next.packet(), next.outcome());
        }
      }
    }

    private void transmit(Location to, Packet packet, Consumer<Optional<Loss>> outcome) {
      Consumer<TransferException> onFailure =
          failure -> explain(failure).thenApply(Optional::of).thenAccept(outcome);
      if (!(connections.receiver(to.id()) instanceof Peers sibling)) {

        connections
            .send(to.address(), to.id(), id, packet.bytes(), packet.elements())
            .whenComplete((response, failure) -> {
              if (failure == null) {
                ArrayPool.release(Primitive.BYTE, packet.bytes());
                outcome.accept(Optional.empty());
              } else {
                onFailure.accept((TransferException) failure);
              }
            });
      } else if (sibling.accept(id, packet)) {
        outcome.accept(Optional.empty());
      } else {
        onFailure.accept(TransferException.refused());
      }
    }

    /**
     * Polls the {@link Rendezvous} until the peer has opened its endpoint, or is gone.
     *
     * @param wasReturned whether an earlier lookup was undeliverable. The first such lookup is
     *     always retried, because it may have gone to the rank's previous address.
     */
    private void lookUp(Duration retry, long sinceNanos, boolean wasReturned) {
      // If the peer has sent packets but has no open endpoint now, it was restarted.
      boolean hasSent = peerId.get() != 0;
      find()
          .whenComplete((state, failure) -> {
            boolean isOverdue = AwakeClock.since(sinceNanos).compareTo(connections.timeout()) > 0;
            if (closed.isDone()) {
              settle(stopped());
            } else if (state instanceof EndpointState.Open open) {
              settle(new Location(open.address(), open.endpoint()));
            } else if (state instanceof EndpointState.Gone || (state != null && hasSent)) {
              settle(gone(state));
            } else if (state instanceof EndpointState.NotSpawned && isOverdue) {
              settle(lost(spawn.meshName() + " was not spawned within mesh.link.delivery-timeout"));
            } else if (failure != null && givesUpLookup(failure, wasReturned, isOverdue)) {
              settle(returned(failure));
            } else {
              Duration next = Collections.min(List.of(retry.multipliedBy(2), LONGEST_RETRY));
              Background.after(retry, MeshProps.executor(system))
                  .execute(() -> lookUp(next, sinceNanos, wasReturned || failure != null));
            }
          });
    }

    /**
     * Returns whether a lookup has failed because the peer's node is unreachable, which may be
     * temporary.
     */
    private static boolean isOutage(Throwable failure) {
      return failure instanceof UndeliverableException undeliverable
          && undeliverable.returned().get(0).cause() instanceof FailureCause.NodeUnreachable;
    }

    private CompletableFuture<EndpointState> find() {
      return rendezvous
          .map(own -> own.find(rank, name))
          .orElseGet(
              () -> completedFuture(new EndpointState.Gone(self + " is not part of a mesh", true)));
    }

    /**
     * Finds the cause of a failed transfer. Asks the {@link Rendezvous} once, because a broken
     * connection often means that the peer has exited.
     */
    private synchronized CompletableFuture<Loss> explain(TransferException failure) {
      if (failure.kind() == TransferException.Kind.TOO_LARGE) {
        Fault fault = Fault.of(self, "could not send to " + proc + ": " + failure.getMessage());
        return completedFuture(new Loss(fault, false));
      }
      if (explanation == null) {
        explanation =
            find()
                .handle((state, unsent) -> unsent == null ? why(failure, state) : returned(unsent));
        explanation.thenAccept(this::settle);
      }
      return explanation;
    }

    private Loss why(TransferException failure, EndpointState state) {
      if (failure.kind() == TransferException.Kind.DISCONNECTED
          && state instanceof EndpointState.Open open
          && open.endpoint() == peerId.get()) {
        Fault fault = Fault.unreachable(proc, self, Throwables.message(failure));
        disconnection = fault;
        return new Loss(fault, false);
      }
      return gone(state);
    }

    private Loss gone(EndpointState state) {
      return state instanceof EndpointState.Gone gone
          ? new Loss(Fault.lost(proc, gone.cause()), !gone.isFailure())
          : restarted();
    }

    private Loss restarted() {
      return lost(
          "it or %s was restarted; let all members open a communicator with a new name"
              .formatted(self));
    }

    private Loss stopped() {
      return new Loss(Fault.of(self, "was stopped"), true);
    }

    private Loss returned(Throwable failure) {
      if (!(failure instanceof UndeliverableException undeliverable)) {
        return lost(Throwables.message(failure));
      }
      FailureCause why = undeliverable.returned().get(0).cause();
      if (why instanceof FailureCause.Unknown unknown && unknown.loss().isPresent()) {
        return lost(unknown.loss().get().toString());
      }
      return lost(why instanceof FailureCause.NoSuchName ? "it has exited" : why.toString());
    }

    private Loss lost(String cause) {
      return new Loss(Fault.lost(proc, cause), false);
    }
  }
}
