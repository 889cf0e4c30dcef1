package io.rankmesh.protocol.cast;

import io.rankmesh.topology.ValueOverlay;
import java.util.List;

/**
 * A node that receives a cast and forwards it to other nodes.
 *
 * @param node address, {@code akka://mesh@host:port}
 * @param members the members on this node, as in {@link CastEnvelope}; empty when it only forwards
 *     the cast
 * @param below the nodes to which this node forwards the cast
 */
public record Branch(String node, ValueOverlay<Long> members, List<Branch> below) {}
