package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.protocol.routing.CurrentHeaders;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Intercepts all messages and signals of a user actor. The guard records which thread runs the
 * actor's code, and since when, so that a blocked actor can be reported and interrupted. An {@link
 * Error} that the actor throws becomes a failure of this actor only; Akka would exit the JVM. A
 * message from a link is skipped if it may no longer be handled. After the lease of its host has
 * expired, an actor receives only PostStop, to release its resources.
 *
 * <p>Each message costs four writes, a compare-and-set and a clock read.
 */
public final class ActorGuard<M> extends BehaviorInterceptor<Object, M> {
  /** Shorter activities are not reported. Constant, because it affects only what people read. */
  private static final long LONG_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Thread INTERRUPTING = new Thread();
  private static final Thread INTERRUPTED = new Thread();

  /** The guard that a thread entered most recently, for {@link #current}. */
  private static final ThreadLocal<Entered> ENTERED = ThreadLocal.withInitial(Entered::new);

  private final ActorId actor;
  private final BooleanSupplier mayRun;
  private final AtomicReference<Thread> inside = new AtomicReference<>();
  private volatile Optional<akka.actor.ActorContext> started = Optional.empty();
  private Class<?> handling; // written before and read after "inside"
  private long since;
  private long threadId;
  private Delivery handed; // accessed only by the thread that runs the actor

  private static final class Entered {
    private ActorGuard<?> last;
  }

  public ActorGuard(ActorId actor, BooleanSupplier mayRun) {
    super(Object.class);
    this.actor = actor;
    this.mayRun = mayRun;
  }

  /** Returns the actor whose code the calling thread is running. */
  public static Optional<ActorId> current() {
    ActorGuard<?> last = ENTERED.get().last;
    return last != null && last.isInside(Thread.currentThread())
        ? Optional.of(last.actor)
        : Optional.empty();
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
      // As for a stopped actor, so that a delivery is returned to its sender.
      context.asJava().getSystem().deadLetters().tell(message);
      return Behaviors.same();
    }
    if (!(message instanceof Delivery delivery)) {
      return receive(context, message, target);
    }
    if (!delivery.begin()) {
      return Behaviors.same();
    }
    handed = delivery;
    try {
      return CurrentHeaders.with(
          delivery.headers(), () -> receive(context, delivery.message(), target));
    } finally {
      handed = null;
    }
  }

  private Behavior<M> receive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<M> target) {
    return run(message.getClass(), () -> target.apply(context, messages(message)));
  }

  /**
   * Returns how the current message was cast. Returns empty if the calling thread is not handling a
   * cast message in this actor.
   */
  Optional<CastPoint> cast() {
    if (!isInside(Thread.currentThread())) {
      return Optional.empty();
    }
    return handed == null ? Optional.empty() : handed.cast();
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
  private Behavior<M> run(Class<?> what, Supplier<Behavior<M>> code) {
    enter(what);
    try {
      return code.get();
    } catch (Throwable e) {
      ActorErrors.replace(e);
      throw e;
    } finally {
      leave();
    }
  }

  /** Skips the type check, because ports and typed references accept only messages of this type. */
  @SuppressWarnings("unchecked")
  private M messages(Object message) {
    return (M) message;
  }

  /** Describes the current activity of the actor if it has lasted for a second or longer. */
  Optional<String> activity() {
    Thread thread = running();
    Class<?> what = handling;
    long entered = since;
    long nanos = System.nanoTime() - entered;
    if (thread == null || nanos < LONG_NANOS) {
      return Optional.empty();
    }
    StackTraceElement[] stack = thread.getStackTrace();
    if (inside.get() != thread || since != entered) { // the actor has moved on
      return Optional.empty();
    }
    return Optional.of(
        (what == null ? "starting" : "handling " + what.getSimpleName())
            + " for "
            + Duration.ofNanos(nanos).toSeconds()
            + " s"
            + UserCode.firstOf(stack).map(where -> ", at " + where).orElse(""));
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

  /**
   * What the actor is handling, or last handled.
   *
   * @param thread runs the actor's code; empty if the actor is idle or was interrupted
   * @param message class of the message; empty if the actor is starting
   * @param since when the handling began, as a value of {@link System#nanoTime}
   * @param threadId the thread that runs the actor's code, or ran it last
   */
  public record Observation(
      boolean isBusy,
      Optional<Thread> thread,
      Optional<Class<?>> message,
      long since,
      long threadId) {}

  /** Observes the actor. May be called on any thread. */
  public Observation observe() {
    boolean isBusy = inside.get() != null;
    return new Observation(
        isBusy, Optional.ofNullable(running()), Optional.ofNullable(handling), since, threadId);
  }

  /** Returns true if the thread is running the actor's code. */
  public boolean isInside(Thread thread) {
    return inside.get() == thread;
  }

  /** Interrupts the current activity of the actor, but never a later task of the same thread. */
  public void interrupt() {
    Thread thread = running();
    if (thread != null && inside.compareAndSet(thread, INTERRUPTING)) {
      thread.interrupt();
      inside.set(INTERRUPTED);
    }
  }

  /** Returns the thread that runs the actor's code, or null if there is none to interrupt. */
  private Thread running() {
    Thread thread = inside.get();
    return thread == INTERRUPTING || thread == INTERRUPTED ? null : thread;
  }

  private void enter(Class<?> what) {
    handling = what;
    since = System.nanoTime();
    ENTERED.get().last = this;
    Thread thread = Thread.currentThread();
    threadId = thread.getId();
    inside.setRelease(thread);
  }

  private void leave() {
    if (!inside.compareAndSet(Thread.currentThread(), null)) {
      while (inside.get() != INTERRUPTED) {
        Thread.onSpinWait();
      }
      Thread.interrupted();
      inside.set(null);
    }
  }
}
