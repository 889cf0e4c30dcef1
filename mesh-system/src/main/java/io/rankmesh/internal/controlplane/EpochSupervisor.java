package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.protocol.Notification.Unavailable;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.SystemMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs each epoch of this node's control plane as a child. An exception may leave the state half
 * edited, so it ends the epoch, and the next one takes over from the store. The node keeps running.
 *
 * <p>Akka's restart would not do: the new epoch would receive the outcomes of the old one's writes.
 */
public final class EpochSupervisor {
  /**
   * The maximum number of messages that this actor remembers as having crashed the control plane.
   */
  private static final int MAX_POISONED = 100;

  private static final int MAX_FAILURES = 2;

  private final ActorContext<Command> context;
  private final ControlPlaneSetup setup;
  private final Function<ActorRef<Poisoned>, Behavior<ControlPlaneCommand>> newEpoch;

  /** The exceptions that each {@linkplain #content content} has caused. */
  private final Map<Object, List<RuntimeException>> poisoned = new LinkedHashMap<>();

  private Optional<ActorRef<ControlPlaneCommand>> epoch = Optional.empty();

  sealed interface Command {}

  private record Received(SystemMessage message) implements Command {}

  /**
   * Reports that a message has crashed the control plane, so that its repetitions don't crash every
   * later epoch.
   */
  public record Poisoned(SystemMessage message, RuntimeException cause) implements Command {}

  private record Begin() implements Command {}

  private EpochSupervisor(
      ActorContext<Command> context,
      ControlPlaneSetup setup,
      Function<ActorRef<Poisoned>, Behavior<ControlPlaneCommand>> newEpoch) {
    this.context = context;
    this.setup = setup;
    this.newEpoch = newEpoch;
  }

  public static Behavior<SystemMessage> create(
      ControlPlaneSetup setup,
      Function<ActorRef<Poisoned>, Behavior<ControlPlaneCommand>> newEpoch) {
    Behavior<Command> behavior =
        Behaviors.setup(context -> new EpochSupervisor(context, setup, newEpoch).begin());
    return Behaviors.transformMessages(
        SystemMessage.class, behavior, cases -> cases.matchAny(Received::new));
  }

  private Behavior<Command> begin() {
    ActorRef<ControlPlaneCommand> child =
        context.spawnAnonymous(
            newEpoch.apply(context.getSelf().narrow()), MeshProps.SAME_AS_PARENT);
    context.watch(child);
    epoch = Optional.of(child);
    return Behaviors.receive(Command.class)
        .onMessage(Received.class, received -> onMessage(received.message()))
        .onMessage(Poisoned.class, this::onPoisoned)
        .onMessage(Begin.class, next -> begin())
        .onSignal(ChildFailed.class, failed -> onFailed())
        .onSignal(Terminated.class, meshStopped -> Behaviors.stopped())
        .build();
  }

  /**
   * Forwards a message to the current epoch, or drops it if there is none. Refuses a call that has
   * caused an exception. Other messages get a second try, because their senders can't handle a
   * refusal.
   */
  private Behavior<Command> onMessage(SystemMessage message) {
    List<RuntimeException> causes =
        poisoned.isEmpty() ? List.of() : poisoned.getOrDefault(content(message), List.of());
    if (message instanceof SystemMessage.Call call && !causes.isEmpty()) {
      refuse(call, causes.get(0));
    } else if (causes.size() < MAX_FAILURES) {
      epoch.ifPresent(child -> child.tell(new ControlPlaneCommand.Received(message)));
    }
    return Behaviors.same();
  }

  private Behavior<Command> onPoisoned(Poisoned poison) {
    Object content = content(poison.message());
    List<RuntimeException> causes = poisoned.computeIfAbsent(content, first -> new ArrayList<>());
    causes.add(poison.cause());
    if (poisoned.size() > MAX_POISONED) {
      poisoned.remove(poisoned.keySet().iterator().next());
    }
    if (poison.message() instanceof SystemMessage.Call call) {
      refuse(call, poison.cause());
    } else if (causes.size() == MAX_FAILURES) {
      context
          .getLog()
          .error(
              "system: the control plane has failed twice on {}, and drops it from now on; stop its"
                  + " world, and report this defect with the log",
              content);
    }
    return Behaviors.same();
  }

  private static void refuse(SystemMessage.Call call, RuntimeException cause) {
    new Unavailable(
            "it has failed on this request with %s; report this defect with its log"
                .formatted(cause))
        .sendTo(call.replyTo());
  }

  /**
   * Returns a key that is equal for all retries of a message, even if their {@code replyTo}
   * differs.
   */
  private static Object content(SystemMessage message) {
    return switch (message) {
      case HostReport.AckRequested acknowledged -> acknowledged.report();
      case SystemMessage.ReportSupervision report -> report.state();
      case SystemMessage.Join join -> List.of(join.proc(), join.incarnation());
      default -> message;
    };
  }

  private Behavior<Command> onFailed() {
    context.getLog().error("system: the control plane has failed; it restarts from its store");
    epoch = Optional.empty();
    context.scheduleOnce(setup.settings().limits().retry(), context.getSelf(), new Begin());
    return Behaviors.same();
  }
}
