/**
 * How a function reaches a rank, and what it finds there: its classes, and the state of the rank.
 */
@InternalApi
package io.rankmesh.internal.compute.closure;

import akka.annotation.InternalApi;
