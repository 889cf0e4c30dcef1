/**
 * Starts, monitors and terminates the processes of procs, and ensures that none outlives its host
 * or its lease.
 *
 * <p>The output of a child is always read, and its exit is reported exactly once. A child detects
 * the exit of its host by EOF on its standard input. This package does not depend on Akka. The
 * host's agent decides which procs run and how to handle failures.
 */
@InternalApi
package io.rankmesh.internal.subprocess;

import akka.annotation.InternalApi;
