/** Runs one function on all ranks, and again after the loss of a rank. */
@InternalApi
package io.rankmesh.internal.compute.job;

import akka.annotation.InternalApi;
