package io.rankmesh.service;

import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Optional;

/**
 * A node that has declared a service, and may run its ranks.
 *
 * @param node its Akka address
 * @param zone its host label {@code zone}
 * @param version its {@code akka.cluster.app-version}
 * @param rankBytes the memory of the largest shard, as this node has declared it; 0 if it has not
 * @param declaredReplicas the replicas of all shards together, as this node has declared them;
 *     empty if it has declared none
 * @param capacityBytes the memory that the node has for the ranks of all services
 * @param usedBytes the part of that memory which is taken or reserved by ranks of any service
 * @param whyNotReady what the service still needs before the node is ready; empty if nothing
 */
@ApiMayChange
@JsonTypeName("service-node")
public record ServiceNode(
    String node,
    Optional<String> zone,
    String version,
    long rankBytes,
    Optional<Integer> declaredReplicas,
    long capacityBytes,
    long usedBytes,
    Optional<WaitReason> whyNotReady) {

  /** Returns the memory that is left for further ranks. */
  public long freeBytes() {
    return Math.max(0, capacityBytes - usedBytes);
  }
}
