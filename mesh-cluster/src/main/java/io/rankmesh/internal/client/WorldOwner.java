package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.topology.WorldId.WorldRef;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a world running that stops with its creator, and stops it when this node shuts down. The
 * control plane evicts the world when the creator's subscription has expired, so the owner renews
 * it until the world has terminated, however long an {@link Outage} lasts.
 */
final class WorldOwner {
  private WorldOwner() {}

  /**
   * Takes ownership at once, and returns the next behavior of the actor that has created the world.
   *
   * @param unwrap selects the messages for the subscription
   */
  static <C> Behavior<C> own(
      ControlPlaneClient client,
      WorldRef world,
      WorldSubscription<C> subscription,
      Function<C, Optional<WorldSubscription.Message>> unwrap) {

    client.owned().add(world);
    Cancellable stopAtShutdown =
        CoordinatedShutdown.get(client.system())
            .addCancellableTask(
                CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                "mesh-world-" + world,
                () -> client.stop(world).thenApply(stopped -> Done.getInstance()));
    return Behaviors.receive(
        (context, message) -> {
          boolean isOver =
              unwrap
                  .apply(message)
                  .flatMap(subscription::on)
                  .filter(WorldSubscription.Update::endsAWorld)
                  .isPresent();
          return isOver ? Behaviors.stopped() : Behaviors.same();
        },
        (context, signal) -> {
          if (signal instanceof PostStop) {
            stopAtShutdown.cancel();
            client.owned().remove(world);
          }
          return Behaviors.same();
        });
  }
}
