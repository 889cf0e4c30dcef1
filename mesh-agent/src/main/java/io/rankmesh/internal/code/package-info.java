/**
 * Application code, which is shipped as jars from a client to the control plane nodes, and from
 * there to hosts.
 *
 * <p>{@link io.rankmesh.internal.code.ContentStore} keeps jars on the disk of a node. {@link
 * io.rankmesh.internal.code.CodeAgent} downloads them from other nodes and serves them. {@link
 * io.rankmesh.internal.code.ApplicationClassPath} is the code that a host already has.
 */
@InternalApi
package io.rankmesh.internal.code;

import akka.annotation.InternalApi;
