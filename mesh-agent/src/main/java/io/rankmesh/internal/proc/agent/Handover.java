package io.rankmesh.internal.proc.agent;

import akka.Done;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.lifecycle.MailboxMarker;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.proc.ProcMessage.HandOver;
import io.rankmesh.topology.ProcAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The extra steps with which a proc avoids losing messages when it stops for a planned restart or
 * move. The proc closes its inboxes, and asks each actor to stop once it has finished its mailbox
 * and replied to its asks, or after half of the grace period.
 *
 * <p>The rank takes no messages meanwhile, so a move must not take longer than the shutdown of its
 * host would. Three waits are therefore limited by {@link HandOver#leaveGracePeriod}, whether or
 * not the host is leaving:
 *
 * <ul>
 *   <li>The member of a service has an eighth of it for its mailbox. Its successor gets the rest.
 *   <li>Any actor then has a quarter of it for its replies, which may never come.
 *   <li>The member of a service must have stopped at its end, unless it is persistent. Such a
 *       member is storing its backlog, which new messages would have to wait for anyway.
 * </ul>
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
  private Instant begunAt = Instant.MIN;
  private Duration gracePeriod = Duration.ZERO;
  private Duration leaveGracePeriod = Duration.ZERO;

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
    Links.get(context.getSystem()).ports().handOver(setup.proc(), setup.incarnation().number());
    isWaiting = true;
    begunAt = setup.awakeTime();
    leaveGracePeriod = request.leaveGracePeriod();
    messaging.closeInboxes(why);
    for (GuardedActor actor : actors.running()) {
      ProcAgentCommand finished = new ProcAgentCommand.HandedOver(actor.ref(), Optional.empty());
      actor.ref().tell(new MailboxMarker(context.getSelf(), finished, OptionalLong.empty()));
    }
    startTimers(request.gracePeriod());
    if (leaveGracePeriod.compareTo(gracePeriod) < 0) {
      timers.startSingleTimer(
          new ProcAgentCommand.MemberStopTimeout(leaveGracePeriod), leaveGracePeriod);
    }
  }

  /**
   * Starts the timers for another grace period, counted from now, if it is shorter than the
   * original one. Returns whether it is shorter.
   */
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
    timers.startSingleTimer(
        List.of(mailboxes, period),
        mailboxes,
        Collections.min(List.of(period.dividedBy(4), leaveGracePeriod.dividedBy(8))));
    timers.startSingleTimer(List.of(replies, period), replies, period.dividedBy(2));
  }

  /**
   * Lets the member of a service begin no further message of the mesh. The senders get these
   * messages back, and send them to the member's successor. A persistent member goes on, because
   * its backlog may be from senders that are shutting down with it.
   */
  public void returnMailboxOfService() {
    actors.running().stream()
        .map(GuardedActor::guard)
        .filter(guard -> guard.isOfService() && !guard.isPersistentMember())
        .forEach(ActorGuard::skipDeliveries);
  }

  /**
   * Handles an actor that has finished its mailbox, by asking it to stop once it has replied to its
   * asks. An actor that may hold back its replies until its stop message is asked at once.
   */
  public void onHandedOver(ProcAgentCommand.HandedOver done) {
    actors
        .find(done.ref())
        .ifPresent(actor -> stopAfterReplies(actor, done.since().orElseGet(setup::awakeTime)));
  }

  /** Returns whether the proc still waits for the replies of a member that has already failed. */
  boolean awaitsReplies() {
    return awaitsReplies(begunAt);
  }

  private boolean awaitsReplies(Instant since) {
    return isWaiting && setup.awakeTime().isBefore(since.plus(leaveGracePeriod.dividedBy(4)));
  }

  private void stopAfterReplies(GuardedActor actor, Instant since) {
    if (awaitsReplies(since)
        && !actor.guard().mayDeferReplies()
        && messaging.owesReply(actor.id())) {
      timers.startSingleTimer(
          new ProcAgentCommand.HandedOver(actor.ref(), Optional.of(since)), POLL);
    } else {
      actor.askToStop();
    }
  }

  /**
   * Asks all actors to stop without finishing their mailboxes, whether or not the stop is planned.
   */
  public void stopActors() {
    isWaiting = false;
    actors.running().forEach(GuardedActor::askToStopNow);
  }

  /**
   * Warns if a planned stop has ended an actor before the replies that the mesh was waiting for.
   */
  public void onTerminated(Terminated signal) {
    actors
        .find(signal.getRef())
        .filter(actor -> reason.isPresent() && !(signal instanceof ChildFailed))
        .filter(actor -> !actor.guard().mayDeferReplies() && messaging.owesReply(actor.id()))
        .ifPresent(actor ->
            context
                .getLog()
                .warn(
                    "{}: was stopped before it had answered all asks; if it was still working on them, declare a stop message with withStopMessage, and let it finish that work before it stops, or {}",
                    messaging.nameOf(actor.id()),
                    ActorLifecycle.RAISE_SHUTDOWN_TIMEOUT));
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
    return Links.get(context.getSystem()).exit().closeAfterLast(setup.proc(), reason.get());
  }
}
