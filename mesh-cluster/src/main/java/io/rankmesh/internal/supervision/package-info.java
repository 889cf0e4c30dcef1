/**
 * Supervision of actor meshes on their owner's node. {@link
 * io.rankmesh.internal.supervision.MemberSpawner} starts the members, {@link
 * io.rankmesh.internal.supervision.MeshSupervisor} sends them keepalives and receives their
 * failures, and {@link io.rankmesh.internal.supervision.MeshSupervision} decides what to do about
 * them.
 */
@InternalApi
package io.rankmesh.internal.supervision;

import akka.annotation.InternalApi;
