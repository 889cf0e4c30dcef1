/**
 * Decides on which hosts the ranks of services run. The {@link
 * io.rankmesh.internal.controlplane.core.service.allocation.Allocator} turns a {@code Snapshot}
 * into a {@code Plan} for each service. It keeps nothing between two calls, reads no clock, and
 * knows nothing of how a plan is carried out.
 *
 * <p>To predict a plan, read in this order:
 *
 * <ol>
 *   <li>{@code model.NodeState} and {@code model.RolloutState}, and the two tables in {@code
 *       rollout.Rollout} that lead to them.
 *   <li>{@code model.Phase}, and {@code Allocator}, which runs the phases.
 *   <li>{@code rules.Rules}, which says whether a rank may start or move, and {@code
 *       rules.Preferences}, which says where to.
 * </ol>
 *
 * <p>The other classes of this package are the searches of the phases. They propose moves that
 * serve their goal, and leave every condition on a move to the rules. {@code Cleanup} looks at the
 * finished plan.
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.service.allocation;

import akka.annotation.InternalApi;
