/**
 * Requests to many actors or agents. {@link io.rankmesh.internal.ask.Gather} sends a request and
 * waits, {@link io.rankmesh.internal.ask.GatherState} tracks who has replied or failed, a {@link
 * io.rankmesh.internal.ask.Fanout} decides who is asked, and a {@link
 * io.rankmesh.internal.ask.ReplySink} processes the replies.
 */
@InternalApi
package io.rankmesh.internal.ask;

import akka.annotation.InternalApi;
