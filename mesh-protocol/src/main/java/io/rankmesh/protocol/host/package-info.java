/**
 * The messages that a host's agent receives, and its replies: announcement, and start and stop of
 * procs.
 *
 * <p>A host is a member of the cluster with the host role. It owns the processes that it starts.
 */
package io.rankmesh.protocol.host;
