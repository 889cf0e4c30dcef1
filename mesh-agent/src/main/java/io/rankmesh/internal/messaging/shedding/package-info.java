/**
 * Decides which asks a member skips in an overload. Begin with {@link
 * io.rankmesh.internal.messaging.shedding.LoadShedder}. Times are monotonic, in nanoseconds, and
 * are passed in.
 */
@InternalApi
package io.rankmesh.internal.messaging.shedding;

import akka.annotation.InternalApi;
