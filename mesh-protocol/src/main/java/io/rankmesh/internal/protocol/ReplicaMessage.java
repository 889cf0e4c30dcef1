package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.protocol.routing.Payload;
import java.util.Map;
import java.util.Optional;

/**
 * The messages with which the control plane's nodes replicate their store. A request is repeated
 * until it has a reply, and a repetition changes nothing. Messages from non-members are ignored.
 */
public sealed interface ReplicaMessage extends ProtocolMessage {
  ClusterNode from();

  /** A serialized value. Its version saves the transfer and decoding of one that is known. */
  record Value(RecordVersion version, Payload content) {}

  /** Requests a value, if it may add to the {@code known} one. The reply is a {@link Reply}. */
  record Read(ClusterNode from, long round, String name, RecordVersion known)
      implements ReplicaMessage {}

  /** Merges a value. The {@link Reply} is sent when the result is on the disk. */
  record Write(ClusterNode from, long round, String name, Value value) implements ReplicaMessage {}

  /** Requests the values that are newer than these, each as a {@link Reply} of round 0. */
  record Gossip(ClusterNode from, Map<String, RecordVersion> known) implements ReplicaMessage {}

  /** Confirms a request, with the value if the receiver may lack it. */
  record Reply(ClusterNode from, long round, String name, Optional<Value> value)
      implements ReplicaMessage {}
}
