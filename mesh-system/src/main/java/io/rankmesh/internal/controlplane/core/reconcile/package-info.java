/**
 * Edits the desired state and converges to it.
 *
 * <p>{@code WorldAdmission}, {@code Admission} and {@code Drains} check requests and edit goals.
 * {@code Reconciler} compares each changed rank with its goal, asks {@code Placement} for hosts,
 * and has {@code Launcher} stop and start procs. {@code ChangeTracker} decides the outcome of a
 * change.
 *
 * <p>{@code Services} creates the worlds of services. {@code ServiceMoves} starts and moves their
 * ranks as the package {@code allocation} plans it. {@code Switches} stops the old members, after
 * {@code Confirmations} from the hosts concerned.
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.reconcile;

import akka.annotation.InternalApi;
