/**
 * A subscriber's copy of the control plane's state, like the cache of a Kubernetes informer. Plain
 * Java, without actors or time.
 *
 * <p>{@link io.rankmesh.internal.cache.WorldCache} applies the updates of a subscription. Each one
 * replaces an immutable {@link io.rankmesh.internal.cache.CachedWorld}, and {@link
 * io.rankmesh.internal.cache.WorldDiff} derives the public events from the two states.
 *
 * <p>This package is in mesh-protocol because both sides use it: the control plane keeps such a
 * copy of what it has published. The tests are in mesh-cluster, where they share their fixtures
 * with the client's.
 */
@InternalApi
package io.rankmesh.internal.cache;

import akka.annotation.InternalApi;
