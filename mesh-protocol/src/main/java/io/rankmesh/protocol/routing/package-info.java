/**
 * The envelope of every application message, its content, and what its sender gets back.
 *
 * <p>This package contains only data formats. The router is part of {@code mesh-agent}.
 */
package io.rankmesh.protocol.routing;
