package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.protocol.MeshShutDown;
import io.rankmesh.internal.protocol.ReplyInTransit;
import io.rankmesh.internal.protocol.Unavailable;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An actor's subscription to world events. Renews its lease, turns a repeated state into the
 * changes that were missed, and unsubscribes when the actor stops.
 *
 * <p>The control plane does not reply to a renewal, so each renewal is accompanied by a request
 * that does get a reply. This detects an unresponsive control plane without death watch, which does
 * not work from outside the cluster. Until a reply arrives, both messages are retransmitted at a
 * shorter interval: the control plane may have failed over to a node that does not know the
 * subscription.
 *
 * <p>The subscription is renewed for as long as the actor runs. An actor that waits for something
 * gives up {@linkplain #whenEnded when the control plane is gone}.
 *
 * @param <C> messages of the actor, which passes each {@link Message} to {@link #on}
 */
public final class WorldSubscription<C> {
  private final Timers<C> timers;
  private final ActorRef<SystemMessage> controlPlane;
  private final ClientSettings settings;
  private final Outage outage;
  private final Function<Message, C> wrap;
  private final SystemMessage.Subscribe subscribe;
  private final SystemMessage isAlive;
  private final WorldView view = new WorldView();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private boolean isAwaitingReply;

  /** A message for the subscription. */
  public sealed interface Message {}

  private record Happened(WorldEvent event) implements Message {}

  private record Replied() implements Message {}

  /** The control plane can't serve requests yet, so the renewals go on. */
  private record Deferred() implements Message {}

  private record ShutDown() implements Message {}

  private record Silence(Duration length) implements Message {}

  /** The control plane is still sending the state or events. */
  record Progressed() implements Message {}

  /** The next renewal is due. */
  public record Renew() implements Message {}

  /**
   * What an event has changed.
   *
   * @param state the whole state, if the control plane has sent it
   * @param isNewRun whether {@code state} is the first one of this run of the system
   * @param changes the event itself, or the changes between the known state and {@code state}
   */
  public record Update(
      Optional<SystemSnapshot> state, boolean isNewRun, List<WorldEvent.Change> changes) {

    boolean endsAWorld() {
      return state.filter(its -> !its.ended().isEmpty()).isPresent()
          || changes.stream()
              .anyMatch(
                  change ->
                      change instanceof WorldEvent.Stopped || change instanceof WorldEvent.Evicted);
    }

    /** Returns the first state of a run, or else the changes. */
    public List<? extends WorldEvent> events() {
      return isNewRun ? List.of(new WorldEvent.Current(state.orElseThrow())) : changes;
    }
  }

  /** Subscribes. The control plane replies with its state. */
  public WorldSubscription(
      ActorContext<C> context,
      Timers<C> timers,
      ControlPlaneClient client,
      SnapshotFilter filter,
      Function<Message, C> wrap) {
    this(context, timers, client, filter, false, wrap);
  }

  /** Subscribes to all worlds as a {@linkplain SystemMessage.Subscribe#isRecorder recorder}. */
  public static <C> WorldSubscription<C> ofRecorder(
      ActorContext<C> context,
      Timers<C> timers,
      ControlPlaneClient client,
      Function<Message, C> wrap) {
    return new WorldSubscription<>(context, timers, client, SnapshotFilter.all(), true, wrap);
  }

  private WorldSubscription(
      ActorContext<C> context,
      Timers<C> timers,
      ControlPlaneClient client,
      SnapshotFilter filter,
      boolean isRecorder,
      Function<Message, C> wrap) {
    this.timers = timers;
    this.controlPlane = client.controlPlane();
    this.settings = client.settings();
    this.outage = client.outage();
    this.wrap = wrap;
    this.subscribe =
        new SystemMessage.Subscribe(
            filter,
            isRecorder,
            context.messageAdapter(WorldEvent.class, event -> wrap.apply(new Happened(event))));
    this.isAlive =
        new SystemMessage.Snapshot(
            SnapshotFilter.world(WorldId.SYSTEM),
            context.messageAdapter(SystemSnapshot.class, nothing -> wrap.apply(new Replied())));
    context.messageAdapter(ReplyInTransit.class, progress -> wrap.apply(new Progressed()));
    context.messageAdapter(Unavailable.class, notice -> wrap.apply(new Deferred()));
    context.messageAdapter(MeshShutDown.class, notice -> wrap.apply(new ShutDown()));
    context.spawnAnonymous(unsubscribeOnStop(), DispatcherSelector.sameAsParent());
    controlPlane.tell(subscribe);
    awaitReply();
  }

  /** Returns the behavior of a child, which stops with the subscriber for whatever reason. */
  private Behavior<Void> unsubscribeOnStop() {
    return Behaviors.receive(Void.class)
        .onSignal(
            PostStop.class,
            stopped -> {
              controlPlane.tell(new SystemMessage.Unsubscribe(subscriber()));
              return Behaviors.same();
            })
        .build();
  }

  /** Handles a message. Returns an update if worlds have changed or the state has arrived. */
  public Optional<Update> on(Message message) {
    if (message instanceof Renew) {
      controlPlane.tell(isAlive);
      controlPlane.tell(subscribe);
      awaitReply();
    } else if (message instanceof Silence silence) {
      outage.onSilence(silence.length()).ifPresent(ended::completeExceptionally);
      timeSilence(silence.length());
    } else if (message instanceof ShutDown) {
      outage.onShutdown();
      ended.complete(Done.getInstance());
    } else if (!(message instanceof Deferred)) {
      onContact();
    }
    return message instanceof Happened happened ? onEvent(happened.event()) : Optional.empty();
  }

  /**
   * Completes on the actor's thread when the mesh was shut down, after all events. Fails with
   * {@link MeshException} when the {@link Outage} of the control plane has lasted too long.
   */
  public CompletionStage<Done> whenEnded() {
    return ended;
  }

  private void onContact() {
    if (isAwaitingReply) {
      isAwaitingReply = false;
      timers.cancel(Silence.class);
      outage.onContact();
      renewAfter(settings.subscriptionRenewal());
    }
  }

  private Optional<Update> onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.Current current) {
      return onState(current.snapshot());
    }
    WorldEvent.Change change = (WorldEvent.Change) event;
    List<WorldEvent.Change> changes = view.apply(change) ? List.of(change) : List.of();
    return Optional.of(new Update(Optional.empty(), false, changes));
  }

  /** Returns the reference that identifies this subscription. */
  ActorRef<WorldEvent> subscriber() {
    return subscribe.subscriber();
  }

  WorldView view() {
    return view;
  }

  private Optional<Update> onState(SystemSnapshot state) {
    boolean isNewRun = view.isNewRun(state);
    return Optional.of(new Update(Optional.of(state), isNewRun, view.apply(state)));
  }

  private void awaitReply() {
    if (!isAwaitingReply) {
      isAwaitingReply = true;
      timeSilence(Duration.ZERO);
    }
    Duration renewal = settings.subscriptionRenewal();
    Duration retry = settings.retryInterval();
    renewAfter(retry.compareTo(renewal) < 0 ? retry : renewal);
  }

  private void renewAfter(Duration time) {
    timers.startSingleTimer(Renew.class, wrap.apply(new Renew()), time);
  }

  private void timeSilence(Duration soFar) {
    Duration step = settings.controlPlaneTimeout();
    timers.startSingleTimer(Silence.class, wrap.apply(new Silence(soFar.plus(step))), step);
  }
}
