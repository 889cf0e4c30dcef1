package io.rankmesh.internal.proc.lifecycle;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.BehaviorImpl;
import akka.actor.typed.internal.InterceptorImpl;
import akka.actor.typed.internal.PoisonPill;
import akka.actor.typed.internal.UnstashException;
import akka.actor.typed.javadsl.Behaviors;
import java.util.stream.Stream;

/**
 * Adapter for Akka's internal API: stops and fails typed behaviours. Akka Persistence and
 * supervisors stash messages on an actor's behalf, and no public API reaches these stashes. Call
 * the methods only while the actor handles a message.
 */
final class BehaviorInternals {
  /** The package of Akka Persistence, which need not be on the class path. */
  private static final String PERSISTENCE = Done.class.getPackageName() + ".persistence.";

  private BehaviorInternals() {}

  /** Returns whether the actor runs an EventSourcedBehavior or a DurableStateBehavior. */
  static boolean isPersistent(TypedActorContext<?> context) {
    return interceptors(context)
        .anyMatch(layer -> layer.interceptor().getClass().getName().startsWith(PERSISTENCE));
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
