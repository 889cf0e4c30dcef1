/**
 * Reliable links between nodes. All procs of a node share one link per ordered pair of nodes.
 *
 * <p>Casts, replies and messages by name are sent over a {@link io.rankmesh.internal.link.Link} on
 * top of Artery. The package {@code core} contains the protocol. This package contains the actors
 * that run it and the wire format. The path of a message: {@code Link.post}, {@code LinkSender},
 * {@code LinkEndpoint}, {@code InboundPort.read}. Each message is handled once or returned. The
 * package sees procs only as {@link io.rankmesh.internal.link.LinkedProc}.
 */
@InternalApi
package io.rankmesh.internal.link;

import akka.annotation.InternalApi;
