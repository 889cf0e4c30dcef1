package io.rankmesh.protocol.system;

import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Optional;

/** The control plane's reply to {@code SystemMessage.UpsertWorld}, a request to create a world. */
public sealed interface UpsertWorldReply extends ProtocolMessage {
  /** The world was created, and its procs are being started. */
  record Accepted(WorldId world) implements UpsertWorldReply {}

  /** The request was refused and changed nothing. */
  record Refused(Refusal refusal) implements UpsertWorldReply {}

  /**
   * The request was refused, because its name belongs to a world that stops with its creator. A
   * later request succeeds if that creator has died.
   *
   * @param silence time since the creator has renewed its subscription; empty if it is known to be
   *     gone
   */
  record NameTaken(Refusal refusal, Optional<Duration> silence) implements UpsertWorldReply {}
}
