/**
 * The agent of a host. It announces the host to the control plane, starts procs in its own JVM or
 * as processes, and monitors them until they exit.
 *
 * <p>{@link io.rankmesh.agent.HostAgent} receives the messages. {@link
 * io.rankmesh.internal.host.ChildSupervisor} takes each proc from its start to its exit, and {@link
 * io.rankmesh.internal.host.HostStops} stops whole worlds and the host. The {@code core} package
 * holds their state and decides which procs start and when the host has shut down. Reports reach
 * the control plane through {@link io.rankmesh.internal.host.ControlPlaneBatcher}, which only
 * combines them.
 */
@InternalApi
package io.rankmesh.internal.host;

import akka.annotation.InternalApi;
