/**
 * Implements {@code Compute.map}, which applies a function to each item on whichever rank is free.
 */
@InternalApi
package io.rankmesh.internal.compute.task;

import akka.annotation.InternalApi;
