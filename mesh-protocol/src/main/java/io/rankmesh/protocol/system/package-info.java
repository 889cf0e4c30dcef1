/**
 * The messages that the control plane receives, and its replies: joins, worlds, snapshots, stops,
 * supervision and events.
 *
 * <pre>{@code
 * TestSystemActor system = TestSystemActor.spawn(kit);
 * TestProbe<SystemSnapshot> caller = kit.createTestProbe();
 * system.ref().tell(new SystemMessage.Snapshot(SnapshotFilter.all(), caller.ref()));
 * SystemSnapshot snapshot = caller.receiveMessage();
 * }</pre>
 *
 * <p>{@link io.rankmesh.protocol.system.SystemMessage} is the supertype of all messages that
 * SystemActor handles.
 */
@ApiMayChange
package io.rankmesh.protocol.system;

import akka.annotation.ApiMayChange;
