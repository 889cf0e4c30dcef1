/** Stops worlds and the whole system, and collects the outcome from procs and hosts. */
@InternalApi
package io.rankmesh.internal.controlplane.core.shutdown;

import akka.annotation.InternalApi;
