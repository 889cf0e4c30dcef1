package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.MeshException;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Caster.Tracking;
import io.rankmesh.internal.cast.Initialization;
import io.rankmesh.internal.cast.Locator;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client's connection to one world. Knows where the procs run; all actor meshes and requests of
 * the client share its {@link WorldWatch}. Thread-safe.
 */
public final class WorldClient {
  private final ControlPlaneClient controlPlane;
  private final WorldId id;
  private final Shape shape;
  private final boolean restartsLostRanks;
  private final WorldClient root; // has the placement and the watch; usually this object
  private volatile Placement placement; // many threads read, the watch updates
  private Optional<WorldWatch.Handle> watch = Optional.empty();

  public WorldClient(ControlPlaneClient controlPlane, WorldSnapshot snapshot) {
    this.controlPlane = controlPlane;
    this.root = this;
    this.id = snapshot.world();
    this.shape = snapshot.shape();
    this.restartsLostRanks = snapshot.restartsLostRanks();
    String self = controlPlane.system().address().toString();
    this.placement = new Placement(snapshot, self, controlPlane.settings().castWidth());
  }

  private WorldClient(WorldClient root, Shape shape) {
    this.controlPlane = root.controlPlane;
    this.root = root;
    this.id = root.id;
    this.shape = shape;
    this.restartsLostRanks = root.restartsLostRanks;
  }

  /**
   * Returns a client with the shape of another, but the placement and the watch of this one. It
   * completes when that watch has reported all procs that the other client knows.
   */
  public CompletableFuture<WorldClient> withShapeOf(WorldClient other) {
    CompletableFuture<Done> known = controlPlane.pending();
    watch().watch().tell(new WorldWatch.CatchUp(other.placement(), known));
    watch().termination().thenRun(() -> known.complete(Done.getInstance()));
    Duration timeout = settings().controlPlaneTimeout();
    MeshException late =
        new MeshException(
            "world %s: its new ranks were not reported within %s s; try again"
                .formatted(id, timeout.toSeconds()));
    AwakeClock.after(timeout).thenRun(() -> known.completeExceptionally(late));
    return known.thenApply(done -> new WorldClient(root, other.shape));
  }

  public ControlPlaneClient controlPlaneClient() {
    return controlPlane;
  }

  public ClientSettings settings() {
    return controlPlane.settings();
  }

  public WorldId id() {
    return id;
  }

  public Shape shape() {
    return shape;
  }

  public boolean restartsLostRanks() {
    return restartsLostRanks;
  }

  /** Returns where the procs run. The object stays the same until a rank has moved. */
  public Placement placement() {
    return root.placement;
  }

  /**
   * Applies an event. Returns true if the event has replaced an earlier incarnation of the proc.
   */
  boolean update(WorldEvent.ProcJoined joined) {
    Placement before = placement;
    placement = before.after(joined);
    return placement != before && before.proc(joined.proc().rank().value()).isPresent();
  }

  private record Located(Placement placement, Group group) {}

  /**
   * Returns a supplier of the actors' current locations, which are recomputed only after a change.
   */
  public Supplier<Group> group(Function<Placement, Group> locate) {
    Placement first = placement();
    AtomicReference<Located> last = new AtomicReference<>(new Located(first, locate.apply(first)));
    return () -> {
      Located known = last.get();
      Placement current = placement();
      if (known.placement() != current) {
        known = new Located(current, locate.apply(current));
        last.set(known);
      }
      return known.group();
    };
  }

  /**
   * Returns a supplier of the members of an actor mesh, whose messages are held while they restart.
   *
   * @param initialization present for the handle with which an owner initializes a successor
   */
  public Supplier<Group> members(
      String actor, Slice slice, Optional<Initialization> initialization) {
    Locator locator = new RankLocator(this, watch());
    return group(
        now -> now.group(actor, slice).with(new Tracking(locator, now.version(), initialization)));
  }

  /** Returns the watch of this world. The first call starts it. */
  public synchronized WorldWatch.Handle watch() {
    if (watch.isEmpty()) {
      watch = Optional.of(root == this ? WorldWatch.start(this) : root.watch());
    }
    return watch.get();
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

  /** Returns a reference to the actor with this name on a rank, whether or not it is running. */
  public <M> ActorRef<M> actor(int rank, String name) {
    ProcInfo proc = placement().proc(rank).orElseThrow();
    String agent = proc.address().reference().split("#", 2)[0];
    return ActorRefResolver.get(controlPlane.system()).resolveActorRef(agent + "/" + name);
  }
}
