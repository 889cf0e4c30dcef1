/**
 * The decisions of the control plane, in plain Java without Akka.
 *
 * <p>{@link io.rankmesh.internal.controlplane.core.Worlds} is the entry point. Each call takes an
 * input and the current time, and returns the reply. {@link
 * io.rankmesh.internal.controlplane.core.DurableCommits} stores the changes before SystemActor runs
 * each {@link io.rankmesh.internal.controlplane.core.state.Effect} and sends the reply.
 *
 * <p>Where each decision is made:
 *
 * <ul>
 *   <li>which world is accepted, which host runs which ranks, and where a lost rank is restarted:
 *       RankPlacement
 *   <li>which procs may join: Joining
 *   <li>what the loss of a process, a node or an actor means: Supervision
 *   <li>whether a world is LIVE, and when it is evicted: Evictions
 *   <li>how worlds and the system stop: Shutdowns
 *   <li>who is notified of addresses: Routing
 *   <li>what the next control plane restores, and how it continues: TakeOver
 * </ul>
 */
package io.rankmesh.internal.controlplane.core;
