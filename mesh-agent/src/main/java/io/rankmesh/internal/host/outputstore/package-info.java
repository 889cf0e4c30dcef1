/**
 * Keeps the output of a host's processes, and serves it to clients. It neither starts nor stops
 * processes.
 */
@InternalApi
package io.rankmesh.internal.host.outputstore;

import akka.annotation.InternalApi;
