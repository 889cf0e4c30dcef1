/**
 * The agent of one rank. It starts, stops and supervises the actors of the rank, and routes
 * messages by name.
 *
 * <p>{@link io.rankmesh.internal.proc.agent.ProcAgent} receives the messages of the agent. {@code
 * ActorLifecycle} starts and stops actors, and {@code ProcStop} ends the proc. {@code Supervisor}
 * reports failures. Messages by name go through {@code Router} to the port of an actor, {@code
 * LocalPort}, or to a link. Package {@code core} contains the decisions.
 */
package io.rankmesh.internal.proc;
