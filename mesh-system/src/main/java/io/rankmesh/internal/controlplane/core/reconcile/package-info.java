/**
 * Edits the desired state and converges to it.
 *
 * <p>{@code WorldAdmission}, {@code Admission} and {@code Drains} check requests and edit goals.
 * {@code Reconciler} compares each changed rank with its goal, asks {@code Placement} for hosts,
 * and has {@code Launcher} stop and start procs. {@code ChangeTracker} decides the outcome of a
 * change.
 */
package io.rankmesh.internal.controlplane.core.reconcile;
