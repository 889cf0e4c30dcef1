/**
 * Starts processes as the user's shell would, although a JVM is in between: with the same
 * arguments, environment and limits. Unpacks nested jars for the class path of a JVM, and keeps its
 * log provider. Hosts and the command line share this package. It does not depend on Akka.
 */
@InternalApi
package io.rankmesh.internal.shell;

import akka.annotation.InternalApi;
