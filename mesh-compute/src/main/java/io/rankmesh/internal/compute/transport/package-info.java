/**
 * Direct TCP connections between nodes, which carry the data of jobs
 * (docs/adr/direct-connections.md).
 *
 * <p>A connection carries frames from the node that has opened it, and replies in the other
 * direction. All numbers are big-endian.
 *
 * <pre>
 * opening: the token of the listener (16 bytes), and then the TLS handshake, if Artery has one
 * frame:   id of the receiver (long), id of the sender (long), length (int), bytes,
 *          type of the elements or -1 (byte), and then their count (int) and the elements
 * reply:   number of frames handled (long), length or error (int), response to the last frame
 * </pre>
 *
 * <p>{@code Bodies} writes the bytes, elements and responses. Between two JVMs on one machine,
 * large ones pass through shared memory.
 */
@InternalApi
package io.rankmesh.internal.compute.transport;

import akka.annotation.InternalApi;
