/**
 * Services as their callers see them. {@code ServiceClient} knows where the members run. {@code
 * ReplicaBroadcast} asks all replicas, and {@code ReplicaRead} one replica of each shard, which the
 * package {@code core} selects. {@code PreparedLeave} keeps a node that shuts down serving until
 * other nodes have taken over.
 *
 * <p>Three more packages have the rest of a service: {@code controlplane.core.service} places its
 * ranks, {@code host.service} loads them, and {@code proc.service} runs their members.
 */
@InternalApi
package io.rankmesh.internal.service;

import akka.annotation.InternalApi;
