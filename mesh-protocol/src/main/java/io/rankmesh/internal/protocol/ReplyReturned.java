package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.ProtocolMessage;

/**
 * The control plane sends this to the {@code replyTo} of a request whose reply could not be
 * delivered. It takes the same path as {@link ReplyInTransit}, so a client that keeps hearing of
 * transfers also hears of their failure. If it is lost, the next failed reply causes another one.
 *
 * @param reason why the reply was not delivered
 */
public record ReplyReturned(String reason) implements ProtocolMessage {}
