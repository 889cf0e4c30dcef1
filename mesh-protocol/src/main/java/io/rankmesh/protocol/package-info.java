/**
 * All messages between the parts of a mesh.
 *
 * <p>Applications send these messages only in tests, to the fixtures of the test kit:
 *
 * <pre>{@code
 * TestSystemActor system = TestSystemActor.spawn(kit);
 * TestProbe<SystemSnapshot> caller = kit.createTestProbe();
 * system.ref().tell(new SystemMessage.Snapshot(SnapshotFilter.all(), caller.ref()));
 * SystemSnapshot snapshot = caller.receiveMessage();
 * }</pre>
 *
 * <p>The packages {@code system}, {@code host} and {@code proc} contain the messages that the
 * control plane, a host and a proc <em>receive</em>, with their replies. {@code routing} contains
 * the envelopes. This package contains no decisions, blocking calls or I/O.
 */
@ApiMayChange
package io.rankmesh.protocol;

import akka.annotation.ApiMayChange;
