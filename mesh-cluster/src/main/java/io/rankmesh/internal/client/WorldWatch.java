package io.rankmesh.internal.client;

import static io.rankmesh.admin.ProcHealth.ConnectionFailure.SUPERSEDED;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.WorldSubscription.Update;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Watches one world for all requests and actor meshes of a client: one subscription serves them
 * all, so that a request puts no load on the control plane. Reports lost procs as soon as the
 * control plane does, which is long before Akka removes the node of a killed process.
 *
 * <p>The actor stops when the world terminates, or the control plane is gone. Actors that watch it
 * find the reason in {@link Handle#termination}.
 */
public final class WorldWatch {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final WorldClient world;
  private final Handle handle;
  private final WorldSubscription<Command> subscription;
  private final ProcNodes nodes;
  private final Map<ProcId, WorldEvent.ProcLost> lost = new TreeMap<>();
  private final Set<ProcId> awaitedExits = new HashSet<>();
  private final Map<ProcId, WorldEvent.ProcJoined> replaced = new TreeMap<>();
  private final Set<ActorRef<News>> listeners = new LinkedHashSet<>();
  private Optional<String> lastSeenIn = Optional.empty();

  /**
   * A running watch.
   *
   * @param termination completes with the cause of the world's termination before the watch stops
   * @param state completes when the watch has received the state of the world, or the world has
   *     terminated
   * @param losses notifies requests of lost procs and of the termination
   */
  public record Handle(
      ActorRef<Command> watch,
      CompletableFuture<TerminationCause> termination,
      CompletableFuture<Done> state,
      Losses losses) {}

  /** Messages of the watch. */
  public sealed interface Command extends DeadLetterSuppression {}

  /** Subscribes an actor to {@link News} until the actor stops, starting with past changes. */
  public record Listen(ActorRef<News> listener) implements Command {}

  /**
   * Completes the future on the watch's thread. By then, each change of the {@link Placement} that
   * the sender has seen is in the mailboxes of the listeners.
   */
  public record Flush(CompletableFuture<Done> flushed) implements Command {}

  private record Forget(ActorRef<News> listener) implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  private record Ended(Throwable failure) implements Command {}

  private record ExitsOverdue(Set<ProcId> procs) implements Command {}

  /**
   * Changes in order: {@link WorldEvent.ProcLost} if the proc will not return, {@link
   * WorldEvent.ProcJoined} if it replaces an earlier incarnation, and {@link
   * WorldEvent.ActorFailed}. The {@link Placement} of the world is already updated.
   */
  public record News(List<WorldEvent.Change> changes) implements DeadLetterSuppression {
    public News {
      changes = List.copyOf(changes);
    }
  }

  private WorldWatch(
      ActorContext<Command> context, Timers<Command> timers, WorldClient world, Handle handle) {
    this.context = context;
    this.timers = timers;
    this.world = world;
    this.handle = handle;
    this.nodes = new ProcNodes(context.getSystem(), world::update);
    this.subscription =
        new WorldSubscription<>(
            context,
            timers,
            world.controlPlaneClient(),
            SnapshotFilter.world(world.ref()),
            Received::new);
    subscription
        .whenEnded()
        .whenComplete((done, failure) -> context.getSelf().tell(new Ended(failure)));
  }

  /** Starts the watch of a world. */
  static Handle start(WorldClient world) {
    CompletableFuture<TerminationCause> termination = new CompletableFuture<>();
    CompletableFuture<Done> state = new CompletableFuture<>();
    Losses losses = new Losses();
    ActorRef<Command> watch =
        world.controlPlaneClient().start(create(world, termination, state, losses), "watch");
    return new Handle(watch, termination, state, losses);
  }

  static Behavior<Command> create(
      WorldClient world,
      CompletableFuture<TerminationCause> termination,
      CompletableFuture<Done> state,
      Losses losses) {
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Timers.withTimers(
                    timers ->
                        new WorldWatch(
                                context,
                                timers,
                                world,
                                new Handle(context.getSelf(), termination, state, losses))
                            .behavior()));
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
  }

  private Behavior<Command> behavior() {
    return Behaviors.receive(Command.class)
        .onMessage(Listen.class, this::onListen)
        .onMessage(Flush.class, WorldWatch::onFlush)
        .onMessage(Forget.class, this::onForget)
        .onMessage(
            Received.class,
            received ->
                subscription.on(received.message()).map(this::onUpdate).orElse(Behaviors.same()))
        .onMessage(Ended.class, this::onEnded)
        .onMessage(ExitsOverdue.class, overdue -> onExitsOverdue(overdue.procs()))
        .build();
  }

  private Behavior<Command> onListen(Listen listen) {
    context.watchWith(listen.listener(), new Forget(listen.listener()));
    listeners.add(listen.listener());
    List<WorldEvent.Change> known = new ArrayList<>(subscription.view().failures(world.id()));
    known.addAll(replaced.values());
    known.addAll(reportedLosses());
    tell(listen.listener(), known);
    return Behaviors.same();
  }

  private List<WorldEvent.ProcLost> reportedLosses() {
    return lost.values().stream().filter(loss -> !awaitedExits.contains(loss.proc())).toList();
  }

  /**
   * Updates the losses first, so that a request fails with the loss and not as undeliverable.
   * Notifies the listeners last, because they may ask a rank that has been replaced.
   *
   * @param changes all changes that have arrived, including those that are not news
   */
  private void publish(List<? extends WorldEvent.Change> news, List<WorldEvent.Change> changes) {
    List<WorldEvent.ProcLost> newLosses = only(WorldEvent.ProcLost.class, news);

    handle
        .losses()
        .update(
            newLosses.stream().filter(loss -> loss.equals(lost.get(loss.proc()))).toList(),
            newLosses);
    changes.forEach(nodes::on);
    listeners.forEach(listener -> tell(listener, news));
  }

  private static void tell(ActorRef<News> listener, List<? extends WorldEvent.Change> news) {
    if (!news.isEmpty()) {
      listener.tell(new News(List.copyOf(news)));
    }
  }

  private static <T> List<T> only(Class<T> type, List<?> changes) {
    return changes.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static Behavior<Command> onFlush(Flush flush) {
    flush.flushed().complete(Done.getInstance());
    return Behaviors.same();
  }

  private Behavior<Command> onForget(Forget forget) {
    listeners.remove(forget.listener());
    return Behaviors.same();
  }

  private Behavior<Command> onUpdate(Update update) {
    List<WorldEvent.Change> news = new ArrayList<>();
    Set<ProcId> removed = new HashSet<>();
    Map<ProcId, WorldSnapshot.ProcInfo> inState = new HashMap<>();
    update
        .state()
        .ifPresent(
            state ->
                state
                    .worlds()
                    .forEach(its -> its.procs().forEach(proc -> inState.put(proc.proc(), proc))));
    Optional<TerminationCause> termination = update.state().flatMap(this::terminationAccordingTo);
    for (WorldEvent.Change change : update.changes()) {
      if (change instanceof WorldEvent.ProcJoined joined) {
        onJoined(joined, Optional.ofNullable(inState.get(joined.proc())), news);
      } else if (change instanceof WorldEvent.ProcLost loss) {
        onLost(loss, news, removed);
      } else if (change instanceof WorldEvent.ProcCompleted completed) {
        ProcHealth health = new ProcHealth.Completed();
        onLost(new WorldEvent.ProcLost(completed.proc(), health), news, removed);
      } else if (change instanceof WorldEvent.ActorFailed) {
        news.add(change);
      } else if (update.state().isEmpty()) {
        termination = TerminationCause.accordingTo(change);
      }
    }
    publish(news, update.changes());
    if (!removed.isEmpty()) {
      timers.startSingleTimer(
          removed, new ExitsOverdue(removed), world.settings().lateReportTimeout());
    }
    update.state().ifPresent(state -> handle.state().complete(Done.getInstance()));
    if (termination.isEmpty()) {
      return Behaviors.same();
    }
    nodes.onTerminated(termination.get());
    return terminate(termination.get());
  }

  /** Keeps the links open: if only this client is cut off, it can look the world up again. */
  private Behavior<Command> onEnded(Ended ended) {
    return terminate(
        ended.failure() == null
            ? TerminationCause.STOPPED
            : new TerminationCause("can't be observed: " + ended.failure().getMessage()));
  }

  private Behavior<Command> terminate(TerminationCause cause) {
    handle.termination().complete(cause);
    handle.losses().terminate(cause);
    handle.state().complete(Done.getInstance());
    return Behaviors.stopped();
  }

  /**
   * Records that a rank is running. If this is a new incarnation, the earlier one is lost, even if
   * no event has reported its loss or the exit report is still awaited.
   *
   * @param inState the proc in the state from which the event was derived
   */
  private void onJoined(
      WorldEvent.ProcJoined joined,
      Optional<WorldSnapshot.ProcInfo> inState,
      List<WorldEvent.Change> news) {
    ProcId proc = joined.proc();
    Optional<WorldEvent.ProcLost> known = Optional.ofNullable(lost.remove(proc));
    boolean isReported = !awaitedExits.remove(proc) && known.isPresent();
    Optional<WorldSnapshot.ProcInfo> before = world.placement().proc(proc.rank().value());
    handle.losses().replaced(proc);
    if (world.update(joined)) {
      if (!isReported) {
        news.add(
            known
                .or(
                    () ->
                        inState.map(
                            newer -> WorldView.replaced(before.orElseThrow().incarnation(), newer)))
                .orElseGet(() -> new WorldEvent.ProcLost(proc, SUPERSEDED)));
      }
      replaced.put(proc, joined);
      news.add(joined);
    }
  }

  /**
   * Records a loss. If only the node of the proc was removed, waits for the exit report: a process
   * that exits gracefully leaves the cluster first, and its host reports the more precise cause.
   */
  private void onLost(WorldEvent.ProcLost loss, List<WorldEvent.Change> news, Set<ProcId> removed) {
    if (!loss.equals(lost.put(loss.proc(), loss))) {
      if (loss.health() instanceof ProcHealth.Expired) {
        awaitedExits.add(loss.proc());
        removed.add(loss.proc());
      } else {
        awaitedExits.remove(loss.proc());
        news.add(loss);
      }
    }
  }

  /**
   * A world that is missing from a state has terminated; on request, if this client stopped it. The
   * exception is a mesh that was restarted from scratch: it may learn of the world later, and the
   * procs may still be running.
   */
  private Optional<TerminationCause> terminationAccordingTo(SystemSnapshot state) {
    if (!state.ended().isEmpty()) {
      return TerminationCause.accordingTo(state.ended().get(0).event());
    }
    boolean isThere = state.worlds().stream().anyMatch(w -> w.world().equals(world.id()));
    if (isThere) {
      lastSeenIn = Optional.of(state.executionId());
    }
    if (isThere || lastSeenIn.filter(run -> !run.equals(state.executionId())).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(world.controlPlaneClient().whyMissing(world.ref(), state));
  }

  private Behavior<Command> onExitsOverdue(Set<ProcId> procs) {
    List<WorldEvent.ProcLost> overdue =
        procs.stream().filter(awaitedExits::remove).map(lost::get).toList();
    publish(overdue, List.of());
    return Behaviors.same();
  }
}
