package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.internal.messaging.Token;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the {@link Token}s of an actor while it has as many ongoing asks as it may. Their
 * messages stay in the port, so they can still be skipped, or go to the actor's successor. They
 * keep their order. Messages that were sent directly to the actor, such as the results of its
 * futures, pass them.
 *
 * <p>They also wait while the persistent member of a service recovers or writes. Akka would put
 * them into a stash, which drops them when it is full, and when the member fails or is stopped by
 * force.
 *
 * <p>Only the thread that runs the actor may use it, apart from {@link #isPersistentMember}.
 */
final class HeldMessages {
  /** The interval of the checks for what no message announces, such as the timeout of an ask. */
  private static final Duration POLL = Duration.ofSeconds(1);

  /**
   * After so many direct messages have passed it, the oldest message goes into the stash behind
   * them. A persistent member that keeps sending commands to itself would otherwise never get it.
   */
  private static final int MAX_OVERTAKES = 2;

  private final ActorContext<Object> context;
  private final boolean isOfService;
  private final BooleanSupplier skipsDeliveries;
  private final Runnable wake;
  private final Queue<Object> held = new ArrayDeque<>();
  private boolean isPollScheduled;
  private volatile boolean isPersistentMember;
  private int overtakes;
  private boolean isStarving;

  /** The oldest held message may have its turn. */
  record Resume(boolean isPoll) implements ActorGuard.Instruction {}

  HeldMessages(ActorContext<Object> context, boolean isOfService, BooleanSupplier skipsDeliveries) {
    ActorRef<Object> self = context.getSelf();
    this.context = context;
    this.isOfService = isOfService;
    this.skipsDeliveries = skipsDeliveries;
    this.wake = () -> self.tell(new Resume(/* isPoll= */ false));
  }

  boolean isPersistentMember() {
    return isPersistentMember;
  }

  /** Takes a message from the mailbox. Returns the one to handle now, or null if there is none. */
  @Nullable Object exchange(Object message) {
    if (message instanceof Resume resume) {
      isPollScheduled &= !resume.isPoll();
      return release();
    }
    if (isOfService && !isPersistentMember && BehaviorInternals.isPersistent(context)) {
      isPersistentMember = true;
    }
    boolean keepsOrder =
        message instanceof Token
            || message instanceof MailboxMarker
            || (isPersistentMember && message instanceof ActorGuard.Stop);
    if (keepsOrder && (!held.isEmpty() || mustWait(message))) {
      held.add(message);
      return null;
    }
    if (isPersistentMember && !held.isEmpty()) {
      onPassing(message);
    }
    return message;
  }

  /** Checks again after this message, which may end a write. */
  private void onPassing(Object message) {
    if (BehaviorInternals.isFromAkka(message)) { // nothing starves while the journal is silent
      isStarving = overtakes >= MAX_OVERTAKES;
    } else {
      overtakes++;
    }
    wake.run();
  }

  private @Nullable Object release() {
    if (held.isEmpty() || mustWait(held.element())) {
      return null;
    }
    if (held.size() > 1) {
      wake.run();
    }
    overtakes = 0;
    isStarving = false;
    return held.remove();
  }

  private boolean mustWait(Object message) {
    boolean waits =
        message instanceof Token token
            && !skipsDeliveries.getAsBoolean()
            && (token.mustWait(wake)
                || (isPersistentMember && !isStarving && BehaviorInternals.wouldStash(context)));
    if (waits && !isPollScheduled) {
      isPollScheduled = true;
      context.scheduleOnce(POLL, context.getSelf(), new Resume(/* isPoll= */ true));
    }
    return waits;
  }
}
