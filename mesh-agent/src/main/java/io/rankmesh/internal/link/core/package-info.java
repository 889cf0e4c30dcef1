/**
 * The protocol of a link between two nodes, in plain Java. Callers pass in the time.
 *
 * <p>A link is unidirectional. The {@link io.rankmesh.internal.link.core.Sender} numbers its
 * messages and keeps each one until the other node reports that handling has begun. The {@link
 * io.rankmesh.internal.link.core.Receiver} accepts each number once, in order. The underlying
 * transport preserves order but may lose messages silently, as Artery does when a connection
 * breaks.
 *
 * <p>Four rules make each outcome final:
 *
 * <ul>
 *   <li><b>Lease.</b> Handling may begin only while the receiver holds a lease. The lease lasts for
 *       {@code lease} from the time at which the receiver sent the latest {@link
 *       io.rankmesh.internal.link.core.LinkAck} that the sender has echoed. The sender returns
 *       messages only after the last lease that it could have renewed has expired.
 *   <li><b>Begun, not arrived.</b> A message counts as delivered when its handling begins. The
 *       lease is checked at that moment, too. A message whose lease expired while it was in a
 *       mailbox is not handled.
 *   <li><b>Seal.</b> If the lease expires while messages are waiting, the receiver ends the epoch
 *       and reports exactly which messages have begun. The sender retransmits the others in the
 *       next epoch, in the same order.
 *   <li><b>Epoch.</b> Each reopening of the link increases the epoch. Frames and acks of older
 *       epochs have no effect.
 * </ul>
 */
package io.rankmesh.internal.link.core;
