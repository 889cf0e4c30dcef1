/** Runs the items of a map on whichever ranks are free. */
@InternalApi
package io.rankmesh.internal.compute.task;

import akka.annotation.InternalApi;
