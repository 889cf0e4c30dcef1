/** Fetches the output of ranks from their hosts, and passes it to a consumer as raw bytes. */
package io.rankmesh.internal.output;
