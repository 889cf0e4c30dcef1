package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.Behavior;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.AbstractSupervisor;
import akka.actor.typed.internal.BehaviorImpl;
import akka.actor.typed.internal.InterceptorImpl;
import akka.actor.typed.internal.PoisonPill;
import akka.actor.typed.internal.UnstashException;
import akka.actor.typed.javadsl.Behaviors;

/**
 * Adapter for Akka's internal API: stops and fails typed behaviours. Akka Persistence and
 * supervisors stash messages on an actor's behalf, and no public API reaches these stashes. Call
 * the methods only while the actor handles a message.
 */
final class BehaviorInternals {
  private BehaviorInternals() {}

  /**
   * Returns whether Akka may have stashed messages for this actor. That is so if its behaviour has
   * a supervisor, which each persistent behaviour does.
   */
  static boolean mayHaveStash(TypedActorContext<?> context) {
    Behavior<?> layer = context.asScala().currentBehavior();
    while (layer instanceof InterceptorImpl<?, ?> outer) {
      if (outer.interceptor() instanceof AbstractSupervisor) {
        return true;
      }
      layer = outer.nestedBehavior();
    }
    return false;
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
