package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.Unavailable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Runs each epoch of this node's control plane as a child. An exception may leave the state half
 * edited, so it ends the epoch, and the next one takes over from the store. The node keeps running.
 *
 * <p>Akka's restart would not do: the new epoch would receive the outcomes of the old one's writes.
 */
final class Failover {
  /** Bounds the memory for requests whose clients have given up. */
  private static final int MAX_POISONED = 100;

  private final ActorContext<Object> context;
  private final ControlPlaneSetup setup;
  private final Map<SystemMessage, Unavailable> poisoned = new LinkedHashMap<>();
  private Optional<ActorRef<Command>> epoch = Optional.empty();

  /** A request has caused an exception. Its repetitions must not end further epochs. */
  record Poisoned(SystemMessage.Call call, RuntimeException cause) {}

  private record Begin() {}

  private Failover(ActorContext<Object> context, ControlPlaneSetup setup) {
    this.context = context;
    this.setup = setup;
  }

  static Behavior<SystemMessage> create(ControlPlaneSetup setup) {
    return Behaviors.<Object>setup(context -> new Failover(context, setup).begin()).narrow();
  }

  private Behavior<Object> begin() {
    ActorRef<Command> child =
        context.spawnAnonymous(
            SystemActor.epoch(setup, context.getSelf().narrow()),
            DispatcherSelector.sameAsParent());
    context.watch(child);
    epoch = Optional.of(child);
    return Behaviors.receive(Object.class)
        .onMessage(SystemMessage.class, this::onMessage)
        .onMessage(Poisoned.class, this::onPoisoned)
        .onMessage(Begin.class, next -> begin())
        .onSignal(ChildFailed.class, failed -> onFailed())
        .onSignal(Terminated.class, meshStopped -> Behaviors.stopped())
        .build();
  }

  /** Messages between two epochs are lost, as in any failover. */
  private Behavior<Object> onMessage(SystemMessage message) {
    if (message instanceof SystemMessage.Call call
        && !poisoned.isEmpty()
        && poisoned.containsKey(call)) {
      call.replyTo().unsafeUpcast().tell(poisoned.get(call));
    } else {
      epoch.ifPresent(child -> child.tell(new Command.Received(message)));
    }
    return Behaviors.same();
  }

  private Behavior<Object> onPoisoned(Poisoned poison) {
    Unavailable reply =
        new Unavailable(
            "it has failed on this request with %s; report this defect with its log"
                .formatted(poison.cause()));
    poisoned.put(poison.call(), reply);
    if (poisoned.size() > MAX_POISONED) {
      poisoned.remove(poisoned.keySet().iterator().next());
    }
    return onMessage(poison.call());
  }

  private Behavior<Object> onFailed() {
    context.getLog().error("system: the control plane has failed; it restarts from its store");
    epoch = Optional.empty();
    context.scheduleOnce(setup.settings().limits().retry(), context.getSelf(), new Begin());
    return Behaviors.same();
  }
}
