package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.system.SystemMessage;

/**
 * The control plane has received a {@link SystemMessage.Call}, but can't serve it now. The client
 * keeps repeating the request, and reports the reason. An earlier repetition may still take effect.
 *
 * @param reason the cause and the remedy
 */
public record Unavailable(String reason) implements ProtocolMessage {}
