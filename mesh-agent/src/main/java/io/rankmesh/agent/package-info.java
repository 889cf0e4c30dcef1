/**
 * The agents: {@link io.rankmesh.agent.ProcAgent}, the port of hyperactor's {@code proc_agent.rs},
 * and {@link io.rankmesh.agent.HostAgent}, which starts the procs of one machine. Start reading
 * here. Their parts are in {@code internal.proc} and {@code internal.host}.
 *
 * <p>Applications use {@code Mesh} instead of these actors. Tests run a ProcAgent with {@link
 * io.rankmesh.agent.TestProcAgent}, as {@code ProcSpawnTest} does.
 */
@ApiMayChange
package io.rankmesh.agent;

import akka.annotation.ApiMayChange;
