/**
 * Application code, which is shipped as jars from a client to the control plane nodes, and from
 * there to hosts.
 *
 * <p>{@link io.rankmesh.internal.code.ContentStore} keeps jars on the disk of a node. {@link
 * io.rankmesh.internal.code.CodeAgent} downloads them from other nodes and serves them.
 */
package io.rankmesh.internal.code;
