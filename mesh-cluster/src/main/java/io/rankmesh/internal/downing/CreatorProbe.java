package io.rankmesh.internal.downing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.ActorIdentity;
import akka.actor.Address;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.pattern.Patterns;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.controlplane.Membership;
import io.rankmesh.internal.controlplane.Membership.Presence;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Checks whether the client that created a world still runs. Probes the port of its node, and then
 * the actor with which it subscribes to the world.
 */
public final class CreatorProbe implements Membership.Probe {
  /** How long the probe waits for the client's port to respond, and then for the client's actor. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final int POLLS = 20;

  private final ActorSystem<?> system;
  private final ActorRef<?> creator;
  private final Address node;
  private final Optional<ProcessProbe> remotePort;

  public CreatorProbe(ActorSystem<?> system, ActorRef<?> creator) {
    this.system = system;
    this.creator = creator;
    this.node = creator.path().address();
    this.remotePort = Optional.of(node).filter(Address::hasGlobalScope).map(ProcessProbe::of);
  }

  @Override
  public CompletionStage<Presence> check() {
    if (remotePort.isEmpty()) {
      return identify();
    }
    return ClusterInternals.hasRemoved(Cluster.get(system), node.toString())
        ? completedFuture(Presence.GONE)
        : check(remotePort.get(), POLLS);
  }

  private CompletionStage<Presence> check(ProcessProbe port, int polls) {
    return switch (port.ask()) {
      case REFUSED -> completedFuture(port.hasExited() ? Presence.GONE : Presence.REFUSING);
      case OPEN -> identify();
      case NONE ->
          polls == 0
              ? completedFuture(Presence.SILENT)
              : Background.fromAkka(
                  Patterns.after(TIMEOUT.dividedBy(POLLS), system, () -> check(port, polls - 1)));
    };
  }

  private CompletionStage<Presence> identify() {
    return Background.fromAkka(
            Patterns.ask(
                system.classicSystem().actorSelection(creator.path()), new Identify(0), TIMEOUT))
        .handle((reply, timedOut) ->
            timedOut == null ? presence((ActorIdentity) reply) : Presence.SILENT);
  }

  /**
   * Returns RESPONSIVE if the reply to {@code Identify} names the client's original actor, and
   * otherwise UNSUBSCRIBED. After a restart of the client, the same path has another uid.
   */
  private Presence presence(ActorIdentity found) {
    return found.getActorRef().equals(Optional.of(Adapter.toClassic(creator)))
        ? Presence.RESPONSIVE
        : Presence.UNSUBSCRIBED;
  }
}
