/** Samples the resource usage of the procs of a host, off the thread of the host's agent. */
package io.rankmesh.internal.host.usage;
