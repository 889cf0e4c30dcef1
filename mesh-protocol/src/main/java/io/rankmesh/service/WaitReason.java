package io.rankmesh.service;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.settings.Addresses;
import java.util.Optional;

/**
 * Why a rank of a service has no place or can't move yet, or why a node is not ready. Each constant
 * stands for one rule of the control plane.
 */
@ApiMayChange
@JsonTypeName("wait-reason")
public enum WaitReason {
  /** No other node that has declared the service is reachable and staying in the cluster. */
  NO_HOST("no other host is available; start a node that declares the service"),
  /** One replica of the shard needs more memory than any node has for all its services. */
  TOO_LARGE(
      "the shard is larger than any node; raise the heap or mesh.host.service-memory, or use more shards"),
  /** The nodes that could take the rank have too little memory left. */
  NO_ROOM("no host has room; add a node, or raise the heap or mesh.host.service-memory"),
  /** A node will have room when other ranks have left it. */
  FREEING_ROOM("other ranks must first leave the host"),
  /** Each node that could take the rank already has a replica of its shard. */
  REPLICA_ON_HOST("each host already has a replica of the shard; add a node"),
  /** Ranks have recently failed to load or start on the node. */
  FAILED_START("ranks have failed to start on the host; see the log of its node"),
  /** The shard can't load on the node, because a close or deletion there has not returned. */
  CALL_STUCK(
      "a call into the application for this shard has not returned; see the log of its node"),

  /** An update is replacing the nodes, and the new ones keep room for their shares. */
  UPDATE_IN_PROGRESS("an update is replacing the nodes"),
  /** A node has joined within the last {@code mesh.system.rebalance-delay}. */
  NODE_JOINED("a node has just joined, and more may follow (mesh.system.rebalance-delay)"),
  /** The node of the ranks has gone, and they wait for it while other replicas serve. */
  NODE_ABSENT("their node may return; they load elsewhere when the return timeout is up"),
  /** A node is shutting down, and may be running the control plane. */
  NODE_LEAVING("%s is leaving the cluster"),
  /** The current host of the ranks is unreachable, so it would not receive their stop. */
  HOST_UNREACHABLE("%s does not respond"),
  /** The new host of the ranks has yet to show that its members start. */
  HOST_ON_TRIAL("the first member on %s has not served for long enough"),
  /** Another node of the same version has yet to show that this version can run the service. */
  RELEASE_ON_TRIAL("the first member of its version has not served for long enough"),
  /** Ranks that the node must wait for are loading, or have only just started. */
  LOADING("ranks are loading, or have only just started"),
  /** The limit on the ranks that are down at the same time is reached. */
  OTHER_SWITCHES("other ranks are moving, and do not serve yet"),
  /** The ranks are the only ones that serve their shards. */
  LAST_REPLICA("another replica of the shard must serve first"),
  /** The node has not answered the check that precedes each planned stop. */
  UNCONFIRMED("%s has not yet confirmed its state"),
  /** The control plane has a newer Rankmesh, with a rule that this version does not know. */
  @JsonEnumDefaultValue
  UNRECOGNIZED("of a rule that only a newer Rankmesh can show");

  private final String text;

  WaitReason(String text) {
    this.text = text;
  }

  /**
   * Returns the reason as a clause that can follow "because".
   *
   * @param node the node that the reason concerns, if it is known
   * @hidden
   */
  @InternalApi
  public String explanation(Optional<String> node) {
    return text.formatted(node.map(Addresses::hostAndPort).map("node "::concat).orElse("a node"));
  }
}
