package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of one rank: where it was scheduled, whether its process runs, and who joined.
 *
 * @param start number of the newest start; joins and reports of older starts are ignored
 * @param host the host that was asked to start the rank; empty for a proc that joined by itself
 */
public record ProcSlot(ProcId proc, long start, Optional<HostNode> host, Stage stage) {
  /** Start number of a new rank that has not been started yet. */
  public static final long NEVER = 0;

  public static final String NO_HOST = "waiting for a host";

  /** The progress of the rank. */
  public sealed interface Stage {
    /** Returns a description for errors that list the state of each rank. */
    String doing();
  }

  /** A host was asked to start the rank. */
  public record Scheduled(String hostNode, String doing) implements Stage {
    public Scheduled(String hostNode) {
      this(hostNode, "scheduled on " + hostNode + ", no process reported yet");
    }
  }

  /** The process of the rank is running. */
  public record Started(String hostNode, long pid) implements Stage {
    @Override
    public String doing() {
      return "started as pid " + pid + " on " + hostNode + ", not joined yet";
    }
  }

  /** The agent of the proc has joined. */
  record Joined(JoinRequest request) implements Stage {
    @Override
    public String doing() {
      return "joined from " + request.node() + " as pid " + request.pid();
    }
  }

  /** The rank is new, or was stopped on request, and waits to start. */
  public record Stopped() implements Stage {
    @Override
    public String doing() {
      return NO_HOST;
    }
  }

  /** The program of the rank had completed before the failover. */
  public record Completed() implements Stage {
    @Override
    public String doing() {
      return "has completed";
    }
  }

  /** The proc had joined the previous control plane and is expected to join this one. */
  public record Assumed() implements Stage {
    @Override
    public String doing() {
      return "has not rejoined since the control plane failover";
    }
  }

  /**
   * The proc was lost before it joined this control plane.
   *
   * @param hadJoined whether it had joined the previous control plane
   */
  public record Lost(ProcHealth health, boolean hadJoined) implements Stage {
    @Override
    public String doing() {
      return (hadJoined ? "lost: it " : "lost before it joined: it ") + health;
    }
  }

  public ProcSlot at(Stage next) {
    return new ProcSlot(proc, start, host, next);
  }

  /** Returns the proc that has joined, if any. */
  public Optional<JoinRequest> joined() {
    return stage instanceof Joined joined ? Optional.of(joined.request()) : Optional.empty();
  }

  /** Returns whether the proc has joined from its host's own JVM. */
  public boolean isInsideHost() {
    return host.isPresent()
        && joined().filter(proc -> proc.ownNode().equals(host.get().clusterNode())).isPresent();
  }

  public boolean isLost() {
    return stage instanceof Lost;
  }

  public boolean isStopped() {
    return stage instanceof Stopped;
  }

  public boolean hasCompleted() {
    return stage instanceof Completed;
  }

  /** Returns the request to join on behalf of a started program whose agent can't. */
  public Optional<JoinRequest> lateJoin() {
    return host.filter(its -> stage instanceof Started)
        .map(
            its ->
                new JoinRequest(
                    proc,
                    new Incarnation(start, its.incarnation().nodeUid()),
                    its.node(),
                    ((Started) stage).pid(),
                    its.agent(),
                    Labels.none(),
                    ProcLifecycle.MANAGED_BY_SYSTEM));
  }

  public boolean isAssumed() {
    return stage instanceof Assumed;
  }

  /** Returns the failure of this start. */
  public RankFailure failure(ProcHealth health, Instant now) {
    return RankFailure.ofProc(proc, health, now, node(), pid());
  }

  /** Returns the failure of an actor on this proc. */
  public RankFailure failure(ActorSupervisionEvent event) {
    StackTrace thrown =
        event.cause() instanceof ActorSupervisionEvent.Cause.Failed failed
            ? new StackTrace(failed.error(), StackTrace.frame(failed.stackTrace()))
            : new StackTrace(event.cause().toString(), Optional.empty());
    return RankFailure.ofActor(event.actor(), thrown, event.occurredAt(), node(), pid());
  }

  private String node() {
    return joined().map(JoinRequest::node).or(() -> host.map(HostNode::node)).orElse("");
  }

  /** Returns the process ID, or 0 if no process has been reported. */
  private long pid() {
    return stage instanceof Started started
        ? started.pid()
        : joined().map(JoinRequest::pid).orElse(0L);
  }

  /** Returns whether this incarnation of the proc has joined and is the newest one of the rank. */
  public boolean isJoinOf(ProcSupervisionState proc) {
    return joined().filter(joined -> joined.incarnation().equals(proc.incarnation())).isPresent();
  }
}
