/**
 * Runs Akka's Cluster Bootstrap in the mesh's own programs (docs/adr/forming-a-cluster.md), through
 * its public extension points. Code that needs no Akka Management belongs in mesh-cluster.
 */
@InternalApi
package io.rankmesh.internal.bootstrap;

import akka.annotation.InternalApi;
