/**
 * Runs Akka's Cluster Bootstrap in the mesh's own programs (docs/adr/0023), through its public
 * extension points. Code that needs no Akka Management belongs in mesh-cluster.
 */
@InternalApi
package io.rankmesh.internal.bootstrap;

import akka.annotation.InternalApi;
