/**
 * Quorums and leases (docs/adr/quorums-and-leases.md): which nodes are removed when nodes can't
 * reach each other, and how long a host may run ranks that can be restarted elsewhere. {@code
 * ClusterNodes}, {@code LeaseExpiry}, {@code PartitionDecision} and {@code DowningStrategy} make
 * the decisions in plain Java.
 */
@InternalApi
package io.rankmesh.internal.downing;

import akka.annotation.InternalApi;
