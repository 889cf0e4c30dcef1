package io.rankmesh.protocol.cast;

/**
 * Identifies a cast, so that each node delivers it only once.
 *
 * @param origin unique id of the sender's node
 * @param number increases with every cast from that node
 */
public record CastId(long origin, long number) {}
