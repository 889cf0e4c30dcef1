package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldCause.SilentHosts;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.messaging.shedding.LaterAsks;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's copy of one world's state. Its casts, requests, waits and supervisors all read this
 * copy, so they put no load on the control plane. One {@link WorldSubscription} keeps it current
 * until the world terminates. Thread-safe.
 */
public final class WorldWatch implements WorldSubscription.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(WorldWatch.class);

  private final ControlPlaneClient client;
  private final WorldRef ref;
  private final boolean followsName;
  private volatile Optional<TerminationCause> previousEnd = Optional.empty();
  private final Links links;
  private final OpenAsks asks;
  private final Map<Class<?>, LaterAsks> laterAsks = new ConcurrentHashMap<>();
  private final Set<Listener> listeners = new LinkedHashSet<>();
  private final CompletableFuture<Done> terminated = new CompletableFuture<>();
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<WorldSubscription.Command>> subscription =
      new CompletableFuture<>();
  private final WorldDirectory directory = new WorldDirectory(this);
  private volatile CachedWorld state;
  private volatile boolean hasContact = true;

  /**
   * Receives each change of the world's state, in order. It runs under the WorldWatch's lock, so it
   * must only enqueue the change.
   */
  public interface Listener {
    void onChange(WorldDiff change);
  }

  WorldWatch(ControlPlaneClient client, WorldRef ref) {
    this(client, ref, false);
  }

  private WorldWatch(ControlPlaneClient client, WorldRef ref, boolean followsName) {
    this.followsName = followsName;
    this.client = client;
    this.ref = ref;
    this.links = Links.get(client.system());
    this.asks = OpenAsks.get(client.system());
    this.state = CachedWorld.unknown(ref);
  }

  /**
   * Returns a watch that follows each world of this name in turn, and never terminates. Between two
   * worlds, its state is unknown.
   */
  public static WorldWatch ofName(ControlPlaneClient client, WorldId name) {
    return new WorldWatch(client, new WorldRef(name, WorldUid.NONE), true);
  }

  /** Subscribes to the world. */
  public void start() {
    Behavior<WorldSubscription.Command> behavior =
        WorldSubscription.create(
            client,
            followsName ? SnapshotFilter.world(ref.name()) : SnapshotFilter.world(ref),
            this);
    subscription.complete(
        client.start(
            Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()), "watch"));
  }

  /**
   * Returns how the last world of the name has ended, if this watch follows a name and saw that.
   */
  public Optional<TerminationCause> previousEnd() {
    return previousEnd;
  }

  public ControlPlaneClient client() {
    return client;
  }

  public WorldDirectory directory() {
    return directory;
  }

  /**
   * Returns the asks of this node, which hear of lost procs, other replicas and the end of a world.
   */
  public OpenAsks asks() {
    return asks;
  }

  /**
   * Returns how long sessions have needed after a first ask to this world with this reply class.
   */
  public LaterAsks laterAsks(Class<?> replies) {
    return laterAsks.computeIfAbsent(replies, _ -> new LaterAsks());
  }

  public WorldRef ref() {
    return ref;
  }

  /**
   * Returns the {@link WorldSubscription} actor. A world that stops with its creator runs while
   * this actor stays subscribed.
   */
  public ActorRef<WorldSubscription.Command> subscriber() {
    return subscription.join();
  }

  /** Returns the latest state. The object stays the same until the world changes. */
  public CachedWorld state() {
    return state;
  }

  /**
   * Returns whether the control plane answers the renewals of the subscription. When the answer
   * changes, the listeners are notified with an empty {@code WorldDiff}.
   */
  boolean hasContact() {
    return hasContact;
  }

  @Override
  public void onContact(boolean isAnswering) {
    if (hasContact != isAnswering) {
      hasContact = isAnswering;
      apply(same -> new WorldDiff(same, same, RankSet.none()));
    }
  }

  /** Adds a listener, and returns the current state. The listener receives all later changes. */
  public synchronized CachedWorld add(Listener listener) {
    listeners.add(listener);
    return state;
  }

  /**
   * Adds a listener, and immediately passes it the current state of these ranks as a {@link
   * WorldDiff}.
   */
  public synchronized void add(Listener listener, RankSet ranks) {
    listener.onChange(new WorldDiff(CachedWorld.unknown(ref), add(listener), ranks));
  }

  public synchronized void remove(Listener listener) {
    listeners.remove(listener);
  }

  /** Runs an action after the listeners have received all changes so far. */
  public synchronized void afterListeners(Runnable action) {
    action.run();
  }

  /**
   * Catches up with the control plane, and returns the world's state. Call it only after the
   * control plane has accepted the world, because an unknown world counts as terminated.
   *
   * @return fails with {@link MeshException} if the control plane does not answer in time
   */
  public CompletableFuture<CachedWorld> sync() {
    CompletableFuture<Done> synced = client.pending();
    subscriber().tell(new WorldSubscription.Sync(synced));
    // The caller's stages must not run on the subscription's thread, which they could block.
    return Futures.always(CompletableFuture.anyOf(terminated, synced), () -> {}, client.executor())
        .thenApply(any -> {
          synced.complete(Done.getInstance());
          if (!state.isCreated()) {
            terminate(client.whyMissing(ref));
          }
          return state;
        });
  }

  @Override
  public void onUpdate(WorldCache.Applied update) {
    for (WorldDiff diff : update.diffs()) {
      if (followsName && diff.after().end().isPresent()) {
        previousEnd = diff.after().end();
        apply(last -> new WorldDiff(last, CachedWorld.unknown(ref), RankSet.none()));
        continue;
      }
      if (diff.after().end().equals(Optional.of(new TerminationCause.Forgotten(false)))) {
        terminate(client.whyMissing(ref));
      } else {
        apply(any -> diff);
      }
      diff.after().end().ifPresent(any -> close());
    }
  }

  /**
   * Marks the world as terminated, because the mesh was shut down or its control plane stays
   * silent. If the world stops with this client, the subscription continues during the silence,
   * because its expiry would evict the world.
   */
  @Override
  public void onEnded(Optional<MeshException> outage) {
    terminate(
        outage
            .<TerminationCause>map(
                error -> new TerminationCause.Unobservable(Throwables.message(error)))
            .orElse(TerminationCause.STOPPED));
  }

  private void terminate(TerminationCause cause) {
    if (followsName) {
      return;
    }
    apply(last -> new WorldDiff(last, last.terminated(cause), RankSet.none()));
    if (!client.owned().contains(ref) || !(cause instanceof TerminationCause.Unobservable)) {
      close();
    }
  }

  /**
   * Updates the cached state, unless the world has terminated. Notifies the listeners before it
   * closes the links to lost procs, so that an ask reports the lost rank and not an undeliverable
   * message.
   */
  private void apply(Function<CachedWorld, WorldDiff> change) {
    WorldDiff diff;
    synchronized (this) {
      if (state.end().isPresent()) {
        return;
      }
      diff = change.apply(state);
      state = diff.after();
      List.copyOf(listeners).forEach(listener -> listener.onChange(diff));
      if (!diff.ends().isEmpty() || diff.changesShards() || state.end().isPresent()) {
        asks.forEach(ask -> ask.onChange(this, diff));
      }
    }
    updateLinks(diff);
    logSilentHosts(diff.before().summary(), diff.after().summary());
    logBrokenHosts(diff.before().summary(), diff.after().summary());
    if (diff.after().end().isPresent()) {
      client.forget(this);
      terminated.complete(Done.getInstance());
    }
  }

  /**
   * Logs when the world starts waiting for an unresponsive host, and when it no longer waits for
   * any.
   */
  private void logSilentHosts(WorldSnapshot before, WorldSnapshot after) {
    List<String> known = before.problems().silentHosts().map(SilentHosts::nodes).orElse(List.of());
    Optional<SilentHosts> silent = after.problems().silentHosts();
    if (silent.isPresent() && !known.containsAll(silent.get().nodes())) {
      LOG.warn("world {}: {}", ref.name(), silent.get().describe(client.commands()));
    } else if (silent.isEmpty() && !known.isEmpty() && !after.isStopping()) {
      LOG.warn(
          "world {}: is no longer waiting for silent hosts, and is {}", ref.name(), after.status());
    }
  }

  private void logBrokenHosts(WorldSnapshot before, WorldSnapshot after) {
    after.problems().others().stream()
        .filter(cause ->
            cause instanceof WorldCause.BrokenHost && !before.problems().others().contains(cause))
        .forEach(broken -> LOG.warn("world {} is waiting for a host; {}", ref.name(), broken));
  }

  /**
   * Closes the links to the nodes of JVM procs that have ended. Undelivered messages go back to
   * their senders.
   */
  private void updateLinks(WorldDiff diff) {
    RankLocations before = new RankLocations(diff.before());
    RankLocations after = new RankLocations(diff.after());
    IntStream ranks =
        diff.after().end().isPresent()
            ? diff.after().ranks().mapToInt(rank -> rank.id().rank().value())
            : diff.ranks().stream();
    ranks.forEach(rank -> {
      Optional<ProcInfo> was = before.withOwnNode(rank);
      Optional<ProcInfo> now = after.withOwnNode(rank);
      if (!was.map(ProcInfo::incarnation).equals(now.map(ProcInfo::incarnation))) {
        was.flatMap(after::lossOfNode).ifPresent(links::procLost);
        now.ifPresent(proc -> links.known(proc.node(), proc.incarnation().nodeUid()));
      }
    });
  }

  /**
   * Ties the world to this client: registers a CoordinatedShutdown task that stops the world. The
   * task is cancelled when this watch closes.
   */
  void own() {
    Cancellable task =
        CoordinatedShutdown.get(client.system())
            .addCancellableTask(
                CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                "mesh-world-" + ref,
                () -> {
                  client.lifetime().beginToEnd();
                  return client.stop(ref).thenApply(stopped -> Done.getInstance());
                });
    client.owned().add(ref);
    closed.thenRun(() -> {
      task.cancel();
      client.owned().remove(ref);
    });
  }

  /**
   * Stops watching a world whose creation has failed. If the world stops with its creator,
   * unsubscribing also makes the control plane end it.
   */
  void abandon() {
    terminate(new TerminationCause.Unobservable("its creation has failed"));
    close();
  }

  private void close() {
    subscription.thenAccept(actor -> actor.tell(new WorldSubscription.Close()));
  }

  @Override
  public void onClosed() {
    client.forget(this);
    closed.complete(Done.getInstance());
  }
}
