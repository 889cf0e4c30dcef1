/**
 * Envelopes that carry messages to ports by name, addresses of procs, and statistics of links.
 *
 * <p>This package contains only data formats. The routers are part of the agents.
 */
package io.rankmesh.protocol.routing;
