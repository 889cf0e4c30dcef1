/**
 * Quorums and leases (docs/adr/0008): which nodes are removed when nodes can't reach each other,
 * and how long a host may run ranks that can be restarted elsewhere. {@code Roster}, {@code Lease},
 * {@code PartitionDecision} and {@code DowningStrategy} make the decisions in plain Java.
 */
package io.rankmesh.internal.downing;
