/**
 * The path of every application message. Casts, asks, replies and messages by name are all {@link
 * io.rankmesh.protocol.routing.MessageEnvelope}s for one receiver.
 *
 * <ol>
 *   <li>The {@link io.rankmesh.internal.messaging.Outbox} locates each receiver, and holds the
 *       envelope while that member is coming back.
 *   <li>A {@link io.rankmesh.internal.messaging.SendBatch} passes an envelope to the link to the
 *       receiver's node, or directly to its {@link io.rankmesh.internal.messaging.MailboxPort}.
 *   <li>The port queues the envelope until its actor pulls it.
 *   <li>The sender's node keeps the envelope until its handling has begun or it is returned, and
 *       then reports that to its {@link io.rankmesh.internal.messaging.Outcome}.
 * </ol>
 *
 * <p>Senders find their receivers themselves: a client in its copy of the world, and a proc in its
 * address book.
 */
@InternalApi
package io.rankmesh.internal.messaging;

import akka.annotation.InternalApi;
