/**
 * The agent of a host. It announces the host to the control plane, starts procs in its own JVM or
 * as processes, and monitors them until they exit.
 *
 * <p>{@link io.rankmesh.internal.host.HostAgent} receives the messages. {@link
 * io.rankmesh.internal.host.ChildSupervisor} starts, terminates and kills procs. The {@code core}
 * package holds their state and decides which procs to start. Reports reach the control plane
 * through {@link io.rankmesh.internal.host.ControlPlaneBatcher}, which only combines them.
 */
package io.rankmesh.internal.host;
