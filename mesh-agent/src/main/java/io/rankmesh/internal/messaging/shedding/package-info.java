/**
 * Decides which asks a member skips in an overload. Begin with {@link
 * io.rankmesh.internal.messaging.shedding.LoadShedder}. Times are monotonic, in nanoseconds, and
 * are passed in.
 */
@NullMarked
package io.rankmesh.internal.messaging.shedding;

import org.jspecify.annotations.NullMarked;
