/**
 * Messages by name: the ports of actors and clients, and the router that delivers a message locally
 * or passes it to a link.
 */
package io.rankmesh.internal.proc.messaging;
