/**
 * Sends a driver's functions and classes to the ranks, and keeps the ranks' RankLocal values
 * between calls.
 */
@InternalApi
package io.rankmesh.internal.compute.closure;

import akka.annotation.InternalApi;
