package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Optional;

/** The control plane's reply to {@code SystemMessage.UpsertWorld}, a request to create a world. */
@JsonTypeName("upsert-world-reply")
public sealed interface UpsertWorldReply extends ProtocolMessage {
  /** The world was created, and its procs are being started. */
  @JsonTypeName("upsert-world-reply.accepted")
  record Accepted(WorldId world) implements UpsertWorldReply {}

  /** The request was refused and changed nothing. */
  @JsonTypeName("upsert-world-reply.refused")
  record Refused(Refusal refusal) implements UpsertWorldReply {}

  /**
   * The request was refused, because its name belongs to a world that stops with its creator. A
   * later request succeeds if that creator has died.
   *
   * @param silence time since the creator has renewed its subscription; empty if it is known to be
   *     gone
   */
  @JsonTypeName("upsert-world-reply.name-taken")
  record NameTaken(Refusal refusal, Optional<Duration> silence) implements UpsertWorldReply {}
}
