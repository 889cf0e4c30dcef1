/** Fetches the output of ranks from their hosts, and passes it to a consumer as raw bytes. */
@InternalApi
package io.rankmesh.internal.outputreader;

import akka.annotation.InternalApi;
