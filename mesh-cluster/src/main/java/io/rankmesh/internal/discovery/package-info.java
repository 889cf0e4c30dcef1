/**
 * How the mesh's own programs enter a cluster (docs/adr/forming-a-cluster.md). Akka's seed node
 * process and Cluster Bootstrap do the joining. This package selects the nodes that they contact,
 * and reports why a node waits. Code that needs Akka Management belongs in mesh-bootstrap.
 */
@InternalApi
package io.rankmesh.internal.discovery;

import akka.annotation.InternalApi;
