/** Samples the resource usage of the procs of a host, off the thread of the host's agent. */
@InternalApi
package io.rankmesh.internal.host.usage;

import akka.annotation.InternalApi;
