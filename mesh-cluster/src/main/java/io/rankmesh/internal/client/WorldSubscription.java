package io.rankmesh.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An actor's subscription to world events. Renews its lease, reassembles the parts of a state, and
 * turns a repeated state into the changes that were missed.
 *
 * <p>The control plane does not reply to a renewal, so each renewal is accompanied by a request
 * that does get a reply. This detects an unresponsive control plane without death watch, which does
 * not work from outside the cluster. Until a reply arrives, both messages are retransmitted at a
 * shorter interval: the control plane may have failed over to a node that does not know the
 * subscription.
 *
 * @param <C> messages of the actor, which passes each {@link Message} to {@link #on}
 */
final class WorldSubscription<C> {
  private final TimerScheduler<C> timers;
  private final ActorRef<SystemMessage> controlPlane;
  private final ClientSettings settings;
  private final C renew;
  private final SystemMessage.Subscribe subscribe;
  private final SystemMessage isAlive;
  private final WorldView view = new WorldView();
  private final List<SystemSnapshot> parts = new ArrayList<>();
  private Instant lastMessage = Instant.now();
  private boolean isAwaitingReply;
  private boolean hasReplySincePart;

  /** A message for the subscription. */
  sealed interface Message {}

  private record Happened(WorldEvent event) implements Message {}

  private record Replied() implements Message {}

  private record Renew() implements Message {}

  /**
   * What an event has changed.
   *
   * @param state the whole state, if the control plane has sent it
   * @param isNewRun whether {@code state} is the first one of this run of the system
   * @param changes the event itself, or the changes between the known state and {@code state}
   * @param isComplete false if a part of a state was lost before this event
   */
  record Update(
      Optional<SystemSnapshot> state,
      boolean isNewRun,
      List<WorldEvent.Change> changes,
      boolean isComplete) {}

  /** Subscribes. The control plane replies with its state. */
  WorldSubscription(
      ActorContext<C> context,
      TimerScheduler<C> timers,
      ControlPlaneClient client,
      SnapshotFilter filter,
      Function<Message, C> wrap) {
    this.timers = timers;
    this.controlPlane = client.controlPlane();
    this.settings = client.settings();
    this.renew = wrap.apply(new Renew());
    this.subscribe =
        new SystemMessage.Subscribe(
            filter,
            context.messageAdapter(WorldEvent.class, event -> wrap.apply(new Happened(event))));
    this.isAlive =
        new SystemMessage.Snapshot(
            SnapshotFilter.world(WorldId.SYSTEM),
            context.messageAdapter(SystemSnapshot.class, nothing -> wrap.apply(new Replied())));
    controlPlane.tell(subscribe);
    awaitReply();
  }

  /** Handles a message. Returns an update if worlds have changed or the state has arrived. */
  Optional<Update> on(Message message) {
    if (message instanceof Renew) {
      controlPlane.tell(isAlive); // first, so that its reply precedes a repeated state
      controlPlane.tell(subscribe);
      awaitReply();
      return Optional.empty();
    }
    lastMessage = Instant.now();
    if (isAwaitingReply) {
      isAwaitingReply = false;
      renewAfter(settings.subscriptionRenewal());
    }
    if (!(message instanceof Happened happened)) {
      hasReplySincePart = true;
      return Optional.empty();
    }
    if (happened.event() instanceof WorldEvent.Current current) {
      return onState(current.snapshot());
    }
    boolean isComplete = parts.isEmpty();
    parts.clear();
    WorldEvent.Change change = (WorldEvent.Change) happened.event();
    List<WorldEvent.Change> changes = view.apply(change) ? List.of(change) : List.of();
    return Optional.of(new Update(Optional.empty(), false, changes, isComplete));
  }

  /** Returns when the control plane last sent a message. */
  Instant lastMessage() {
    return lastMessage;
  }

  /** Returns the reference that identifies this subscription. */
  ActorRef<WorldEvent> subscriber() {
    return subscribe.subscriber();
  }

  WorldView view() {
    return view;
  }

  /**
   * The parts of one state are sent together, however late they arrive. Parts that precede another
   * reply, or that come from another control plane, will never be completed and are discarded.
   */
  private Optional<Update> onState(SystemSnapshot part) {
    parts.removeIf(earlier -> hasReplySincePart || earlier.epoch() != part.epoch());
    hasReplySincePart = false;
    parts.add(part);
    if (!part.last()) {
      return Optional.empty();
    }
    SystemSnapshot state = SystemSnapshot.join(parts);
    parts.clear();
    boolean isNewRun = view.isNewRun(state);
    return Optional.of(new Update(Optional.of(state), isNewRun, view.apply(state), true));
  }

  private void awaitReply() {
    isAwaitingReply = true;
    Duration renewal = settings.subscriptionRenewal();
    Duration retry = settings.retryInterval();
    renewAfter(retry.compareTo(renewal) < 0 ? retry : renewal);
  }

  private void renewAfter(Duration time) {
    timers.startSingleTimer(Renew.class, renew, time);
  }
}
