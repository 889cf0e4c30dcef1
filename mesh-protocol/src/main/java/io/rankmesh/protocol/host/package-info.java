/**
 * The messages that a host's agent receives, and its replies: announcement, and start and stop of
 * procs.
 *
 * <pre>{@code
 * TestSystemActor system = TestSystemActor.spawn(kit);
 * TestProbe<HostMessage> host = system.hostUp("a");
 * system.createWorld("train", "gpu=2", 2);
 * HostMessage.SpawnProc request = host.expectMessageClass(HostMessage.SpawnProc.class);
 * }</pre>
 *
 * <p>A host is a member of the cluster with the host role. It owns the processes that it starts.
 */
@ApiMayChange
package io.rankmesh.protocol.host;

import akka.annotation.ApiMayChange;
