package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.Notification.ForRecorder;
import io.rankmesh.internal.protocol.Notification.MeshShutDown;
import io.rankmesh.internal.protocol.Notification.ReplyInTransit;
import io.rankmesh.internal.protocol.Notification.Unavailable;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that keeps a {@link WorldCache} current. It subscribes to the control plane, renews the
 * subscription for as long as it runs, and unsubscribes when it stops.
 *
 * <p>The control plane answers each renewal with a {@link WorldUpdate.Bookmark}. That detects an
 * unresponsive control plane without death watch, which does not work from outside the cluster.
 * Until the answer arrives, the renewal is repeated at a shorter interval, because the control
 * plane may have failed over.
 */
public final class WorldSubscription {
  private static final Logger LOG = LoggerFactory.getLogger(WorldSubscription.class);

  private final ActorRef<Notification> self;
  private final Timers<Command> timers;
  private final ControlPlaneClient client;
  private final SnapshotFilter filter;
  private final Listener listener;
  private final WorldCache cache = new WorldCache();
  private final NavigableMap<Long, CompletableFuture<Done>> syncs = new TreeMap<>();

  /** Why the control plane can't serve this subscription, if it has replied {@link Unavailable}. */
  private Optional<String> unavailable = Optional.empty();

  private long requests;

  /**
   * Receives the world updates and lifecycle events of a subscription. Runs inside the
   * subscription's actor, so it must not block.
   */
  public interface Listener {
    void onUpdate(WorldCache.Applied update);

    /**
     * Called when no updates can be expected any more. The subscription goes on until it is closed.
     *
     * @param outage the error if the control plane has been silent for too long; empty if the mesh
     *     was shut down
     */
    default void onEnded(Optional<MeshException> outage) {}

    /**
     * Called if the initial snapshot of the worlds has not arrived within {@code
     * control-plane-timeout}.
     */
    default void onStateOverdue(MeshException error) {}

    /** Called at each answer of the control plane, and when a renewal has got none in time. */
    default void onContact(boolean isAnswering) {}

    /** Called when the actor has stopped. */
    default void onClosed() {}

    /**
     * Returns the actor to which the subscription forwards history messages, such as queries and
     * job results. Empty unless this listener records the history of worlds.
     */
    default Optional<ActorRef<ForRecorder>> recorder() {
      return Optional.empty();
    }
  }

  public sealed interface Command {}

  private record Notified(Notification notification) implements Command {}

  /**
   * Asks the subscription to catch up with the control plane, and to complete {@code synced} once
   * the listener has all updates so far. Fails it with {@link MeshException} if the control plane
   * does not answer in time.
   */
  record Sync(CompletableFuture<Done> synced) implements Command, DeadLetterSuppression {}

  /** Renews the subscription now. */
  public record Renew() implements Command, DeadLetterSuppression {}

  /** Cancels the subscription, and stops the actor. */
  public record Close() implements Command, DeadLetterSuppression {}

  private record Silence(Instant since, Duration length) implements Command {}

  private record Unanswered() implements Command {}

  private record WarningDue() implements Command {}

  private record StateOverdue(Instant since) implements Command {}

  private WorldSubscription(
      ActorRef<Notification> self,
      Timers<Command> timers,
      ControlPlaneClient client,
      SnapshotFilter filter,
      Listener listener) {
    this.self = self;
    this.timers = timers;
    this.client = client;
    this.filter = filter;
    this.listener = listener;
  }

  /**
   * Creates the actor that subscribes to the worlds that match {@code filter}, and passes their
   * updates to {@code listener}.
   */
  public static Behavior<Command> create(
      ControlPlaneClient client, SnapshotFilter filter, Listener listener) {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    return adapters.around(
        Behaviors.setup(context -> {
          ActorRef<Notification> self =
              adapters.add(context.getSelf(), Notification.class, Notified::new);
          return Timers.withTimers(
              timers -> new WorldSubscription(self, timers, client, filter, listener).start());
        }));
  }

  private Behavior<Command> start() {
    awaitState();
    renew();
    return Behaviors.receive(Command.class)
        .onMessage(Notified.class, notified -> onNotification(notified.notification()))
        .onMessage(Sync.class, this::onSync)
        .onMessage(Renew.class, due -> renew())
        .onMessage(Unanswered.class, due -> onUnanswered())
        .onMessage(WarningDue.class, due -> onWarningDue())
        .onMessage(Silence.class, this::onSilence)
        .onMessage(StateOverdue.class, this::onStateOverdue)
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  private Behavior<Command> onNotification(Notification notification) {
    return switch (notification) {
      case WorldUpdate update -> onUpdate(update);
      case ReplyInTransit _ -> onProgress();
      case Unavailable notice -> onUnavailable(notice);
      case Notification.ReplyReturned _ -> Behaviors.same();
      case MeshShutDown _ -> onShutdown();
      case ForRecorder message -> {
        listener.recorder().ifPresent(recorder -> recorder.tell(message));
        yield Behaviors.same();
      }
    };
  }

  private Behavior<Command> renew() {
    boolean isRecorder = listener.recorder().isPresent();
    client.tell(new SystemMessage.Subscribe(filter, isRecorder, requests, cache.version(), self));
    if (!timers.isTimerActive(Silence.class)) {
      timeSilence(new Silence(WallClock.now(), Duration.ZERO));
      timers.startSingleTimer(new WarningDue(), client.outage().warnAfter());
      timers.startSingleTimer(new Unanswered(), client.settings().retryInterval());
    }
    ClientSettings settings = client.settings();
    Duration retry =
        Collections.min(List.of(settings.retryInterval(), settings.subscriptionRenewal()));
    timers.startSingleTimer(new Renew(), retry);
    return Behaviors.same();
  }

  private Behavior<Command> onSync(Sync sync) {
    syncs.put(++requests, sync.synced());
    return renew();
  }

  /**
   * Applies an update to the cache, and tells the listener. An update that the cache ignores does
   * not count as a reply to a renewal. If that update is a {@link WorldUpdate.Bookmark}, this actor
   * unsubscribes, so that the next renewal brings the whole state.
   */
  private Behavior<Command> onUpdate(WorldUpdate update) {
    Optional<WorldCache.Applied> applied = apply(update);
    if (applied.isEmpty()) {
      if (update instanceof WorldUpdate.Bookmark) {
        client.tell(new SystemMessage.Unsubscribe(self));
      }
      return Behaviors.same();
    }
    if (update instanceof WorldUpdate.Bookmark bookmark) {
      takeSyncs(bookmark.request()).forEach(sync -> sync.complete(Done.getInstance()));
    } else {
      timers.cancel(StateOverdue.class);
      listener.onUpdate(applied.get());
    }
    return onContact();
  }

  /**
   * Applies an update to the cache, and logs any exception. The cache then keeps its old version,
   * so the reply to the next renewal reveals the missed update.
   */
  private Optional<WorldCache.Applied> apply(WorldUpdate update) {
    try {
      return cache.apply(update);
    } catch (RuntimeException e) {
      LOG.error("system: an update of the worlds has failed; report this defect with the log", e);
      return Optional.empty();
    }
  }

  private List<CompletableFuture<Done>> takeSyncs(long upTo) {
    List<CompletableFuture<Done>> taken = List.copyOf(syncs.headMap(upTo, true).values());
    syncs.headMap(upTo, true).clear();
    return taken;
  }

  private void failSyncs(MeshException error) {
    takeSyncs(requests).forEach(sync -> sync.completeExceptionally(error));
  }

  private Behavior<Command> onProgress() {
    if (timers.isTimerActive(StateOverdue.class)) {
      awaitState();
    }
    return onContact();
  }

  /**
   * Records that the control plane is running, but can't serve the subscription yet. This actor
   * keeps resending its subscription request.
   */
  private Behavior<Command> onUnavailable(Unavailable notice) {
    unavailable = Optional.of(notice.reason());
    timers.cancel(new WarningDue());
    client.outage().onStale(self, notice.reason());
    return Behaviors.same();
  }

  private Behavior<Command> onContact() {
    unavailable = Optional.empty();
    client.outage().onCurrent(self);
    timers.cancel(new Unanswered());
    listener.onContact(true);
    if (timers.isTimerActive(Silence.class)) {
      timers.cancel(Silence.class);
      timers.cancel(new WarningDue());
      client.outage().onContact();
      ClientSettings settings = client.settings();
      timers.startSingleTimer(
          new Renew(), syncs.isEmpty() ? settings.subscriptionRenewal() : settings.retryInterval());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onUnanswered() {
    listener.onContact(false);
    return Behaviors.same();
  }

  private Behavior<Command> onWarningDue() {
    client.outage().warn();
    return Behaviors.same();
  }

  private void timeSilence(Silence soFar) {
    Duration step = client.settings().controlPlaneTimeout();
    timers.startSingleTimer(
        Silence.class, new Silence(soFar.since(), soFar.length().plus(step)), step);
  }

  private Behavior<Command> onSilence(Silence silence) {
    if (unavailable.isPresent()) {
      failSyncs(
          new MeshException(
              "system: the control plane can't serve a subscription: " + unavailable.get()));
      unavailable = Optional.empty();
      return renew();
    }
    client
        .outage()
        .onSilence(silence.length())
        .ifPresent(error -> listener.onEnded(Optional.of(error)));
    failSyncs(ControlPlaneClient.silent("a subscription", silence.since(), silence.length()));
    timeSilence(silence);
    return Behaviors.same();
  }

  private void awaitState() {
    Duration timeout = client.settings().controlPlaneTimeout();
    timers.startSingleTimer(StateOverdue.class, new StateOverdue(WallClock.now()), timeout);
  }

  private Behavior<Command> onStateOverdue(StateOverdue overdue) {
    Duration timeout = client.settings().controlPlaneTimeout();
    listener.onStateOverdue(
        ControlPlaneClient.silent("a subscription to events", overdue.since(), timeout));
    return Behaviors.same();
  }

  private Behavior<Command> onShutdown() {
    client.outage().onShutdown();
    listener.onEnded(Optional.empty());
    return Behaviors.same();
  }

  private Behavior<Command> onStopped() {
    client.tell(new SystemMessage.Unsubscribe(self));
    client.outage().onClosed(self);
    listener.onClosed();
    return Behaviors.same();
  }
}
