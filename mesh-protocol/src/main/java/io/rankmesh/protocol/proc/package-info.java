/**
 * The messages that a proc's agent receives, and its replies: lifecycle, spawning, resources,
 * supervision events, addresses and introspection.
 *
 * <p>{@link io.rankmesh.protocol.proc.ProcMessage} is the supertype of all messages that an agent
 * handles.
 */
package io.rankmesh.protocol.proc;
