package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.proc.ProcMessage.FindMember;

/**
 * Reply to {@link FindMember}: the state of the endpoint at which a member of an actor mesh
 * receives the data of its collectives.
 */
@JsonTypeName("endpoint-state")
public sealed interface EndpointState extends ProtocolMessage {
  /** The proc knows no such actor. */
  @JsonTypeName("endpoint-state.not-spawned")
  record NotSpawned() implements EndpointState {}

  /** The actor is running, and has not opened the endpoint yet. */
  @JsonTypeName("endpoint-state.not-open")
  record NotOpen() implements EndpointState {}

  /**
   * The endpoint is open.
   *
   * @param address where its node accepts direct connections; empty for a sender on that node
   * @param endpoint the id of the endpoint on its node
   */
  @JsonTypeName("endpoint-state.open")
  record Open(String address, long endpoint) implements EndpointState {}

  /**
   * The endpoint will receive nothing more.
   *
   * @param isFailure false if the actor has closed it, or was stopped
   */
  @JsonTypeName("endpoint-state.gone")
  record Gone(String cause, boolean isFailure) implements EndpointState {}
}
