/** Decides which host runs which rank: at creation, and for restarts, moves, drains and resizes. */
package io.rankmesh.internal.controlplane.core.reconcile;
