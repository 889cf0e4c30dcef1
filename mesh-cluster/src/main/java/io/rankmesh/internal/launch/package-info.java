/**
 * Starts the components of a cluster node according to its roles: control plane, host, proc or
 * client. Contains the entry point of procs with their own JVM.
 *
 * <p>This package connects the components to Akka Cluster. It makes no decisions about worlds.
 */
package io.rankmesh.internal.launch;
