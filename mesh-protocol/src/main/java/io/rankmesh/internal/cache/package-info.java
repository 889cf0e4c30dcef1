/**
 * A subscriber's copy of the control plane's state, like the cache of a Kubernetes informer. Plain
 * Java, without actors or time.
 *
 * <p>{@link io.rankmesh.internal.cache.WorldCache} applies the updates of a subscription. Each one
 * replaces an immutable {@link io.rankmesh.internal.cache.CachedWorld}, and {@link
 * io.rankmesh.internal.cache.WorldDiff} derives the public events from the two states.
 */
@InternalApi
package io.rankmesh.internal.cache;

import akka.annotation.InternalApi;
