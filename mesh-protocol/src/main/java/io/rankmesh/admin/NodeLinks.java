package io.rankmesh.admin;

import io.rankmesh.actor.MeshSerializable;
import java.util.List;

/**
 * The links from a node to other nodes.
 *
 * @param node address of the node; all procs in one process share its links
 * @param links ordered by address of the other node
 * @param lost envelopes that could not be delivered or returned to a sender
 */
public record NodeLinks(String node, List<LinkStats> links, long lost)
    implements MeshSerializable {}
