/** Resolves the names of procs to addresses, and notifies procs when an address changes. */
package io.rankmesh.internal.controlplane.core.routing;
