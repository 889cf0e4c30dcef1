/**
 * Starts the components of a cluster node according to its roles: control plane, host, proc or
 * client. Contains the entry point of procs with their own JVM.
 *
 * <p>This package connects the components to Akka Cluster. It makes no decisions about worlds.
 */
@InternalApi
package io.rankmesh.internal.launch;

import akka.annotation.InternalApi;
