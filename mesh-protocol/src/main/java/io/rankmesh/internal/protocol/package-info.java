/**
 * Messages and records that are not part of the API: the stored state of worlds, its replication,
 * subscriptions to it, planned changes, services, the shipping of code, and the transport of large
 * replies. {@link io.rankmesh.internal.protocol.MessageAdapters} turns messages into the commands
 * of an actor.
 */
@InternalApi
package io.rankmesh.internal.protocol;

import akka.annotation.InternalApi;
