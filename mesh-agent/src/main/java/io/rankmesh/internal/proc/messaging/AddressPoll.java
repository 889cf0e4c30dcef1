package io.rankmesh.internal.proc.messaging;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.actor.UndeliverableReason.TimedOut;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Holds.Absent;
import io.rankmesh.internal.link.core.Holds.Gone;
import io.rankmesh.internal.link.core.Holds.Location;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Resolve;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.function.IntFunction;

/**
 * Finds the successor of an actor for the messages by name that are held for it. It asks the
 * control plane itself, because the messages may outlive the proc that sent them. Thread-safe.
 */
final class AddressPoll implements IntFunction<Location> {
  /** The control plane keeps no subscription for this proc. */
  private static final ProcId CLIENT = WorldId.USER.proc(0);

  private final ActorSystem<?> system;
  private final ActorRef<SystemMessage> controlPlane;
  private final Duration longestInterval;
  private final ActorId actor;
  private final long since = AwakeClock.nanos();
  private long askAt = since; // guarded by this, as are the following fields
  private boolean isAsking;
  private Location location;

  AddressPoll(
      ActorSystem<?> system,
      ActorRef<SystemMessage> controlPlane,
      Duration longestInterval,
      ActorId actor) {
    this.system = system;
    this.controlPlane = controlPlane;
    this.longestInterval = longestInterval;
    this.actor = actor;
    this.location =
        new Absent(new TimedOut(Duration.ofNanos(Links.get(system).settings().delivery())));
  }

  /** Returns the last answer, and asks again if that is due. */
  @Override
  public synchronized Location apply(int rank) {
    if (!isAsking && AwakeClock.nanos() - askAt >= 0) {
      isAsking = true;
      AskPattern.<SystemMessage, ProcMessage>ask(
              controlPlane,
              replyTo -> new Resolve(CLIENT, actor.owner(), replyTo),
              longestInterval,
              system.scheduler())
          .whenComplete((reply, silence) -> onReply(reply));
    }
    return location;
  }

  /** {@code reply} is null if there was none in time. */
  private synchronized void onReply(ProcMessage reply) {
    long now = AwakeClock.nanos();
    isAsking = false;
    askAt = now + Math.min(longestInterval.toNanos(), (now - since) / 4);
    if (reply instanceof UpdateAddress update) {
      location = new Running(update.address().node(), update.incarnation().start());
    } else if (reply instanceof NoSuchProc missing) {
      UndeliverableReason why = missing.reason();
      location = why.forActor(actor) instanceof Restarting ? new Absent(why) : new Gone(why);
    }
  }
}
