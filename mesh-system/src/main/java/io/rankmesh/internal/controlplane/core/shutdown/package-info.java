/** Stops worlds and the whole system, and collects the outcome from procs and hosts. */
package io.rankmesh.internal.controlplane.core.shutdown;
