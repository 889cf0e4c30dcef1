package io.rankmesh.internal.cast;

import io.rankmesh.topology.ValueOverlay;

/**
 * The members of an actor mesh that run on one node.
 *
 * @param node address, {@code akka://mesh@host:port}
 * @param members their ranks, each with the start number of its proc's incarnation
 */
public record NodeMembers(String node, ValueOverlay<Long> members) {}
