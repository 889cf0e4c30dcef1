package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.Optional;

/**
 * Tells a receiver's node that the caller of an ask no longer needs its reply. It goes to the reply
 * reference of the request. It has no effect if it is lost, and does not end a request that has
 * begun.
 *
 * @param isOvertaken whether another replica has answered the request quickly; empty means no
 */
@JsonTypeName("ask-cancelled")
public record AskCancelled(Optional<Boolean> isOvertaken) implements ProtocolMessage {}
