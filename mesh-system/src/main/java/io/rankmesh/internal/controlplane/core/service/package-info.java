/**
 * Creates the worlds of services, and starts and moves their ranks.
 *
 * <ol>
 *   <li>{@code Services} records what hosts declare, creates a world for each service, and begins a
 *       round of planning after each change.
 *   <li>{@code AllocatorInput} describes the cluster to the package {@code allocation}, which
 *       decides where each replica runs, with the help of {@code model}, {@code rollout} and {@code
 *       rules}.
 *   <li>{@code ServiceMoves} carries out that plan. {@code Switches} decides when an old member
 *       stops, and {@code Deletions} when a host deletes files. Both wait for {@code Confirmations}
 *       from the hosts concerned.
 * </ol>
 *
 * <p>The rest of the control plane sees a service only through its {@code ServiceWorkload}.
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.service;

import akka.annotation.InternalApi;
