/**
 * Facilities of the operating system for which the JDK has no direct API: private directories,
 * named pipes, ports outside the ephemeral range, and what Linux reports about processes. This
 * package depends on no other part of the mesh.
 */
@InternalApi
package io.rankmesh.internal.os;

import akka.annotation.InternalApi;
