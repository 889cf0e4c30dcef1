package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;

/**
 * Tells a receiver's node that the caller of an ask no longer needs its reply. It goes to the reply
 * reference of the request. It has no effect if it is lost, or the request has already begun.
 */
@JsonTypeName("ask-cancelled")
public record AskCancelled() implements ProtocolMessage {}
