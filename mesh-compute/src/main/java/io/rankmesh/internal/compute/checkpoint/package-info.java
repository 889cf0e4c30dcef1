/** The checkpoints of jobs, and the stored results of maps. */
@InternalApi
package io.rankmesh.internal.compute.checkpoint;

import akka.annotation.InternalApi;
