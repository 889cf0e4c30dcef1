/**
 * The envelope of every application message, its content, and what its sender gets back.
 *
 * <pre>{@code
 * ActorId sender = new WorldId("train").proc(0).actor("worker", 0);
 * ActorId receiver = new WorldId("train").proc(1).actor("worker", 0);
 * MessageEnvelope envelope = MessageEnvelope.of(sender, receiver.inbox(), MessageBody.of("hi"));
 * }</pre>
 *
 * <p>This package contains only data formats. The router is part of {@code mesh-agent}.
 */
@ApiMayChange
package io.rankmesh.protocol.routing;

import akka.annotation.ApiMayChange;
