package io.rankmesh.internal.client;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldRef;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one world. Knows where the procs run; all actor meshes and requests of
 * the client share its {@link WorldWatch}. Thread-safe.
 *
 * <p>All that the client learns about the world is selected by {@link #ref}, so the placement never
 * has a proc of a later world. Messages address the starts in the placement, which no later world
 * reuses.
 */
public final class WorldClient {
  private final ControlPlaneClient controlPlane;
  private final Router router;
  private final WorldRef ref;
  private final Shape shape;
  private final boolean restartsLostRanks;
  private final Map<String, String> files;
  private volatile Placement placement; // many threads read, the watch updates
  private volatile WorldWatch.@Nullable Handle watch; // null until it is started

  public WorldClient(ControlPlaneClient controlPlane, WorldSnapshot snapshot) {
    this.controlPlane = controlPlane;
    this.router = Router.get(controlPlane.system());
    this.ref = snapshot.ref();
    this.shape = snapshot.shape();
    this.restartsLostRanks = snapshot.restartsLostRanks();
    this.files = snapshot.files();
    this.placement = new Placement(snapshot);
  }

  public ControlPlaneClient controlPlaneClient() {
    return controlPlane;
  }

  public Router router() {
    return router;
  }

  public ClientSettings settings() {
    return controlPlane.settings();
  }

  public WorldId id() {
    return ref.name();
  }

  public WorldRef ref() {
    return ref;
  }

  public Shape shape() {
    return shape;
  }

  public boolean restartsLostRanks() {
    return restartsLostRanks;
  }

  public Map<String, String> files() {
    return files;
  }

  /** Returns where the procs run. The object stays the same until a rank has moved or is lost. */
  public Placement placement() {
    return placement;
  }

  /**
   * Applies an event. Returns true if the event has replaced an earlier incarnation of the proc.
   */
  boolean update(WorldEvent.ProcJoined joined) {
    Placement before = placement;
    placement = before.after(joined);
    return placement != before && before.proc(joined.proc().rank().value()).isPresent();
  }

  void update(NodeLost lost) {
    placement = placement.after(lost);
  }

  private record Located(Placement placement, Receivers group) {}

  /**
   * Returns a supplier of the actors' current locations, which are recomputed only after a change.
   */
  public Supplier<Receivers> group(Function<Placement, Receivers> locate) {
    Placement first = placement();
    AtomicReference<Located> last = new AtomicReference<>(new Located(first, locate.apply(first)));
    return () -> {
      Located known = requireNonNull(last.get());
      Placement current = placement();
      if (known.placement() != current) {
        known = new Located(current, locate.apply(current));
        last.set(known);
      }
      return known.group();
    };
  }

  /** Returns a supplier of the members of an actor mesh. Starts the watch, which updates them. */
  public Supplier<Receivers> members(String actor, Slice slice) {
    watch();
    return group(now -> now.group(actor, slice));
  }

  /** Returns the watch of this world. The first call starts it. */
  public WorldWatch.Handle watch() {
    return watch == null ? startWatch() : watch;
  }

  private synchronized WorldWatch.Handle startWatch() {
    if (watch == null) {
      watch = WorldWatch.start(this);
    }
    return watch;
  }

  /**
   * Completes when the placement is current, because ranks may have moved before the watch began.
   * Continues with the known placement if no update arrives within the retry interval.
   */
  public CompletionStage<Done> currentPlacement() {
    return watch()
        .state()
        .copy()
        .completeOnTimeout(
            Done.getInstance(), settings().retryInterval().toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Stops the world. The watch learns of that on another path, so this waits briefly for it: later
   * messages are then returned with the stop as their cause.
   */
  public CompletableFuture<ShutdownReport> stop() {
    return controlPlane.stop(ref).thenCompose(report -> watchEnded().thenApply(ended -> report));
  }

  private CompletableFuture<?> watchEnded() {
    WorldWatch.Handle started = watch;
    return started == null
        ? CompletableFuture.completedFuture(Done.getInstance())
        : CompletableFuture.anyOf(
            started.termination(), AwakeClock.after(settings().lateReportTimeout()));
  }

  /**
   * Completes when the ranks are running, and messages of this client reach their procs. Cancelling
   * the result ends the wait.
   */
  public CompletableFuture<Done> whenRunning(Ranks ranks) {
    CompletableFuture<TerminationCause> termination = watch().termination();
    RunningRanks goal =
        new RunningRanks(
            id(),
            ranks,
            this::placement,
            this::whyMissing,
            () -> termination.getNow(TerminationCause.GONE),
            WallClock.now());
    CompletableFuture<WorldSnapshot> running =
        WorldWaiter.follow(this, new WorldWaiter.Wait<>(controlPlane, goal, this::read));
    CompletableFuture<Done> result = new CompletableFuture<>();
    running.whenComplete(
        (world, failure) -> {
          if (failure == null) {
            result.complete(Done.getInstance());
          } else {
            result.completeExceptionally(failure);
          }
        });
    result.whenComplete((done, failure) -> running.cancel(false));
    return result;
  }

  /** Completes when all programs have exited. */
  public CompletableFuture<ValueMesh<ProcExit>> exits() {
    ProgramExits goal = new ProgramExits(id(), this::whyMissing);
    return WorldWaiter.follow(
        SnapshotFilter.world(ref), new WorldWaiter.Wait<>(controlPlane, goal, this::read));
  }

  private TerminationCause whyMissing(SystemSnapshot state) {
    return controlPlane.whyMissing(ref, state);
  }

  private CompletableFuture<SystemSnapshot> read() {
    return controlPlane.awaitSnapshot(SnapshotFilter.world(ref));
  }

  /** Returns a reference to the actor with this name on a rank, whether or not it is running. */
  public <M> ActorRef<M> actor(int rank, String name) {
    ProcInfo proc = placement().proc(rank).orElseThrow();
    String agent = proc.address().reference().split("#", 2)[0];
    return ActorRefResolver.get(controlPlane.system()).resolveActorRef(agent + "/" + name);
  }
}
