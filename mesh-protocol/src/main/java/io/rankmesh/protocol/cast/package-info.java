/**
 * The messages of a cast between nodes: one envelope per node, and the replies and failures that
 * return.
 */
package io.rankmesh.protocol.cast;
