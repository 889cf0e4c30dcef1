package io.rankmesh.internal.proc.lifecycle;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.BehaviorImpl;
import akka.actor.typed.internal.InterceptorImpl;
import akka.actor.typed.internal.PoisonPill;
import akka.actor.typed.internal.UnstashException;
import akka.actor.typed.javadsl.Behaviors;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adapter for Akka's internal API: stops and fails typed behaviours. Akka Persistence and
 * supervisors stash messages on an actor's behalf, and no public API reaches these stashes. Call
 * the methods only while the actor handles a message.
 */
final class BehaviorInternals {
  private static final String AKKA = Done.class.getPackageName() + ".";

  /** The package of Akka Persistence, which need not be on the class path. */
  private static final String PERSISTENCE = AKKA + "persistence.";

  /**
   * For an interceptor of Akka Persistence, the only behaviour in which its actor does not stash
   * commands. Empty for a version that has no such class, whose actors then never count as busy.
   */
  private static final ClassValue<Optional<Class<?>>> IDLE_BEHAVIOR =
      new ClassValue<>() {
        @Override
        protected Optional<Class<?>> computeValue(Class<?> interceptor) {
          String name = interceptor.getPackageName() + ".Running$HandlingCommands";
          try {
            return name.startsWith(PERSISTENCE)
                ? Optional.of(Class.forName(name, false, interceptor.getClassLoader()))
                : Optional.empty();
          } catch (ClassNotFoundException otherVersion) {
            return Optional.empty();
          }
        }
      };

  private BehaviorInternals() {}

  /** Returns whether the actor runs an EventSourcedBehavior or a DurableStateBehavior. */
  static boolean isPersistent(TypedActorContext<?> context) {
    Behavior<?> layer = context.asScala().currentBehavior();
    while (layer instanceof InterceptorImpl<?, ?> outer) { // no stream: this runs for each message
      if (outer.interceptor().getClass().getName().startsWith(PERSISTENCE)) {
        return true;
      }
      layer = outer.nestedBehavior();
    }
    return false;
  }

  /**
   * Returns whether a persistent actor would stash a command now, because it is recovering, writing
   * or waiting for its restart.
   */
  static boolean wouldStash(TypedActorContext<?> context) {
    List<InterceptorImpl<?, ?>> layers = interceptors(context).toList();
    Behavior<?> innermost = layers.getLast().nestedBehavior();
    return innermost.equals(Behaviors.empty())
        || layers.stream()
            .flatMap(layer -> IDLE_BEHAVIOR.get(layer.interceptor().getClass()).stream())
            .anyMatch(idle -> !idle.isInstance(innermost));
  }

  /** Returns whether the actor has a message in a stash. Slow. */
  static boolean hasStashed(TypedActorContext<?> context) {
    return Stashes.holdAny(context.asScala().currentBehavior(), context);
  }

  /** Returns whether a message is one of Akka's own, such as the reply of a journal. */
  static boolean isFromAkka(Object message) {
    return message.getClass().getName().startsWith(AKKA);
  }

  /**
   * Returns whether a supervisor may be stashing the actor's messages until it restarts the actor.
   * The behaviour is empty during that time.
   */
  static boolean mayBeRestarting(TypedActorContext<?> context) {
    return interceptors(context)
        .anyMatch(layer -> layer.nestedBehavior().equals(Behaviors.empty()));
  }

  private static Stream<InterceptorImpl<?, ?>> interceptors(TypedActorContext<?> context) {
    Stream.Builder<InterceptorImpl<?, ?>> all = Stream.builder();
    Behavior<?> layer = context.asScala().currentBehavior();
    while (layer instanceof InterceptorImpl<?, ?> outer) {
      all.add(outer);
      layer = outer.nestedBehavior();
    }
    return all.build();
  }

  /**
   * Passes the actor the signal with which Cluster Sharding stops an entity, and returns its next
   * behaviour. A persistent actor stops when it has handled its stash. A supervisor that is
   * restarting the actor loses the signal, so the caller must repeat it.
   */
  static <T> Behavior<T> signalStop(TypedActorContext<T> context) {
    Behavior<T> next =
        Behavior.interpretSignal(
            context.asScala().currentBehavior(), context, PoisonPill.instance());
    return Behavior.isUnhandled(next) ? Behaviors.stopped() : next;
  }

  /** Returns whether an actor has thrown this while it was handling a stashed message. */
  static boolean isFromStash(Throwable failure) {
    return failure instanceof UnstashException;
  }

  /**
   * Returns a behaviour that fails its actor as an exception does, but without Akka's log entry.
   */
  static <T> Behavior<T> failWithoutLogging(Throwable failure) {
    return BehaviorImpl.failed(failure);
  }
}
