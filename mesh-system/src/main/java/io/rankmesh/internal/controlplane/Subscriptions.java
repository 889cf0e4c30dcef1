package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.CreatorProbed;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.SubscriptionExpired;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.UpdateReturned;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.ControlTransport;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.Notification.MeshShutDown;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.WorldUpdate.Version;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.system.SystemMessage.ReadHistory;
import io.rankmesh.protocol.system.SystemMessage.Subscribe;
import io.rankmesh.system.SystemActor;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscribers to the state of worlds. Each has a timer, which it restarts by renewing its
 * subscription. Death watch is not an option, because subscribers need not be members of the
 * cluster.
 *
 * <p>The timer outlasts a subscription that ends early, so that the worlds of a subscriber keep
 * running while it resubscribes. When the timer expires, {@link SilentCreators} decides whether
 * these worlds are evicted.
 */
public final class Subscriptions {
  private static final Logger LOG = LoggerFactory.getLogger(SystemActor.class);

  private final ActorRef<ControlPlaneCommand> self;
  private final Timers<ControlPlaneCommand> timers;
  private final ControlTransport transport;
  private final Duration timeout;
  private final Map<ActorRef<Notification>, Subscription> subscriptions = new LinkedHashMap<>();
  private final Map<ActorRef<Notification>, Long> renewedAtNanos = new HashMap<>();
  private final Set<ActorRef<Notification>> recorders = new LinkedHashSet<>();
  private final SilentCreators creators;

  /** The filters of the subscribers whose first states wait for a write. */
  private final Map<ActorRef<Notification>, SnapshotFilter> starting = new HashMap<>();

  /**
   * The filter and the progress of one subscriber.
   *
   * @param version the version of the subscriber's copy, once it has received all updates
   */
  private record Subscription(SnapshotFilter filter, Version version) {}

  public Subscriptions(
      ActorRef<ControlPlaneCommand> self,
      Timers<ControlPlaneCommand> timers,
      ControlPlaneSetup setup) {
    this.self = self;
    this.timers = timers;
    this.transport = setup.transport();
    this.timeout = setup.settings().subscriptionTimeout();
    this.creators = new SilentCreators(self, setup.membership(), setup.settings());
  }

  /** Returns whether the subscriber already receives the updates that it requests. */
  boolean contains(Subscribe request) {
    Subscription known = subscriptions.get(request.subscriber());
    return known != null && known.filter().equals(request.filter());
  }

  /** Notes a request for which {@link #add} will be called. */
  void willAdd(Subscribe request) {
    starting.put(request.subscriber(), request.filter());
  }

  /** Returns whether a request repeats one that is waiting to be added. */
  boolean isStarting(Subscribe request) {
    return request.filter().equals(starting.get(request.subscriber()));
  }

  /** Starts a subscription with the current state, unless an earlier request has started it. */
  void add(Subscribe request, WorldUpdate.State current) {
    starting.remove(request.subscriber(), request.filter());
    if (!contains(request)) {
      subscriptions.put(
          request.subscriber(), new Subscription(request.filter(), current.version()));
      if (request.isRecorder()) {
        recorders.add(request.subscriber());
      }
      deliver(request.subscriber(), current);
    }
    confirm(request);
  }

  /**
   * Acknowledges the request with a {@link WorldUpdate.Bookmark}, unless the subscription has
   * ended.
   */
  void confirm(Subscribe request) {
    Subscription known = subscriptions.get(request.subscriber());
    if (known != null) {
      deliver(request.subscriber(), new WorldUpdate.Bookmark(known.version(), request.request()));
    }
  }

  void renew(ActorRef<Notification> subscriber) {
    creators.renewed(subscriber);
    renewedAtNanos.put(subscriber, AwakeClock.nanos());
    startTimer(subscriber);
  }

  /**
   * Returns the time since a world's creator last renewed its subscription; empty if the creator is
   * known to be gone.
   */
  Optional<Duration> silence(Predicate<ActorRef<Notification>> isCreator) {
    return renewedAtNanos.entrySet().stream()
        .filter(renewal -> isCreator.test(renewal.getKey()))
        .map(renewal -> AwakeClock.since(renewal.getValue()))
        .findAny();
  }

  private void startTimer(ActorRef<Notification> subscriber) {
    timers.startSingleTimer(subscriber, new SubscriptionExpired(subscriber), timeout);
  }

  /** Starts the timer of a subscriber whose subscription has not arrived yet. */
  void await(ActorRef<Notification> subscriber) {
    if (!subscriptions.containsKey(subscriber)) {
      renew(subscriber);
    }
  }

  /** Ends the updates until the subscriber renews. Returns false if they had already ended. */
  boolean remove(ActorRef<Notification> subscriber) {
    recorders.remove(subscriber);
    return subscriptions.remove(subscriber) != null;
  }

  public void onReturned(UpdateReturned returned) {
    if (remove(returned.subscriber())) {
      LOG.info(
          "system: an update did not reach a subscriber on {}: {}. It receives the current"
              + " state when it renews its subscription",
          returned.subscriber().path().address(),
          returned.why().getMessage());
    }
  }

  /** Ends a subscription that has timed out. Probes the subscriber if it owns worlds. */
  void expire(ActorRef<Notification> subscriber, boolean isCreator) {
    remove(subscriber);
    if (isCreator) {
      creators.probe(subscriber);
      startTimer(subscriber);
    } else {
      creators.forget(subscriber);
      renewedAtNanos.remove(subscriber);
    }
  }

  /**
   * Returns how a creator was lost, if its worlds must be evicted.
   *
   * @param isCutOff whether the control plane itself may be out of the creator's reach
   */
  Optional<String> onProbed(CreatorProbed probed, boolean isCutOff) {
    return creators.onProbed(probed.creator(), probed.presence(), isCutOff);
  }

  /** Sends a change to the matching subscribers, unless their first state already includes it. */
  void publish(Effect.Publish change) {
    Version next = change.version();
    subscriptions.replaceAll((subscriber, known) -> {
      if (!change.matches(known.filter()) || known.version().revision() >= next.revision()) {
        return known;
      }
      deliver(subscriber, new WorldUpdate.Next(known.version(), next, change.delta()));
      return new Subscription(known.filter(), next);
    });
  }

  void onShutdown() {
    subscriptions.keySet().forEach(subscriber -> deliver(subscriber, new MeshShutDown()));
  }

  void tellRecorders(Notification.ForRecorder message) {
    recorders.forEach(recorder -> deliver(recorder, message));
  }

  /**
   * Forwards a query to the recorder on this node. This node is the oldest, so its recorder has the
   * longest history.
   */
  void forward(ReadHistory query) {
    recorders.stream()
        .filter(recorder -> recorder.path().address().hasLocalScope())
        .forEach(recorder -> recorder.tell(query));
    tellRecorders(new Notification.HistoryRead());
  }

  /**
   * Sends a notification. Only a lost update ends the subscription, because the later ones build on
   * it. An older subscriber may well refuse another notification that it does not know.
   */
  private void deliver(ActorRef<Notification> subscriber, Notification message) {
    transport
        .deliver(subscriber, message)
        .whenComplete((delivered, why) -> {
          if (why != null && message instanceof WorldUpdate) {
            self.tell(new UpdateReturned(subscriber, why));
          } else if (why != null) {
            LOG.info(
                "system: the notification {} did not reach a subscriber on {}: {}",
                message.getClass().getSimpleName(),
                subscriber.path().address(),
                why.getMessage());
          }
        });
  }
}
