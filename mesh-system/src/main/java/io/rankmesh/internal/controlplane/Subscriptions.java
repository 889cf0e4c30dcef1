package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.Command.EventReturned;
import io.rankmesh.internal.controlplane.Command.SubscriptionExpired;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.ControlTransport;
import io.rankmesh.protocol.system.SystemMessage.Subscribe;
import io.rankmesh.protocol.time.Timers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The subscribers to world events. Each one holds a lease: death watch is not an option because
 * subscribers need not be members of the cluster.
 *
 * <p>The lease outlasts a subscription that ends early, so that the worlds of a subscriber keep
 * running while it resubscribes.
 */
final class Subscriptions {
  private final ActorRef<Command> self;
  private final Timers<Command> timers;
  private final ControlTransport transport;
  private final Duration lease;
  private final Map<ActorRef<WorldEvent>, SnapshotFilter> filters = new LinkedHashMap<>();

  Subscriptions(ActorRef<Command> self, Timers<Command> timers, ControlPlaneSetup setup) {
    this.self = self;
    this.timers = timers;
    this.transport = setup.transport();
    this.lease = setup.settings().subscriptionLease();
  }

  /** Returns whether the subscriber already receives the events that it requests. */
  boolean contains(Subscribe request) {
    return request.filter().equals(filters.get(request.subscriber()));
  }

  /** Starts a subscription with the current state, unless an earlier request has started it. */
  void add(Subscribe request, SystemSnapshot current) {
    renew(request.subscriber());
    if (!contains(request)) {
      filters.put(request.subscriber(), request.filter());
      deliver(request.subscriber(), new WorldEvent.Current(current));
    }
  }

  void renew(ActorRef<WorldEvent> subscriber) {
    timers.startSingleTimer(subscriber, new SubscriptionExpired(subscriber), lease);
  }

  /** Starts the lease of a subscriber whose subscription has not arrived yet. */
  void await(ActorRef<WorldEvent> subscriber) {
    if (!filters.containsKey(subscriber)) {
      renew(subscriber);
    }
  }

  /** Ends the events to a subscriber. Returns false if they had already ended. */
  boolean remove(ActorRef<WorldEvent> subscriber) {
    return filters.remove(subscriber) != null;
  }

  void publish(Effect.Publish publish) {
    filters.forEach(
        (subscriber, filter) -> {
          if (filter.matchesWorld(publish.event().world(), publish.worldLabels())) {
            deliver(subscriber, publish.event());
          }
        });
  }

  private void deliver(ActorRef<WorldEvent> subscriber, WorldEvent event) {
    transport
        .deliver(subscriber, event)
        .whenComplete(
            (delivered, why) -> {
              if (why != null) {
                self.tell(new EventReturned(subscriber, why));
              }
            });
  }
}
