/**
 * What hosts and procs report about themselves: their stacks, links and use of resources. The
 * {@code mesh} command and the web page show these immutable records.
 */
@InternalApi
package io.rankmesh.internal.diagnostics;

import akka.annotation.InternalApi;
