package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.ProtocolMessage;

/**
 * A provisional reply, as in SIP. The control plane sends it to the {@code replyTo} of a request,
 * instead of the reply, while an earlier message to that actor is in transit. A repeated request
 * therefore does not repeat a large reply, and the client learns that the transfer is progressing.
 * If this message is lost, the next repetition gets another one.
 */
public record ReplyInTransit() implements ProtocolMessage {}
