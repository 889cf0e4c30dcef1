package io.rankmesh.protocol.host;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * One incarnation of a cluster node. Another node may come up at the same address later.
 *
 * @param address such as {@code akka://mesh@127.0.0.1:25520}
 * @param uid the unique id of its actor system
 */
@JsonTypeName("cluster-node")
public record ClusterNode(String address, long uid) {
  @Override
  public String toString() {
    return address;
  }
}
