package io.rankmesh.admin;

/**
 * The version of a control plane node or host, for tracking an upgrade.
 *
 * @param node address of the cluster node, {@code akka://mesh@10.0.0.1:25520}
 * @param isControlPlane whether the node belongs to the control plane; otherwise it is a host
 * @param version the version of the mesh, or the {@code akka.cluster.app-version} of an application
 *     that embeds the node
 */
public record NodeVersion(String node, boolean isControlPlane, String version) {}
