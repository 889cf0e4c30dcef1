/**
 * Messages and records that no public message refers to: the stored state of worlds, its
 * replication, the shipping of code, and the transport of large replies. {@link
 * io.rankmesh.internal.protocol.MessageAdapters} turns messages into the commands of an actor.
 */
@InternalApi
package io.rankmesh.internal.protocol;

import akka.annotation.InternalApi;
