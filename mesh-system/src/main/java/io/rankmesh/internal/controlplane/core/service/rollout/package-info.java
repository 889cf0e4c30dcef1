/**
 * Tells good releases and nodes from bad ones, so that a broken release stalls its rollout, and a
 * broken shard does not.
 *
 * <ol>
 *   <li>Before a plan, {@code Rollout} gives each node one state, and the cluster one. {@code
 *       Blame} decides for it whether a fault is the node's or the shard's.
 *   <li>In the plan, {@code Trials} gives ranks to the nodes that have to be tested.
 *   <li>After the plan, {@code Readiness} decides which nodes have passed.
 * </ol>
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.service.rollout;

import akka.annotation.InternalApi;
