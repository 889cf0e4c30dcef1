/**
 * The messages that ship code between nodes: from a client to the control plane nodes, and from
 * there to hosts. The receiver pulls one piece at a time.
 */
package io.rankmesh.protocol.code;
