package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import io.rankmesh.MeshException;
import io.rankmesh.MeshRoles;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.client.RetriedRequest.Request;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.HistoryQuery;
import io.rankmesh.internal.protocol.HistoryReply;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.protocol.WorldComparison;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import scala.concurrent.ExecutionContextExecutor;

/** Sends requests of the public API to the control plane. Thread-safe. */
public final class ControlPlaneClient {
  /** A filter that matches no world, so that a ping gets the shortest possible reply. */
  private static final SnapshotFilter NOTHING = SnapshotFilter.world(WorldId.SYSTEM);

  /**
   * The counter that makes the names of the client's actors unique. It is static because several
   * clients may share an ActorSystem.
   */
  private static final AtomicLong NAMES = new AtomicLong();

  private final ActorSystem<?> system;
  private final Consumer<SystemMessage> controlPlane;
  private final Supplier<String> contact;
  private final ClientSettings settings;
  private final Outage outage;
  private final ExecutionContextExecutor executor;
  private final Lifetime lifetime;
  private final RequestedStops stops = new RequestedStops();
  private final Map<WorldRef, WorldWatch> watches = new ConcurrentHashMap<>();
  private final Set<WorldRef> owned = ConcurrentHashMap.newKeySet();

  public ControlPlaneClient(ActorSystem<?> system, ActorRef<SystemMessage> controlPlane) {
    this(system, controlPlane::tell, () -> system.address().toString());
  }

  /** Creates a client that reaches the control plane through the node at this address. */
  public ControlPlaneClient(ActorSystem<?> system, String contact) {
    this(system, NodeActors.receptionist(system, contact)::tell, () -> contact);
  }

  private ControlPlaneClient(
      ActorSystem<?> system, Consumer<SystemMessage> controlPlane, Supplier<String> contact) {
    this.system = system;
    this.controlPlane = controlPlane;
    this.contact = contact;
    this.executor = MeshProps.executor(system);
    this.settings = ClientSettings.from(system.settings().config());
    this.outage =
        new Outage(
            settings,
            system
                .settings()
                .config()
                .getStringList("akka.cluster.roles")
                .contains(MeshRoles.SYSTEM));
    this.lifetime = Lifetime.get(system);
  }

  /** Creates a client outside the cluster. */
  ControlPlaneClient(ActorSystem<?> system, ContactPoints contacts) {
    this(
        system,
        contacts.start(system, "mesh-contacts-" + NAMES.incrementAndGet()),
        contacts::current);
  }

  public Lifetime lifetime() {
    return lifetime;
  }

  public ActorSystem<?> system() {
    return system;
  }

  /** Sends a message to the control plane, without retries. */
  void tell(SystemMessage message) {
    controlPlane.accept(message);
  }

  /**
   * Returns a builder of {@code mesh} command lines for this client's mesh, which error messages
   * suggest to the user.
   */
  public MeshCommands commands() {
    return MeshCommands.of(system.settings().config(), contact());
  }

  /** Returns the address of the node through which this client reaches the control plane. */
  String contact() {
    return contact.get();
  }

  public ClientSettings settings() {
    return settings;
  }

  /** Returns the executor of short tasks. */
  public ExecutionContextExecutor executor() {
    return executor;
  }

  Outage outage() {
    return outage;
  }

  /**
   * Starts an actor for a request. Returns a reference to dead letters if the ActorSystem is
   * terminating, which fails all {@link #pending} requests.
   */
  public <T> ActorRef<T> start(Behavior<T> behavior, String purpose) {
    return start(behavior, purpose, MeshProps.DEFAULT);
  }

  /** Starts an actor with the given props. */
  public <T> ActorRef<T> start(Behavior<T> behavior, String purpose, Props props) {
    try {
      return system.systemActorOf(
          behavior, "mesh-" + purpose + "-" + NAMES.incrementAndGet(), props);
    } catch (IllegalStateException e) {
      return system.deadLetters();
    }
  }

  /** Returns a future for a request. The future fails when the ActorSystem terminates. */
  public <T> CompletableFuture<T> pending() {
    return lifetime.pending();
  }

  /** Runs an operation of the API, as {@link Lifetime#forCaller} does. */
  public <T> CompletableFuture<T> forCaller(Supplier<CompletableFuture<T>> operation) {
    return lifetime.forCaller(operation);
  }

  public CompletableFuture<SystemSnapshot> snapshot(SnapshotFilter filter) {
    return request(snapshotRequest(filter, settings.controlPlaneTimeout()));
  }

  /**
   * Requests a snapshot of the matching worlds. If the control plane is unresponsive, retries for
   * as long as {@link Outage} allows.
   */
  public CompletableFuture<SystemSnapshot> awaitSnapshot(SnapshotFilter filter) {
    return request(snapshotRequest(filter, settings.controlPlaneTimeout()).outlasting(outage));
  }

  /** Returns the state of the world that has this name now; empty if there is none. */
  public CompletableFuture<Optional<WorldSnapshot>> snapshot(WorldId name) {
    return snapshot(name, settings.controlPlaneTimeout());
  }

  public CompletableFuture<Optional<WorldSnapshot>> snapshot(WorldId name, Duration timeout) {
    return request(snapshotRequest(SnapshotFilter.world(name), timeout))
        .thenApply(all -> all.worlds().stream().findFirst());
  }

  private static Request<SystemSnapshot> snapshotRequest(SnapshotFilter filter, Duration timeout) {
    return new Request<>(
        "the snapshot request",
        SystemSnapshot.class,
        timeout,
        replyTo -> new SystemMessage.Snapshot(filter, replyTo));
  }

  /** Completes when the control plane has replied. */
  public CompletableFuture<Done> ping() {
    return snapshot(NOTHING).thenApply(reply -> Done.getInstance());
  }

  /**
   * Completes when the control plane has replied. Sends ten requests within the timeout, because a
   * node that is starting loses the first ones.
   */
  static CompletableFuture<?> ping(ActorSystem<?> system, String contact, Duration timeout) {
    return new ControlPlaneClient(system, contact)
        .request(snapshotRequest(NOTHING, timeout), timeout.dividedBy(10));
  }

  /**
   * Returns the watch that caches a world's state on this client. The first call for the world
   * starts it.
   */
  WorldWatch watch(WorldRef world) {
    WorldWatch watch = new WorldWatch(this, world);
    WorldWatch existing = watches.putIfAbsent(world, watch);
    if (existing != null) {
      return existing;
    }
    watch.start();
    return watch;
  }

  void forget(WorldWatch watch) {
    watches.remove(watch.ref(), watch);
  }

  /**
   * Asks the control plane to create a world. Completes when the control plane accepts or refuses
   * the world.
   *
   * @param creator subscriber whose subscription keeps the world running
   */
  public CompletableFuture<UpsertWorldReply> upsert(
      WorldSpec spec, WorldUid uid, Optional<ActorRef<?>> creator) {
    WorldRequest world = worldRequest(spec, uid, creator);
    if (world.oversize().isPresent()) {
      return CompletableFuture.completedFuture(
          new UpsertWorldReply.Refused(world.oversize().get()));
    }
    stops.onCreation();
    return announced(
            new Request<>(
                "the request to create a world",
                UpsertWorldReply.class,
                settings.controlPlaneTimeout(),
                replyTo -> new SystemMessage.UpsertWorld(world, replyTo)))
        .thenApply(reply -> {
          if (!(reply instanceof UpsertWorldReply.Accepted)) {
            withdraw(new WorldRef(spec.id(), uid));
          }
          return reply;
        });
  }

  /**
   * Sends a stop for a world that the control plane has refused to create. Otherwise a delayed
   * retry of the creation request could create the world once its name is free.
   */
  private void withdraw(WorldRef world) {
    StopScope scope = new StopScope.Worlds(List.of(world));
    tell(new SystemMessage.Stop(scope, Optional.empty(), false, system.ignoreRef()));
  }

  /** Compares a specification with the existing world of its name. */
  CompletableFuture<WorldComparison> compare(WorldSpec spec) {
    Optional<ActorRef<?>> anyCreator =
        spec.stopsOnCreatorExit() ? Optional.of(system.ignoreRef()) : Optional.empty();
    WorldRequest world = worldRequest(spec, WorldUid.random(), anyCreator);
    if (world.oversize().isPresent()) {
      // The control plane accepts no request of this size, so no such world exists.
      return CompletableFuture.completedFuture(new WorldComparison.Absent());
    }
    return request(
        new Request<>(
            "the request to look up a world",
            WorldComparison.class,
            settings.controlPlaneTimeout(),
            replyTo -> new SystemMessage.CompareWorld(world, replyTo)));
  }

  WorldRequest worldRequest(WorldSpec spec, WorldUid uid, Optional<ActorRef<?>> creator) {
    return new WorldRequest(
        uid,
        spec.id(),
        spec.shape(),
        spec.procsPerHost(),
        spec.environment(),
        spec.labels(),
        spec.procLabels(),
        recovery(spec),
        lifecycle(spec),
        spec.gracePeriod().orElse(settings.gracePeriod()),
        creator.map(this::addressOf));
  }

  /**
   * Returns a unique id that all retries of a request share. It need not be cryptographically
   * secure, and initializing SecureRandom takes longer than creating a small world.
   */
  static String newId() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }

  private ProcAddress addressOf(ActorRef<?> actor) {
    return new ProcAddress(ActorRefResolver.get(system).toSerializationFormat(actor));
  }

  private static ProcLifecycle lifecycle(WorldSpec spec) {
    return switch (spec.importance()) {
      case OPTIONAL -> ProcLifecycle.DETACHED;
      case NORMAL -> ProcLifecycle.MANAGED_BY_SYSTEM;
      case ESSENTIAL -> ProcLifecycle.MANAGING_SYSTEM;
    };
  }

  private Recovery recovery(WorldSpec spec) {
    return spec.restarts(settings.restarts())
        .<Recovery>map(
            limit -> new Recovery.Respawn(limit.max(), limit.window(), spec.restartsAll()))
        .orElseGet(Recovery.Evict::new);
  }

  public CompletableFuture<ShutdownReport> stop(StopScope scope) {
    return stop(scope, Optional.empty());
  }

  /**
   * Asks the control plane to stop worlds or the mesh, and waits while it reports progress. A stop
   * of worlds is retried throughout an {@link Outage}, because their ranks keep running.
   *
   * @param gracePeriod replaces the grace periods of the worlds
   */
  private CompletableFuture<ShutdownReport> stop(StopScope scope, Optional<Duration> gracePeriod) {
    stops.add(scope);
    Request<StopReply> stop =
        new Request<>(
            "the stop request",
            StopReply.class,
            settings.controlPlaneTimeout(),
            replyTo -> new SystemMessage.Stop(scope, gracePeriod, true, replyTo));
    return request(scope instanceof StopScope.Everything ? stop : stop.outlasting(outage))
        .thenApply(reply -> ((StopReply.Stopped) reply).report());
  }

  public CompletableFuture<ShutdownReport> stop(WorldRef world) {
    return stop(new StopScope.Worlds(List.of(world)));
  }

  /**
   * Stops the worlds that match the filter. Looks them up first, so that a retried request can't
   * stop a world that was created later.
   */
  public CompletableFuture<ShutdownReport> stop(
      SnapshotFilter filter, Optional<Duration> gracePeriod) {
    gracePeriod.ifPresent(Timeouts::check);
    return awaitSnapshot(filter)
        .thenApply(found -> found.worlds().stream().map(WorldSnapshot::ref).toList())
        .thenCompose(worlds -> stop(new StopScope.Worlds(worlds), gracePeriod));
  }

  CompletableFuture<ChangeReply> apply(Change change) {
    String id = newId();
    return announced(
        new Request<>(
            "the request",
            ChangeReply.class,
            settings.controlPlaneTimeout(),
            replyTo -> new SystemMessage.ApplyChange(id, change, replyTo)));
  }

  CompletableFuture<Progress> progress(Generation generation) {
    return request(
        new Request<>(
            "the request for its progress",
            Progress.class,
            settings.controlPlaneTimeout(),
            replyTo -> new SystemMessage.GetProgress(generation, replyTo)));
  }

  /**
   * Reports the result of a job to the control plane, for the world's history. Sends one message,
   * without retries.
   */
  public void reportResult(WorldRef world, WorldProblems failure) {
    tell(new SystemMessage.ReportResult(world, failure));
  }

  public void markFailed(FinishedWorld world, String cause) {
    tell(new SystemMessage.MarkFailed(world.id(), new WorldCause.JobFailed(cause)));
  }

  /**
   * Looks up a finished world in the history: by {@code id} if given, and otherwise the newest with
   * this name.
   */
  public CompletableFuture<Optional<FinishedWorld>> finished(WorldId world, Optional<String> id) {
    return history(new HistoryQuery.OneFinished(world, id), HistoryReply.Finished.class)
        .thenApply(found -> found.worlds().stream().findFirst());
  }

  /**
   * Queries the history of worlds through the control plane. Fails with {@link MeshException} if
   * the world is not in the history.
   */
  public <T extends HistoryReply> CompletableFuture<T> history(HistoryQuery query, Class<T> type) {
    return request(
            new Request<>(
                "the request for the history",
                HistoryReply.class,
                settings.controlPlaneTimeout(),
                replyTo -> new SystemMessage.ReadHistory(query, replyTo)))
        .thenApply(reply -> {
          if (reply instanceof HistoryReply.NotFound none) {
            throw new MeshException(none.message());
          }
          return type.cast(reply);
        });
  }

  /**
   * Sends a request to the control plane, and logs an {@link Outage} warning if the reply is late.
   * A client without a {@link WorldSubscription} would otherwise wait silently.
   */
  private <T> CompletableFuture<T> announced(Request<T> request) {
    CompletableFuture<T> result = request(request);
    return AwakeClock.onTimeout(
        result,
        outage.warnAfter(),
        () -> {
          outage.warn();
          result.thenRun(outage::onContact);
        });
  }

  <T> CompletableFuture<T> request(Request<T> request) {
    return request(request, settings.retryInterval());
  }

  private <T> CompletableFuture<T> request(Request<T> request, Duration retry) {
    CompletableFuture<T> result = pending();
    start(RetriedRequest.create(controlPlane, request, retry, result), "ask");
    return result;
  }

  /**
   * Returns the cause to report for a world that is missing after a takeover. It counts as stopped
   * if this client has asked to stop it.
   */
  TerminationCause whyMissing(WorldRef world) {
    return stops.include(world) ? TerminationCause.STOPPED : new TerminationCause.Forgotten(false);
  }

  /** Returns the worlds that stop with this client. */
  Set<WorldRef> owned() {
    return owned;
  }

  /**
   * Returns how long actors that this client spawns in a world keep running, by default, without a
   * keepalive from it. If the world stops with this client, the timeout is at least {@code
   * silent-creator-timeout}, so that the actors survive any pause of the client that the world
   * survives.
   */
  public Duration ownerTimeout(WorldRef world) {
    return owned.contains(world)
        ? Collections.max(List.of(settings.ownerTimeout(), settings.silentCreatorTimeout()))
        : settings.ownerTimeout();
  }

  /** Returns the error for a request that was sent at {@code since} and has timed out. */
  static MeshException silent(String what, Instant since, Duration timeout) {
    return new MeshException("system: " + silence("reply to " + what, since, timeout));
  }

  /**
   * Returns the error text for a request that the control plane has not answered in time, with
   * advice on what to check.
   */
  static String silence(String what, Instant since, Duration timeout) {
    return "the control plane did not "
        + what
        + " within "
        + (timeout.toSeconds() > 0 ? timeout.toSeconds() + " s" : timeout.toMillis() + " ms")
        + " (sent at "
        + LocalTime.ofInstant(since, ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS)
        + "); is a node with role mesh-system running? If it was just lost, retry after"
        + " another one has taken over. Its log shows whether it is waiting for other nodes"
        + " or for its disk";
  }
}
