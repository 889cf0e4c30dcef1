/**
 * The protocol of a link between two nodes, in plain Java. Callers pass in the time.
 *
 * <p>A link is unidirectional. The {@link io.rankmesh.internal.link.core.Sender} packs messages
 * into numbered frames, and keeps each message until the other node reports that its handling has
 * begun. The {@link io.rankmesh.internal.link.core.Receiver} accepts each frame once, in order. The
 * underlying transport preserves order but may lose frames silently, as Artery does when a
 * connection breaks. A gap in the numbers therefore proves a loss, and nothing else causes a
 * retransmission: after a timeout, the sender only probes with an empty frame.
 *
 * <p>Three limits apply back-pressure, all in bytes:
 *
 * <ul>
 *   <li><b>Window.</b> The sender limits the frames in flight, so that they cross the network well
 *       within the time to live (TTL) of an echo.
 *   <li><b>Credit.</b> The receiver limits the messages that are sent but whose handling has not
 *       begun.
 *   <li><b>Grant.</b> A message that exceeds a frame is announced first. Its fragments follow when
 *       the receiver has reserved memory for all of them, so that every reassembly can complete.
 * </ul>
 *
 * <p>Messages keep their order within a <b>lane</b>. The lanes of a link take turns, like the
 * streams of HTTP/2, so a large message delays only its own lane.
 *
 * <p>The envelopes of a cast to one node share a header and a payload. Each envelope has its own
 * outcome.
 *
 * <p>Five invariants make each outcome final:
 *
 * <ol>
 *   <li><b>Echo.</b> The sender echoes the timestamp of the latest {@link
 *       io.rankmesh.internal.link.core.LinkAck}, as TCP does. Handling may begin only while the
 *       receiver has a valid echo. An echo is valid for {@code echo-ttl} from the time at which the
 *       receiver sent that ack. Messages that arrive without a valid echo are held until one
 *       arrives. The sender returns messages only after the last echo that it has sent has expired.
 *   <li><b>Begun, not arrived.</b> A message counts as delivered when its handling begins. The echo
 *       is checked at that moment, too. A message is not handled if the echo has expired while the
 *       message was in a mailbox.
 *   <li><b>Seal.</b> If the echo expires while messages are waiting, the receiver ends the epoch
 *       and reports exactly which messages it has begun to handle. The sender retransmits the
 *       others in the next epoch, in the same order.
 *   <li><b>Epoch.</b> Each reopening of the link increases the epoch. Frames and acks of older
 *       epochs have no effect.
 *   <li><b>Final ack.</b> A node that exits seals all epochs, and repeats its last ack until the
 *       sender answers with a FIN. A message that this ack does not report as begun is certainly
 *       undelivered. So is each message of an epoch in which the sender has sent no echo.
 * </ol>
 */
@InternalApi
package io.rankmesh.internal.link.core;

import akka.annotation.InternalApi;
