/**
 * The client of the control plane, on every node that uses the mesh.
 *
 * <p>{@link io.rankmesh.internal.client.ControlPlaneClient} sends requests. {@link
 * io.rankmesh.internal.client.WorldSubscription} receives events and applies them to a {@link
 * io.rankmesh.internal.client.WorldView}; it serves {@link io.rankmesh.internal.client.EventStream}
 * and the {@link io.rankmesh.internal.client.WorldWatch} of each world in use.
 *
 * <p>{@link io.rankmesh.internal.client.WorldWaiter} is the one actor that waits for a world. What
 * it waits for is a {@link io.rankmesh.internal.client.Goal}, which is plain Java.
 */
package io.rankmesh.internal.client;
