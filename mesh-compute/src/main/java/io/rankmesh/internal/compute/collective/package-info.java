/** The algorithms of the collectives, and the matching of the messages between ranks. */
@InternalApi
package io.rankmesh.internal.compute.collective;

import akka.annotation.InternalApi;
