package io.rankmesh.internal.proc.lifecycle;

import static java.util.Objects.requireNonNull;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.DeathPactException;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.Delivery;
import io.rankmesh.internal.messaging.Token;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts all messages and signals of a user actor. The guard records which thread runs the
 * actor's code, and since when, so that a blocked actor can be reported and interrupted. An {@link
 * Error} that the actor throws becomes a failure of this actor only; Akka would exit the JVM. The
 * guard pulls the messages of the mesh from the actor's port, one for each {@link Token}. After the
 * lease of its host has expired, an actor receives only PostStop, to release its resources.
 *
 * <p>The guard also stops its actor in order, so that the actor finishes what it has taken. It
 * passes on the actor's stop message, or else the signal that Akka Persistence knows. The member of
 * a service that has no stop message also gets the time to empty its own stashes.
 *
 * <p>Each message costs a few writes, a compare-and-set and a clock read.
 */
public final class ActorGuard<M> extends BehaviorInterceptor<Object, M> implements Token.Puller {
  /** The interval at which the stop signal is repeated until the actor has stopped. */
  private static final Duration STOP_INTERVAL = Duration.ofMillis(200);

  /**
   * How often the fingerprint of a handled message is taken, which may cost as much as reading it.
   */
  private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();

  private final ActorThread thread;
  private final BooleanSupplier mayRun;
  private final Optional<M> stopMessage;
  private final Optional<ServiceSpec<?>> service;
  private final boolean takesFingerprints;
  private volatile Optional<akka.actor.ActorContext> started = Optional.empty();
  private volatile boolean skipsDeliveries;
  private volatile boolean isStopUrgent;
  private volatile @Nullable HeldMessages held; // set when the actor starts
  private volatile Optional<Failure> failure = Optional.empty();
  private volatile Optional<Handled> handled = Optional.empty();
  private volatile OptionalInt failedMessage = OptionalInt.empty();

  // Accessed only by the thread that runs the actor.
  private @Nullable Delivery handed;
  private int samples;
  private long sampledAt;
  private OptionalLong skippedAt = OptionalLong.empty();
  private boolean isRunning;
  private boolean isStopping;
  private boolean isEmptyingStash;
  private boolean hasBegunDelivery;

  /** A message in an actor's mailbox that is meant for its guard. */
  public sealed interface Instruction extends DeadLetterSuppression
      permits MailboxMarker, Stop, HeldMessages.Resume {}

  /** Asks an actor to stop. */
  record Stop() implements Instruction {}

  /**
   * A cast or ask that the actor has handled without an exception.
   *
   * @param fingerprint see {@link Delivery#fingerprint}
   * @param isRepetition whether the actor is known to have handled an equal message before
   */
  public record Handled(int fingerprint, boolean isRepetition) {}

  /** Where the member of a service has thrown an exception after its start. */
  public enum Failure {
    /** In a cast, an ask or a message by name, which may have gone to a stash or a child first. */
    IN_MESSAGE,
    /**
     * After such a message, with an IllegalArgumentException. It probably stems from a bad request
     * whose result has come back from a future.
     */
    AFTER_MESSAGE,
    /** Anywhere else, such as in a timer. */
    BY_ITSELF
  }

  /**
   * @param service present if the actor is its member. Its exceptions are not logged after its
   *     start, because each message may cause one; see {@link #unloggedFailure}.
   */
  public ActorGuard(
      ActorId actor,
      BooleanSupplier mayRun,
      Optional<M> stopMessage,
      Optional<ServiceSpec<?>> service) {
    super(Object.class);
    this.thread = new ActorThread(actor);
    this.mayRun = mayRun;
    this.stopMessage = stopMessage;
    this.service = service;
    this.takesFingerprints = service.flatMap(ServiceSpec::preparation).isPresent();
  }

  boolean hasStopMessage() {
    return stopMessage.isPresent();
  }

  /**
   * Returns whether the actor may be holding back replies until it gets its stop message. One with
   * a limit of ongoing asks can't do that, because it would get no further asks.
   */
  public boolean mayDeferReplies() {
    return stopMessage.isPresent()
        && service.filter(it -> it.maxOngoingAsks().isPresent()).isEmpty();
  }

  public boolean isOfService() {
    return service.isPresent();
  }

  /** Returns whether the actor is the member of a service, and uses Akka Persistence. */
  public boolean isPersistentMember() {
    HeldMessages messages = held;
    return messages != null && messages.isPersistentMember();
  }

  /** Returns where the actor has failed, if the caller has to log that failure. */
  public Optional<Failure> unloggedFailure() {
    return failure;
  }

  /** Returns a recent message; empty if the actor has handled none, or has no prepared value. */
  public Optional<Handled> handled() {
    return handled;
  }

  /** Returns the fingerprint of the cast or ask in which the member of a service has thrown. */
  public OptionalInt failedMessage() {
    return failedMessage;
  }

  /**
   * Makes the actor stop without first handling the messages that are ahead of the {@link Stop} in
   * its mailbox. An actor that has work to finish still gets messages that were sent directly to
   * its ActorRef, such as the replies of its journal. A persistent member still stores its backlog.
   */
  void makeStopUrgent() {
    if (!isPersistentMember()) {
      skipsDeliveries = true;
    }
    isStopUrgent = true;
  }

  /**
   * Skips all further casts and messages by name, which are returned when the actor has stopped.
   */
  public void skipDeliveries() {
    skipsDeliveries = true;
    started.ifPresent(context ->
        context.self().tell(new HeldMessages.Resume(/* isPoll= */ false), context.self()));
  }

  /** Returns the tracker of the thread that runs the actor's handlers. */
  public ActorThread thread() {
    return thread;
  }

  @Override
  public Behavior<M> aroundStart(TypedActorContext<Object> context, PreStartTarget<M> target) {
    started = Optional.of(Adapter.toClassic(context.asJava()));
    held = new HeldMessages(context.asJava(), isOfService(), () -> skipsDeliveries);
    // Under OpenTelemetry's agent, a restarted actor would inherit the failed request's trace.
    Trace.Scope trace = Trace.empty().enter();
    try (trace) {
      return mayRun.getAsBoolean() ? run(null, () -> target.start(context)) : Behaviors.empty();
    }
  }

  @Override
  public Behavior<M> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<M> target) {
    if (isRunning) { // unstashAll(Behaviors.same()) passes each message through all interceptors
      return target.apply(context, messages(message));
    }
    if (!mayRun.getAsBoolean()) {
      // Send the message to dead letters, as for a stopped actor. That of a token goes back to its
      // sender when its port closes.
      context.asJava().getSystem().deadLetters().tell(message);
      return Behaviors.same();
    }
    Object next = requireNonNull(held).exchange(message);
    return next == null ? Behaviors.same() : dispatch(context, next, target);
  }

  private Behavior<M> dispatch(
      TypedActorContext<Object> context, Object message, ReceiveTarget<M> target) {
    if (message instanceof MailboxMarker marker) {
      return onMarker(marker);
    }
    if (message instanceof Stop) {
      return onStop(context, target);
    }
    if (isStopUrgent && !isEmptyingStash && hasNothingToFinish(context) && !findStash(context)) {
      context.asJava().getSystem().deadLetters().tell(message);
      return Behaviors.stopped();
    }
    if (!(message instanceof Token token)) {
      return receive(context, message, target);
    }
    if (skipsDeliveries) {
      onMissed();
      return Behaviors.same();
    }
    Optional<Delivery> pulled = token.pull(this);
    return pulled.isEmpty() ? Behaviors.same() : deliver(context, pulled.get(), target);
  }

  /** Counts the deserializer as code of the actor, so that it can be reported and interrupted. */
  @Override
  public Object read(MessageBody body) {
    thread.enter(Payload.class);
    try {
      return body.message();
    } finally {
      thread.leave();
    }
  }

  @Override
  public void onMissed() {
    skippedAt = OptionalLong.of(AwakeClock.nanos());
  }

  private Behavior<M> deliver(
      TypedActorContext<Object> context, Delivery delivery, ReceiveTarget<M> target) {
    handed = delivery;
    hasBegunDelivery = true;
    Trace.Scope trace = delivery.trace().enter();
    try (trace) {
      Behavior<M> next = receive(context, delivery.message(), target);
      if (takesFingerprints && failure.isEmpty()) {
        sample(delivery);
      }
      return next;
    } catch (RuntimeException e) { // message() runs the constructor of a request's record
      if (isOfService()) {
        return failWithoutLogging(e);
      }
      throw e;
    } finally {
      handed = null;
    }
  }

  private void sample(Delivery delivery) {
    if (samples < 2 || thread.since() - sampledAt > SAMPLE_NANOS) {
      samples++;
      sampledAt = thread.since();
      int fingerprint = delivery.fingerprint();
      boolean isRepetition = handled.filter(last -> last.fingerprint == fingerprint).isPresent();
      handled = Optional.of(new Handled(fingerprint, isRepetition));
    }
  }

  private boolean hasNothingToFinish(TypedActorContext<Object> context) {
    return stopMessage.isEmpty()
        && !BehaviorInternals.isPersistent(context)
        && !BehaviorInternals.mayBeRestarting(context);
  }

  /** Looks for stashed messages that a member would lose if it stopped now. */
  private boolean findStash(TypedActorContext<Object> context) {
    isEmptyingStash =
        isOfService() && stopMessage.isEmpty() && BehaviorInternals.hasStashed(context);
    return isEmptyingStash;
  }

  private Behavior<M> onStop(TypedActorContext<Object> context, ReceiveTarget<M> target) {
    boolean hadStash = isEmptyingStash; // its last message gets one more interval
    if (findStash(context) || hadStash) {
      skipsDeliveries = true;
      context.asJava().scheduleOnce(STOP_INTERVAL, context.asJava().getSelf(), new Stop());
      return Behaviors.same();
    }
    if (hasNothingToFinish(context)) {
      return Behaviors.stopped();
    }
    boolean isFirst = !isStopping;
    isStopping = true;
    skipsDeliveries = true;
    if (stopMessage.isEmpty()) {
      context.asJava().scheduleOnce(STOP_INTERVAL, context.asJava().getSelf(), new Stop());
      return run(Stop.class, () -> BehaviorInternals.signalStop(context).narrow());
    }
    return isFirst ? receive(context, stopMessage.get(), target) : Behaviors.same();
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
    if (isRunning) {
      return target.apply(context, signal);
    }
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
    isRunning = true;
    try {
      return code.get();
    } catch (Throwable e) {
      Optional<RuntimeException> substitute = ActorErrors.substitute(e);
      if (isOfService() && what != null && !PostStop.class.isAssignableFrom(what)) {
        return failWithoutLogging(substitute.isPresent() ? substitute.get() : e);
      }
      if (substitute.isPresent()) {
        throw substitute.get();
      }
      throw e;
    } finally {
      isRunning = false;
      thread.leave();
    }
  }

  private Behavior<M> failWithoutLogging(Throwable thrown) {
    boolean isDelayed =
        BehaviorInternals.isFromStash(thrown) || thrown instanceof DeathPactException;
    boolean isInMessage = handed != null || (hasBegunDelivery && isDelayed);
    boolean isBadInput =
        hasBegunDelivery && Throwables.unwrap(thrown) instanceof IllegalArgumentException;
    if (handed != null && !isDelayed) {
      handed.onThrown();
      failedMessage =
          takesFingerprints ? OptionalInt.of(handed.fingerprint()) : OptionalInt.empty();
    }
    failure =
        Optional.of(
            isInMessage
                ? Failure.IN_MESSAGE
                : isBadInput ? Failure.AFTER_MESSAGE : Failure.BY_ITSELF);
    return BehaviorInternals.failWithoutLogging(thrown);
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
