package io.rankmesh.internal.client;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.WorldUpdate.Version;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves subscriptions to a world whose changes a test decides, and passes all requests to a probe.
 * Needs one of the {@code SynchronousKits}.
 */
public final class ScriptedControlPlane {
  public final TestProbe<SystemMessage> requests;
  public final ControlPlaneClient client;
  private final Map<ActorRef<Notification>, Version> subscribers = new LinkedHashMap<>();
  private Optional<WorldScript> script = Optional.empty();
  private Version version = new Version(1, 0);
  private boolean isSilent;

  /** Creates a control plane without a world. */
  public ScriptedControlPlane(ActorTestKit kit) {
    requests = kit.createTestProbe();
    client =
        new ControlPlaneClient(kit.system(), kit.spawn(Behaviors.receiveMessage(this::onRequest)));
  }

  public ScriptedControlPlane(ActorTestKit kit, WorldSnapshot world) {
    this(kit);
    has(world);
  }

  /** Replaces the world, which only new subscribers notice. */
  public void has(WorldSnapshot world) {
    script = Optional.of(new WorldScript(world));
  }

  /** Loses the world and all subscriptions, as if it had been stopped before a takeover. */
  void forgetsTheWorld() {
    script = Optional.empty();
    failsOver();
  }

  /** Begins a new epoch without subscriptions. */
  void failsOver() {
    subscribers.clear();
    version = new Version(version.epoch() + 1, 0);
  }

  void isSilent(boolean silent) {
    isSilent = silent;
  }

  /** Returns the client's connection to the world, once it has the state. */
  public WorldClient world() {
    WorldWatch watch = client.watch(script.orElseThrow().state().summary().ref());
    Waiting.get(watch.sync());
    return new WorldClient(watch);
  }

  /** Changes the world, and tells the subscribers. */
  public void publish(WorldEvent.Change... events) {
    for (WorldEvent.Change event : events) {
      WorldUpdate.Delta delta = script.orElseThrow().apply(event);
      version = new Version(version.epoch(), version.revision() + 1);
      for (ActorRef<Notification> subscriber : List.copyOf(subscribers.keySet())) {
        subscriber.tell(new WorldUpdate.Next(subscribers.put(subscriber, version), version, delta));
      }
    }
  }

  /** Changes the world with an update that no subscriber can apply. */
  void publishDamaged(WorldEvent.Change event) {
    script.orElseThrow().apply(event);
    version = new Version(version.epoch(), version.revision() + 1);
    for (ActorRef<Notification> subscriber : List.copyOf(subscribers.keySet())) {
      WorldUpdate.Delta damaged = new WorldUpdate.Removed(null);
      subscriber.tell(new WorldUpdate.Next(subscribers.put(subscriber, version), version, damaged));
    }
  }

  SystemSnapshot snapshot() {
    return script
        .map(world -> world.snapshot(version.epoch()))
        .orElseGet(() -> new SystemSnapshot(List.of(), List.of(), "run", version.epoch()));
  }

  /** Returns the next request of this type, and skips the others. */
  <T extends SystemMessage> T next(Class<T> type) {
    return type.cast(
        requests
            .fishForMessage(
                Waiting.LIMIT,
                message ->
                    type.isInstance(message)
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore())
            .get(0));
  }

  private Behavior<SystemMessage> onRequest(SystemMessage request) {
    requests.ref().tell(request);
    if (!isSilent && request instanceof SystemMessage.Subscribe subscribe) {
      ActorRef<Notification> subscriber = subscribe.subscriber();
      if (subscribers.putIfAbsent(subscriber, version) == null) {
        subscriber.tell(new WorldUpdate.State(version, snapshot(), false));
      }
      subscriber.tell(new WorldUpdate.Bookmark(subscribers.get(subscriber), subscribe.request()));
    } else if (request instanceof SystemMessage.Unsubscribe unsubscribe) {
      subscribers.remove(unsubscribe.subscriber());
    } else if (!isSilent && request instanceof SystemMessage.Snapshot query) {
      query.replyTo().tell(snapshot());
    }
    return Behaviors.same();
  }
}
