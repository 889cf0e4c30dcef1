/**
 * The client of the control plane, on every node that uses the mesh.
 *
 * <p>{@link io.rankmesh.internal.client.ControlPlaneClient} sends requests. A {@link
 * io.rankmesh.internal.client.WorldSubscription} receives state. It feeds an {@link
 * io.rankmesh.internal.client.EventStream}, or the {@link io.rankmesh.internal.client.WorldWatch}
 * that holds this client's only copy of a world.
 *
 * <p>{@link io.rankmesh.internal.client.WorldWaiter} is the one actor that waits for a world. What
 * it waits for is a {@link io.rankmesh.internal.client.Goal}, which is plain Java.
 */
@InternalApi
package io.rankmesh.internal.client;

import akka.annotation.InternalApi;
