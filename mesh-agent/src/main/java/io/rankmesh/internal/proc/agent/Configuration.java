package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import java.util.Optional;

/** The configuration of a proc's agent. A proc can be configured only once. */
public final class Configuration {
  private final ProcId proc;
  private final ProcMode mode;
  private Optional<Configure> configure = Optional.empty();

  public Configuration(ProcId proc, ProcMode mode) {
    this.proc = proc;
    this.mode = mode;
  }

  /** Configures the proc, or returns the reason for the refusal. */
  public Optional<Refusal> accept(Configure message) {
    if (mode == ProcMode.JOINING) {
      return Optional.of(
          refusal("it was started with its proc and can't be configured", "spawn actors on it"));
    }
    if (configure.isPresent()) {
      String why = "it is already configured, with rank " + configure.get().rank();
      return Optional.of(refusal(why, "use it as is"));
    }
    configure = Optional.of(message);
    return Optional.empty();
  }

  /** Returns the reply to a Status request. */
  public ConfigureReply status() {
    if (configure.isPresent()) {
      return new ConfigureReply.Configured(configure.get().rank());
    }
    return new ConfigureReply.NotConfigured(
        mode == ProcMode.JOINING
            ? refusal("it was started with its proc and never configured", "ask for a snapshot")
            : refusal("it is not configured yet", "send it Configure"));
  }

  /** Returns false while the proc is waiting for its Configure message. */
  boolean isComplete() {
    return mode == ProcMode.JOINING || configure.isPresent();
  }

  /** Returns the configured rank, or the rank of the proc if none is configured. */
  public Rank rank() {
    return configure.map(Configure::rank).orElse(proc.rank());
  }

  /** Returns whether supervision events are recorded. The default is true. */
  boolean records() {
    return configure.map(Configure::recordSupervisionEvents).orElse(true);
  }

  Optional<ActorRef<ActorSupervisionEvent>> supervisor() {
    return configure.flatMap(Configure::supervisor);
  }

  private Refusal refusal(String reason, String next) {
    return new Refusal("agent of proc " + proc, reason, next);
  }
}
