/**
 * All messages between the parts of a mesh.
 *
 * <p>The packages {@code system}, {@code host} and {@code proc} contain the messages that the
 * control plane, a host and a proc <em>receive</em>, with their replies. {@code routing} and {@code
 * cast} contain envelopes. This package contains no decisions, blocking calls or I/O.
 */
package io.rankmesh.protocol;
