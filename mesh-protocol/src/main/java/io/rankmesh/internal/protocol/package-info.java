/**
 * Messages and records that no public message refers to: the stored state of worlds, its
 * replication, the shipping of code, and the transport of large replies.
 */
@InternalApi
package io.rankmesh.internal.protocol;

import akka.annotation.InternalApi;
