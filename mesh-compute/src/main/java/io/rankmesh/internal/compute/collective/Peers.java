package io.rankmesh.internal.compute.collective;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorSystem;
import io.rankmesh.MeshException;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.compute.transport.Connections;
import io.rankmesh.internal.compute.transport.TransferException;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.proc.messaging.ActorPorts;
import io.rankmesh.internal.proc.messaging.Rendezvous;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.proc.ProcMessage.FindMember;
import io.rankmesh.protocol.proc.ProcMessage.MemberState;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries the packets between one {@link Endpoint} and those of the other members: as objects
 * within a node, and otherwise over direct connections. Ranks are those of the world. Thread-safe;
 * no method blocks.
 *
 * <p>For each rank, it stays with the first endpoint that it learns of, so a restarted member is
 * never taken for its predecessor. When a packet does not arrive, the {@link Rendezvous} tells why.
 */
final class Peers {
  /** The interval between the searches for a member that is late doubles up to the longest. */
  private static final Duration FIRST_RETRY = Duration.ofMillis(1);

  private static final Duration LONGEST_RETRY = Duration.ofSeconds(1);

  /** The open endpoints of this JVM. */
  private static final Map<Key, Map<Integer, Peers>> OPEN = new ConcurrentHashMap<>();

  private final ActorSystem<?> system;
  private final Connections connections;
  private final Optional<Rendezvous> rendezvous;
  private final ProcId self;
  private final Key key;
  private final Consumer<Packet> receiver;
  private final Map<Integer, Route> routes = new ConcurrentHashMap<>();
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private volatile long id;
  private volatile Map<Integer, Peers> siblings = Map.of(); // on this node

  /** What the endpoints on a node that belong together have in common. */
  private record Key(
      Connections node, WorldId world, String actor, Optional<String> spawnId, String name) {}

  /**
   * Why a packet has not arrived.
   *
   * @param isOrderly whether the peer has closed its endpoint, or was stopped
   */
  record Loss(Fault fault, boolean isOrderly) {}

  private record Waiting(Packet packet, Consumer<Optional<Loss>> outcome) {}

  /** The receiver is called in order for each sender, on the thread of that or of a connection. */
  Peers(ActorSystem<?> system, SpawnContext spawn, String name, Consumer<Packet> receiver) {
    this.system = system;
    this.connections = Connections.get(system);
    this.rendezvous = ActorPorts.rendezvous(spawn.ports());
    this.self = spawn.proc();
    this.key =
        new Key(
            connections,
            self.world(),
            spawn.meshName(),
            rendezvous.flatMap(Rendezvous::spawnId),
            name);
    this.receiver = receiver;
  }

  /** Begins to receive. Throws IllegalStateException if the actor has used the name before. */
  void open() {
    int rank = self.rank().value();
    if (rendezvous.isEmpty()) {
      siblings = Map.of(rank, this);
      return;
    }
    connections.keepOpenFor(self);
    id =
        connections.register(
            (sender, bytes) ->
                accept(sender, new Packet(bytes, Optional.empty())) ? Connections.NO_BYTES : null);
    closed.thenRun(() -> connections.unregister(id));
    try {
      closed.thenRun(rendezvous.get().open(key.name(), this::answer, this::close));
    } catch (IllegalStateException e) {
      close();
      throw e;
    }
    siblings =
        OPEN.compute(
            key,
            (same, known) -> {
              Map<Integer, Peers> ranks = known == null ? new ConcurrentHashMap<>() : known;
              ranks.put(rank, this);
              return ranks;
            });
    closed.thenRun(
        () ->
            OPEN.computeIfPresent(
                key, (same, ranks) -> ranks.remove(rank, this) && ranks.isEmpty() ? null : ranks));
  }

  /** Sends a packet. Its outcome is empty if it has arrived, and must not send in turn. */
  void send(int rank, Packet packet, Consumer<Optional<Loss>> outcome) {
    route(rank).send(packet, outcome);
  }

  /** Asks for the outcomes so far, which are otherwise delayed. */
  void flush() {
    connections.flush();
  }

  /** Refuses further packets. Those that are on a connection already are still transferred. */
  void close() {
    closed.complete(Done.getInstance());
  }

  /** Completes on Akka's default dispatcher, also when the actor terminates. */
  CompletableFuture<Done> whenClosed() {
    return closed.thenApplyAsync(Function.identity(), system.executionContext());
  }

  private Route route(int rank) {
    Route known = routes.get(rank);
    return known == null ? routes.computeIfAbsent(rank, Route::new) : known;
  }

  /** A rank that can't be answered is refused, so that it asks why instead of waiting. */
  private boolean accept(long sender, Packet packet) {
    Route route = route(packet.source());
    boolean accepts = !closed.isDone() && route.pin(sender) && route.loss.isEmpty();
    if (accepts) {
      receiver.accept(packet);
    }
    return accepts;
  }

  /** A member on this node finds its siblings itself, so a job within one JVM opens no port. */
  private MemberState answer(FindMember request) {
    Fault disconnection = route(request.sender()).disconnection;
    if (disconnection != null) {
      return new MemberState.Gone(disconnection.text(), true);
    }
    if (request.replyTo().path().address().hasLocalScope()
        || !siblings.containsKey(self.rank().value())) {
      return new MemberState.NotOpen();
    }
    Map<Integer, Long> ids = new HashMap<>();
    siblings.forEach((rank, sibling) -> ids.put(rank, sibling.id));
    try {
      return new MemberState.Open(connections.address(), ids);
    } catch (MeshException e) {
      return new MemberState.Gone(Throwables.message(e), true);
    }
  }

  /** The way to one rank. */
  private final class Route {
    private final int rank;
    private final ProcId proc;
    private final AtomicLong peerId = new AtomicLong(); // 0 until it is known
    private volatile @Nullable String address;
    private volatile @Nullable Fault disconnection; // of a peer that is still running
    private volatile Optional<Loss> loss = Optional.empty();

    // Guarded by "this".
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private @Nullable Peers sibling;
    private @Nullable CompletableFuture<Optional<Loss>> explanation;

    Route(int rank) {
      this.rank = rank;
      this.proc = self.world().proc(rank);
    }

    /** Returns whether an endpoint is the first one of this rank. */
    boolean pin(long endpoint) {
      return peerId.get() == endpoint
          || peerId.compareAndSet(0, endpoint)
          || peerId.get() == endpoint;
    }

    synchronized void send(Packet packet, Consumer<Optional<Loss>> outcome) {
      boolean isSearching = !waiting.isEmpty();
      waiting.add(new Waiting(packet, outcome));
      if (!isSearching) {
        search(FIRST_RETRY, AwakeClock.nanos(), false);
      }
    }

    /** Sends the waiting packets if the peer is found or lost. Returns whether it has. */
    private boolean drain() {
      Peers found = sibling == null ? siblings.get(rank) : null;
      if (found != null && pin(found.id)) {
        sibling = found;
      }
      if (closed.isDone() && loss.isEmpty()) {
        loss = Optional.of(new Loss(Fault.of(self, "was stopped"), true));
      }
      while (!waiting.isEmpty() && (loss.isPresent() || sibling != null || address != null)) {
        Waiting next = waiting.remove();
        transmit(next.packet(), next.outcome());
      }
      return waiting.isEmpty();
    }

    private void transmit(Packet packet, Consumer<Optional<Loss>> outcome) {
      if (loss.isPresent()) {
        outcome.accept(loss);
      } else if (sibling == null) {
        connections
            .send(requireNonNull(address), peerId.get(), id, packet.serialize())
            .whenComplete(
                (response, failure) -> {
                  if (failure == null) {
                    outcome.accept(Optional.empty());
                  } else {
                    explain((TransferException) failure).thenAccept(outcome);
                  }
                });
      } else if (sibling.accept(id, packet)) {
        outcome.accept(Optional.empty());
      } else {
        explain(TransferException.refused()).thenAccept(outcome);
      }
    }

    /**
     * Asks for the peer until it has opened its endpoint, or is gone.
     *
     * @param wasReturned whether an earlier request was returned, which does not count, because it
     *     may have gone to the address of a predecessor
     */
    private synchronized void search(Duration retry, long sinceNanos, boolean wasReturned) {
      if (drain()) {
        return;
      }
      boolean wasOpen = peerId.get() != 0;
      find()
          .whenComplete(
              (state, failure) -> {
                Optional<Loss> gone =
                    failure == null
                        ? onFound(state, wasOpen, AwakeClock.since(sinceNanos))
                        : Optional.of(returned(failure))
                            .filter(unused -> wasReturned && !mayReconnect(failure, sinceNanos));
                if (!settle(gone)) {
                  Duration next = Collections.min(List.of(retry.multipliedBy(2), LONGEST_RETRY));
                  CompletableFuture.delayedExecutor(
                          retry.toNanos(), TimeUnit.NANOSECONDS, system.executionContext())
                      .execute(() -> search(next, sinceNanos, wasReturned || failure != null));
                }
              });
    }

    /** A link that is still down after an outage gets as much time as one that is silent. */
    private boolean mayReconnect(Throwable failure, long sinceNanos) {
      return failure instanceof UndeliverableException undeliverable
          && undeliverable.returned().get(0).cause() instanceof FailureCause.NodeUnreachable
          && AwakeClock.since(sinceNanos).compareTo(connections.timeout()) < 0;
    }

    private CompletableFuture<MemberState> find() {
      return rendezvous
          .map(own -> own.find(rank, key.name()))
          .orElseGet(
              () ->
                  CompletableFuture.completedFuture(
                      new MemberState.Gone(self + " is not part of a mesh", true)));
    }

    private synchronized boolean settle(Optional<Loss> gone) {
      loss = loss.or(() -> gone);
      return drain();
    }

    private Optional<Loss> onFound(MemberState state, boolean wasOpen, Duration waited) {
      if (state instanceof MemberState.Open open) {
        open.endpoints().forEach((other, itsId) -> route(other).learn(open.address(), itsId));
        return address == null ? Optional.of(gone(state)) : Optional.empty();
      }
      if (wasOpen || state instanceof MemberState.Gone) {
        return Optional.of(gone(state));
      }
      boolean isOverdue =
          state instanceof MemberState.NotSpawned && waited.compareTo(connections.timeout()) > 0;
      return isOverdue
          ? Optional.of(lost(key.actor() + " was not spawned within mesh.link.delivery-timeout"))
          : Optional.empty();
    }

    private void learn(String node, long endpoint) {
      if (pin(endpoint)) {
        address = node;
      }
    }

    /** Asks once whether the peer is gone, which would be the real cause. */
    private synchronized CompletableFuture<Optional<Loss>> explain(TransferException failure) {
      if (failure.kind() == TransferException.Kind.TOO_LARGE) {
        Fault fault = Fault.of(self, "could not send to " + proc + ": " + failure.getMessage());
        return CompletableFuture.completedFuture(Optional.of(new Loss(fault, false)));
      }
      if (explanation == null) {
        explanation =
            find()
                .handle((state, unsent) -> unsent == null ? why(failure, state) : returned(unsent))
                .thenApply(Optional::of);
        explanation.thenAccept(this::settle);
      }
      return explanation;
    }

    private Loss why(TransferException failure, MemberState state) {
      if (failure.kind() == TransferException.Kind.DISCONNECTED
          && state instanceof MemberState.Open open
          && open.endpoints().containsValue(peerId.get())) {
        Fault fault = Fault.unreachable(proc, self, Throwables.message(failure));
        disconnection = fault;
        return new Loss(fault, false);
      }
      return gone(state);
    }

    private Loss gone(MemberState state) {
      return state instanceof MemberState.Gone gone
          ? new Loss(Fault.lost(proc, gone.cause()), !gone.isFailure())
          : lost(
              "it or %s was restarted; let all members open a communicator with a new name"
                  .formatted(self));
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
