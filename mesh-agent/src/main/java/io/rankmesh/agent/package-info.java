/**
 * The agents: {@link io.rankmesh.agent.ProcAgent}, the port of hyperactor's {@code proc_agent.rs},
 * and {@link io.rankmesh.agent.HostAgent}, which starts the procs of one machine. Start reading
 * here. Their parts are in {@code internal.proc} and {@code internal.host}.
 *
 * <p>Not API: applications use {@code Mesh}, and tests use the test kit.
 *
 * <p>The behaviour tests of ProcAgent, such as {@code ProcSpawnTest}, are in mesh-testkit. They use
 * its {@code TestProcAgent}, which depends on this module.
 */
@ApiMayChange
package io.rankmesh.agent;

import akka.annotation.ApiMayChange;
