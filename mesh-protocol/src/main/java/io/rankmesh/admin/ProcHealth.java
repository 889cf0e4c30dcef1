package io.rankmesh.admin;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.topology.ProcId;
import java.util.Optional;

/**
 * The health of a proc as known to the control plane. The text form continues a sentence that
 * starts with the proc's name.
 */
@JsonTypeName("proc-health")
public sealed interface ProcHealth {
  /** Returns whether the proc was stopped by a restart, move or drain, which is not a failure. */
  default boolean isStoppedOnRequest() {
    return this instanceof Restarting;
  }

  /**
   * Returns whether the mesh has given up on the proc because it or its host was silent. The proc
   * has not crashed, so its loss counts toward no restart limit.
   */
  default boolean isLostToSilence() {
    if (this instanceof Exited exited) {
      return exited.exit().outcome() instanceof Outcome.LeaseExpired
          || exited.exit().outcome() instanceof Outcome.Unresponsive;
    }
    return this instanceof ConnectionFailure
        || (this instanceof Expired expired && expired.wasSilent());
  }

  /** Returns why the proc could not be started, if that is how it has ended. */
  default Optional<ProcExit.Outcome.NotStarted> notStarted() {
    return this instanceof Exited exited
            && exited.exit().outcome() instanceof ProcExit.Outcome.NotStarted outcome
        ? Optional.of(outcome)
        : Optional.empty();
  }

  /** Returns whether the proc will not reply again. An unreachable proc may still reply. */
  default boolean hasEnded() {
    return !(this instanceof Alive || this instanceof Unreachable);
  }

  /** Returns the node of the proc's host if that is unreachable, was removed, or has shut down. */
  default Optional<String> lostHost() {
    if (this instanceof Exited exited
        && exited.exit().outcome() instanceof Outcome.HostShutDown shutDown) {
      return Optional.of(shutDown.host());
    }
    if (this instanceof Unreachable unreachable) {
      return unreachable.host();
    }
    return this instanceof Expired expired ? expired.host() : Optional.empty();
  }

  /**
   * Returns why messages to a proc that has terminated with this health are undeliverable.
   *
   * @hidden
   */
  @InternalApi
  default ProcLost loss(ProcId proc) {
    return new ProcLost(proc, summary(), isStoppedOnRequest());
  }

  /** Returns the text form without the standard error of an exited process. */
  default String summary() {
    return this instanceof Exited exited ? exited.exit().outcome().toString() : toString();
  }

  /**
   * Returns whether the proc's host has seen its process exit, so that it certainly does not run.
   */
  default boolean hasExited() {
    return this instanceof Exited exited
        && (exited.exit().outcome() instanceof Outcome.Exited
            || exited.exit().outcome() instanceof Outcome.Signaled
            || exited.exit().outcome() instanceof Outcome.OutOfMemory
            || exited.exit().outcome() instanceof Outcome.Failing
            || exited.exit().outcome() instanceof Outcome.Hung
            || exited.exit().outcome() instanceof Outcome.HostShutDown
            || exited.exit().outcome() instanceof Outcome.Unresponsive
            || exited.exit().outcome() instanceof Outcome.LeaseExpired
            || exited.exit().outcome() instanceof Outcome.Forgotten);
  }

  /** The proc has joined, and no problem is known. */
  @JsonTypeName("health.alive")
  record Alive() implements ProcHealth {
    @Override
    public String toString() {
      return "is alive";
    }
  }

  /**
   * The proc does not respond. It may still be running, and may become {@link Alive} again.
   *
   * @param host the node of the proc's host, if the host is the cause; empty if only the proc is
   *     affected
   */
  @JsonTypeName("health.unreachable")
  record Unreachable(Optional<String> host) implements ProcHealth {
    /** Creates the health of a proc whose host is not the cause. */
    public Unreachable() {
      this(Optional.empty());
    }

    @Override
    public String toString() {
      return "is unreachable: its "
          + host.map(node -> "host " + Addresses.hostAndPort(node)).orElse("node")
          + " does not respond";
    }
  }

  /**
   * The node of the proc was downed or removed, and cannot return.
   *
   * @param host the node of the proc's host, if the host is the cause; empty if only the proc is
   *     affected
   * @param wasSilent whether the mesh has waited for the node, rather than learned of its exit
   */
  @JsonTypeName("health.expired")
  record Expired(Optional<String> host, boolean wasSilent) implements ProcHealth {
    /** Creates the health of a proc whose node has exited. */
    public Expired(Optional<String> host) {
      this(host, false);
    }

    /** Creates the health of a proc whose host is not the cause. */
    public Expired() {
      this(Optional.empty());
    }

    @Override
    public String toString() {
      return "was on "
          + host.map(node -> "host " + Addresses.hostAndPort(node) + ", which")
              .orElse("a node that")
          + " was removed from the cluster";
    }
  }

  /**
   * The proc has ended without a known cause of its own, and a newer incarnation replaces it.
   * Either all ranks restart because another rank has failed, or the client missed the loss while
   * the control plane was unreachable.
   */
  @JsonTypeName("health.superseded")
  record Superseded() implements ProcHealth {
    @Override
    public String toString() {
      return "has ended, and a newer incarnation replaces it";
    }
  }

  /** The control plane has given up waiting for the proc, for the given reason. */
  @JsonTypeName("health.connection-failure")
  record ConnectionFailure(String why) implements ProcHealth {
    @Override
    public String toString() {
      return "is unreachable: " + why;
    }
  }

  /** The program of the proc has exited with code 0, which is not a failure. */
  @JsonTypeName("health.completed")
  record Completed() implements ProcHealth {
    @Override
    public String toString() {
      return "has completed";
    }
  }

  /** The proc was stopped on request and is being restarted, on this host or another one. */
  @JsonTypeName("health.restarting")
  record Restarting() implements ProcHealth {
    @Override
    public String toString() {
      return "was stopped on request and is restarting";
    }
  }

  /**
   * The proc ran until the stop of its world began. This health occurs only in worlds that are
   * stopping or have terminated, and is not a failure.
   *
   * <p>A proc that crashes or loses its host during the stop also has this health, unless its world
   * was already unhealthy after a failure. Then the loss is reported, because it may be the root
   * cause.
   */
  @JsonTypeName("health.stopped")
  record Stopped() implements ProcHealth {
    @Override
    public String toString() {
      return "was stopped with its world";
    }
  }

  /** The process of the proc has exited. */
  @JsonTypeName("health.exited")
  record Exited(ProcExit exit) implements ProcHealth {
    @Override
    public String toString() {
      return exit.toString();
    }
  }
}
