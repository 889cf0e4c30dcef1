/**
 * The messages of a cast between nodes: one envelope per node. Replies that can be combined return
 * the same way, as one reply per branch of the tree.
 */
package io.rankmesh.protocol.cast;
