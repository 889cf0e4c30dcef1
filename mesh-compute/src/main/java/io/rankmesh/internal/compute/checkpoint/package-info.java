/** The checkpoints of jobs, and the stored results of {@code Compute.map} calls. */
@InternalApi
package io.rankmesh.internal.compute.checkpoint;

import akka.annotation.InternalApi;
