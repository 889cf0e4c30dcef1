/**
 * The state of the procs that a host has started, in plain Java without Akka or processes.
 *
 * <p>This package does not start processes, send signals or block.
 */
@InternalApi
package io.rankmesh.internal.host.core;

import akka.annotation.InternalApi;
