package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.Inspection.ActorChildren;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.topology.ActorId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts all messages and signals of a user actor. The guard records which thread runs the
 * actor's code, and since when, so that a blocked actor can be reported and interrupted. An {@link
 * Error} that the actor throws becomes a failure of this actor only; Akka would exit the JVM. The
 * guard skips a message that has been returned to its sender or will be retransmitted. After the
 * lease of its host has expired, an actor receives only PostStop, to release its resources.
 *
 * <p>Each message costs four writes, a compare-and-set and a clock read.
 */
public final class ActorGuard<M> extends BehaviorInterceptor<Object, M> {
  private final ActorThread thread;
  private final BooleanSupplier mayRun;
  private volatile Optional<akka.actor.ActorContext> started = Optional.empty();
  private @Nullable Delivery handed; // accessed only by the thread that runs the actor
  private volatile boolean skipsDeliveries;
  private OptionalLong skippedAt = OptionalLong.empty();

  public ActorGuard(ActorId actor, BooleanSupplier mayRun) {
    super(Object.class);
    this.thread = new ActorThread(actor);
    this.mayRun = mayRun;
  }

  /**
   * Skips all further casts and messages by name, which are returned when the actor has stopped.
   */
  public void skipDeliveries() {
    skipsDeliveries = true;
  }

  /** Returns the tracker of the thread that runs the actor's handlers. */
  public ActorThread thread() {
    return thread;
  }

  @Override
  public Behavior<M> aroundStart(TypedActorContext<Object> context, PreStartTarget<M> target) {
    started = Optional.of(Adapter.toClassic(context.asJava()));
    return mayRun.getAsBoolean() ? run(null, () -> target.start(context)) : Behaviors.empty();
  }

  @Override
  public Behavior<M> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<M> target) {
    if (!mayRun.getAsBoolean()) {
      // Send the message to dead letters, as for a stopped actor. A Delivery goes back to its
      // sender when its port closes.
      context.asJava().getSystem().deadLetters().tell(message);
      return Behaviors.same();
    }
    if (message instanceof MailboxMarker marker) {
      return onMarker(marker);
    }
    if (!(message instanceof Delivery delivery)) {
      return receive(context, message, target);
    }
    if (skipsDeliveries || !delivery.begin()) {
      skippedAt = OptionalLong.of(AwakeClock.nanos());
      return Behaviors.same();
    }
    handed = delivery;
    try {
      return receive(context, delivery.message(), target);
    } finally {
      handed = null;
    }
  }

  private Behavior<M> onMarker(MailboxMarker marker) {
    OptionalLong since = marker.unlessSkippedSince();
    if (since.isEmpty() || skippedAt.isEmpty() || skippedAt.getAsLong() - since.getAsLong() < 0) {
      marker.agent().tell(marker.reached());
    }
    return Behaviors.same();
  }

  private Behavior<M> receive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<M> target) {
    return run(message.getClass(), () -> target.apply(context, messages(message)));
  }

  /**
   * Returns the delivery of the current message. Returns empty if the calling thread is not
   * handling a cast or a message by name in this actor.
   */
  Optional<Delivery> delivery() {
    return thread.isInside(Thread.currentThread()) ? Optional.ofNullable(handed) : Optional.empty();
  }

  @Override
  public Behavior<M> aroundSignal(
      TypedActorContext<Object> context, Signal signal, SignalTarget<M> target) {
    if (!(signal instanceof PostStop) && !mayRun.getAsBoolean()) {
      return Behaviors.same();
    }
    return run(signal.getClass(), () -> target.apply(context, signal));
  }

  /**
   * Runs the actor's code. {@code what} is the class of the message; null while the actor is
   * starting.
   */
  private Behavior<M> run(@Nullable Class<?> what, Supplier<Behavior<M>> code) {
    thread.enter(what);
    try {
      return code.get();
    } catch (Throwable e) {
      ActorErrors.replace(e);
      throw e;
    } finally {
      thread.leave();
    }
  }

  /**
   * Casts a message to the actor's type. The cast is safe, because ports and typed references
   * accept only messages of this type.
   */
  @SuppressWarnings("unchecked")
  private M messages(Object message) {
    return (M) message;
  }

  /**
   * Returns the children of the actor, if any. May be called on any thread, even while the actor is
   * blocked: the classic context reads an immutable collection from a volatile field, whereas the
   * typed one rejects other threads.
   */
  Optional<ActorChildren> children() {
    List<String> names = new ArrayList<>();
    started.ifPresent(
        context -> context.children().foreach(child -> names.add(child.path().name())));
    return names.isEmpty() ? Optional.empty() : Optional.of(new ActorChildren(names.size(), names));
  }
}
