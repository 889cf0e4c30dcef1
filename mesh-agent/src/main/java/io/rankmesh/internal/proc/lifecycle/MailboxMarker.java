package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.proc.ProcAgentCommand;
import java.util.OptionalLong;

/**
 * Marks a place in the mailbox of an actor. When the actor has handled the messages ahead of it,
 * its {@link ActorGuard} sends {@code reached} to the agent.
 *
 * @param unlessSkippedSince a time of the awake clock, in nanoseconds. The marker has no effect if
 *     the actor has since skipped a message, which the sender's node will retransmit or report as
 *     undelivered.
 */
public record MailboxMarker(
    ActorRef<ProcAgentCommand> agent, ProcAgentCommand reached, OptionalLong unlessSkippedSince)
    implements ActorGuard.Instruction {}
