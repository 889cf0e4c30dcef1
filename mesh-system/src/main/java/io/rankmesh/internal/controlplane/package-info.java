/**
 * The parts of SystemActor, and its interfaces to the cluster.
 *
 * <p>Actors here receive messages, pass them to {@link
 * io.rankmesh.internal.controlplane.core.Worlds} for a decision and run the resulting effects.
 * Nothing here depends on Akka Cluster; {@link io.rankmesh.internal.controlplane.Membership} hides
 * it.
 */
@InternalApi
package io.rankmesh.internal.controlplane;

import akka.annotation.InternalApi;
