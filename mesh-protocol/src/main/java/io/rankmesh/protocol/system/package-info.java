/**
 * The messages that the control plane receives, and its replies: joins, worlds, snapshots, stops,
 * supervision and events.
 *
 * <p>{@link io.rankmesh.protocol.system.SystemMessage} is the supertype of all messages that
 * SystemActor handles.
 */
package io.rankmesh.protocol.system;
