package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import io.rankmesh.MeshException;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A client's connection to one world. Thread-safe.
 *
 * <p>Its messages never reach a later world of the same name: the {@link WorldWatch} follows one
 * world uid, and messages address procs by incarnation numbers, which no later world reuses.
 *
 * @param directory finds the members of actor meshes. That of a service also finds those in later
 *     worlds.
 */
public record WorldClient(WorldWatch watch, Router router, Directory directory) {
  public WorldClient(WorldWatch watch) {
    this(watch, Router.get(watch.client().system()), watch.directory());
  }

  public ControlPlaneClient controlPlaneClient() {
    return watch.client();
  }

  public Lifetime lifetime() {
    return controlPlaneClient().lifetime();
  }

  public ClientSettings settings() {
    return watch.client().settings();
  }

  public WorldId id() {
    return ref().name();
  }

  public WorldRef ref() {
    return watch.ref();
  }

  public Shape shape() {
    return watch.state().summary().shape();
  }

  /** Returns where the procs run now. */
  public RankLocations locations() {
    return new RankLocations(watch.state());
  }

  /** Returns the members of an actor mesh. */
  public Receivers members(String actor, Slice slice) {
    return Receivers.of(directory, id(), actor, slice);
  }

  /** Returns the agents of these ranks, in rank order. */
  public Receivers agents(IntStream ranks) {
    return Receivers.of(watch.directory(), id(), ProcMessage.AGENT_NAME, ranks);
  }

  /**
   * Stops the world. Once the result completes, messages to its actors go back to their senders,
   * with the stop as the cause.
   */
  public CompletableFuture<ShutdownReport> stop() {
    return watch
        .client()
        .stop(ref())
        .thenCompose(report -> Futures.attempt(watch.sync()).thenApply(any -> report));
  }

  /**
   * Completes when the ranks are running, and messages of this client reach their procs. Cancelling
   * the result ends the wait.
   */
  public CompletableFuture<Done> whenRunning(Ranks ranks) {
    return WorldWaiter.follow(watch, new RunningRanks(ranks, WallClock.now()));
  }

  /** Restarts ranks, as {@link io.rankmesh.WorldSlice#restart} does. */
  public CompletableFuture<List<ProcInfo>> restart(Ranks ranks) {
    return new ChangeRequests(controlPlaneClient()).restart(watch, ranks, Change.Restart::new);
  }

  /**
   * Returns whether a host of these ranks is unreachable, or this client has lost contact with the
   * control plane and so can't tell. The listeners of the {@link WorldWatch} learn of each change.
   */
  public boolean isSilent(Slice ranks) {
    return !watch.hasContact()
        || watch
            .state()
            .notAlive()
            .filter(rank -> rank.proc().filter(WorldClient::hasSilentHost).isPresent())
            .anyMatch(rank -> ranks.contains(rank.id().rank().value()));
  }

  private static boolean hasSilentHost(ProcInfo proc) {
    return proc.health() instanceof ProcHealth.Unreachable silent && silent.host().isPresent();
  }

  /** Completes when the hosts of these ranks have answered. Fails if one has not in time. */
  public CompletableFuture<Void> pingHosts(Slice ranks, Duration timeout) {
    CachedWorld copy = watch.state();
    CompletableFuture<?>[] answers =
        ranks
            .baseRanks()
            .boxed()
            .flatMap(rank -> copy.rank(rank).proc().stream())
            .map(WorldClient::hostOf)
            .distinct()
            .map(host -> NodeActors.hostAgent(controlPlaneClient().system(), host).toClassic())
            .map(agent -> Background.fromAkka(agent.resolveOne(timeout)))
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(answers);
  }

  private static String hostOf(ProcInfo proc) {
    return proc.host().orElse(proc.node());
  }

  /** Asks the host of a proc to kill it, because a job hangs in it. Delivered at most once. */
  public void killHung(ProcInfo proc) {
    NodeActors.hostAgent(controlPlaneClient().system(), hostOf(proc))
        .tell(
            new HostMessage.KillHungProc(
                new ProcIncarnation(proc.proc(), proc.incarnation().number())));
  }

  /**
   * Records the result of a job in the world's history, without affecting its ranks. A world whose
   * last job has failed finishes as {@code FAILED} instead of {@code STOPPED}. Best effort: the
   * report is sent once and not acknowledged, and is ignored while the world is being stopped.
   *
   * @param failure empty for a success
   */
  public void reportResult(WorldProblems failure) {
    controlPlaneClient().reportResult(ref(), failure);
  }

  /** Completes when all programs have exited. */
  public CompletableFuture<ValueMesh<ProcExit>> exits() {
    return WorldWaiter.follow(watch, new ProgramExits());
  }

  /**
   * Looks up the actor with this name on a rank. Fails with {@link MeshException} if none replies.
   */
  public <M> CompletableFuture<ActorRef<M>> actor(int rank, String name) {
    CompletableFuture<ActorRef<M>> result = controlPlaneClient().pending();
    Runnable fail =
        () ->
            result.completeExceptionally(
                new MeshException(
                    id().proc(rank).actor(name, 0)
                        + ": the actor is not running, or does not respond; see `"
                        + controlPlaneClient().commands().line("world show", id())
                        + "`"));
    Optional<ProcAddress> agent =
        locations().proc(rank).filter(proc -> !proc.health().hasEnded()).map(ProcInfo::address);
    if (agent.isEmpty() || result.isDone()) {
      fail.run();
      return result;
    }
    String path = agent.get().node() + agent.get().path() + "/" + name;
    Background.fromAkka(
            controlPlaneClient()
                .system()
                .classicSystem()
                .actorSelection(path)
                .resolveOne(settings().askTimeout()))
        .whenComplete((actor, notFound) -> {
          if (notFound == null) {
            result.complete(Adapter.toTyped(actor));
          } else {
            fail.run();
          }
        });
    return result;
  }
}
