package io.rankmesh.internal.proc.agent;

import akka.Done;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.lifecycle.MailboxMarker;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.proc.ProcMessage.HandOver;
import io.rankmesh.topology.ProcId.ProcAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The extra steps with which a proc avoids losing messages when it stops for a planned restart or
 * move. The proc closes its inboxes, and stops each actor once it has finished its mailbox and
 * replied to its asks. After half of the grace period, it stops the remaining actors, which leaves
 * them time to clean up.
 */
public final class Handover {
  /** Interval of the checks for outstanding replies and messages. */
  static final Duration POLL = Duration.ofMillis(20);

  private final ActorContext<ProcAgentCommand> context;
  private final Timers<ProcAgentCommand> timers;
  private final ProcSetup setup;
  private final ActorLifecycle actors;
  private final ProcMessaging messaging;
  private Optional<ProcLost> reason = Optional.empty(); // present if the stop is planned
  private boolean isWaiting;
  private Duration gracePeriod = Duration.ZERO;

  public Handover(
      ActorContext<ProcAgentCommand> context,
      Timers<ProcAgentCommand> timers,
      ProcSetup setup,
      ActorLifecycle actors,
      ProcMessaging messaging) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.actors = actors;
    this.messaging = messaging;
  }

  /** Closes the inboxes. Call it before the actors are marked as stopping. */
  void begin(HandOver request) {
    ProcLost why = new ProcHealth.Restarting().loss(setup.proc());
    reason = Optional.of(why);
    Links.get(context.getSystem()).handOver(setup.proc(), setup.incarnation().number());
    isWaiting = true;
    messaging.closeInboxes(why);
    for (GuardedActor actor : actors.running()) {
      ProcAgentCommand finished = new ProcAgentCommand.HandedOver(actor.id(), actor.ref());
      actor.ref().tell(new MailboxMarker(context.getSelf(), finished, OptionalLong.empty()));
    }
    startTimers(request.gracePeriod());
  }

  /** Adds the deadlines of a grace period that begins now. Returns false unless it is shorter. */
  boolean shorten(Duration other) {
    boolean isShorter = other.compareTo(gracePeriod) < 0;
    if (isShorter) {
      startTimers(other);
    }
    return isShorter;
  }

  private void startTimers(Duration period) {
    gracePeriod = period;
    ProcAgentCommand mailboxes = new ProcAgentCommand.MailboxTimeout();
    ProcAgentCommand replies = new ProcAgentCommand.HandoverTimeout();
    timers.startSingleTimer(List.of(mailboxes, period), mailboxes, period.dividedBy(4));
    timers.startSingleTimer(List.of(replies, period), replies, period.dividedBy(2));
  }

  /** Stops the actor when it has replied to its asks. */
  public void onHandedOver(ProcAgentCommand.HandedOver done) {
    if (isWaiting && messaging.owesReply(done.actor())) {
      timers.startSingleTimer(done, POLL);
    } else {
      context.stop(done.ref());
    }
  }

  /** Stops all actors after their current message, whether or not the stop is planned. */
  public void stopActors() {
    isWaiting = false;
    actors.running().forEach(actor -> context.stop(actor.ref()));
  }

  /**
   * Returns true while the proc should delay its exit, because outgoing messages wait for
   * addresses.
   */
  boolean isSending() {
    return isWaiting && messaging.addresses().isBuffering();
  }

  /**
   * In a planned stop, closes the ports of the actors that still run, so that their unhandled
   * messages go back to the senders. Completes when the proc may exit: if it is the last proc of
   * its JVM, that is when the other nodes know the outcomes of their messages.
   */
  CompletionStage<?> end() {
    if (reason.isEmpty()) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    actors.running().forEach(actor -> messaging.closeAll(actor.id(), Optional.empty()));
    if (!context.getSelf().path().name().startsWith(ProcAddress.JVM_AGENT)) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    return Links.get(context.getSystem()).closeAfterLast(setup.proc(), reason.get());
  }
}
