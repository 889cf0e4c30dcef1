/** Resolves the names of procs to addresses, and notifies procs when an address changes. */
@InternalApi
package io.rankmesh.internal.controlplane.core.routing;

import akka.annotation.InternalApi;
