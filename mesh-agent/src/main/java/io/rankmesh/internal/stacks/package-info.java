/**
 * Analyzes what the ranks of a world are doing: who waits for whom, deadlocks and outliers. Hosts,
 * the client and the tools share this analysis. Plain Java without Akka.
 */
@InternalApi
package io.rankmesh.internal.stacks;

import akka.annotation.InternalApi;
