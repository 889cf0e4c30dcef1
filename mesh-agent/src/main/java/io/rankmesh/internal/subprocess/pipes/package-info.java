/**
 * The output of child processes: reads their pipes, spools the bytes, and echoes lines to a sink.
 * Memory and disk space are bounded. This package does not start processes and does not depend on
 * Akka.
 */
@InternalApi
package io.rankmesh.internal.subprocess.pipes;

import akka.annotation.InternalApi;
