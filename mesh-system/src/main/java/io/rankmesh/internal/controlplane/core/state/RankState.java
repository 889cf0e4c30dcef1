package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.PendingRuns;
import java.util.Optional;
import java.util.Set;

/**
 * The state machine of a rank. Its usual life is {@code Pending → Starting → Running}; a planned
 * restart continues with {@code Stopping → Pending}, and a recovery with {@code Lost → Starting}.
 *
 * <p>A new incarnation begins only in {@link Pending} or {@link Lost}, once the previous process is
 * known to have exited. So a rank never runs twice.
 */
public sealed interface RankState {
  /** All legal transitions. Each line says what was observed or decided. */
  Set<Transition> TRANSITIONS =
      Set.of(
          new Transition(Pending.class, Starting.class), // it has a host, and may start
          new Transition(Starting.class, Running.class), // it has joined
          new Transition(Starting.class, Stopping.class), // it is outdated
          new Transition(Starting.class, Lost.class), // it has exited, or its host is gone
          new Transition(Starting.class, Completed.class), // its program has exited with code 0
          new Transition(Starting.class, Unknown.class), // it had joined before a takeover
          new Transition(Running.class, Stopping.class),
          new Transition(Running.class, Lost.class),
          new Transition(Running.class, Completed.class),
          new Transition(Unknown.class, Running.class), // it has rejoined
          new Transition(Unknown.class, Starting.class), // it is late, but may still rejoin
          new Transition(Unknown.class, Stopping.class),
          new Transition(Unknown.class, Lost.class),
          new Transition(Unknown.class, Completed.class),
          new Transition(Stopping.class, Pending.class), // it has exited, or its lease has expired
          new Transition(Stopping.class, Lost.class), // its host is gone, and it has no lease
          new Transition(Lost.class, Starting.class), // recovery restarts it
          new Transition(Lost.class, Stopping.class), // its host must confirm the exit first
          new Transition(Lost.class, Pending.class), // a planned restart replaces the recovery
          new Transition(Lost.class, Failed.class), // there is no recovery, or it has given up
          new Transition(Failed.class, Stopping.class), // as from Lost, for a new goal
          new Transition(Failed.class, Pending.class), // it has a new goal
          new Transition(Completed.class, Pending.class));

  /** A change from one state to another. */
  record Transition(Class<? extends RankState> from, Class<? extends RankState> to) {
    @Override
    public String toString() {
      return from.getSimpleName() + " -> " + to.getSimpleName();
    }
  }

  /** Returns a description for errors that list the state of each rank. */
  String doing();

  /** Returns the join of the newest incarnation, if this control plane has seen it. */
  default Optional<JoinRequest> joined() {
    return Optional.empty();
  }

  /** Returns whether the newest incarnation is expected to run. */
  default boolean isActive() {
    return this instanceof Starting || this instanceof Running || this instanceof Unknown;
  }

  /** Returns whether the stop of its world has ended the newest incarnation. */
  default boolean isStoppedWithWorld() {
    return this instanceof Ended ended && ended.health() instanceof ProcHealth.Stopped;
  }

  /** No process exists: the rank is new, or its previous incarnation has stopped. */
  record Pending() implements RankState {
    @Override
    public String doing() {
      return PendingRuns.WAITING;
    }
  }

  /**
   * A host was asked to start the rank.
   *
   * @param pid empty until the host has reported a process
   */
  record Starting(String doing, Optional<Long> pid) implements RankState {
    public static Starting on(Optional<HostNode> host) {
      String node = host.map(HostNode::node).orElse("an unknown node");
      return new Starting("scheduled on " + node + ", no process reported yet", Optional.empty());
    }

    public static Starting as(long pid, String node) {
      String doing = "started as pid " + pid + " on " + node + ", not joined yet";
      return new Starting(doing, Optional.of(pid));
    }
  }

  /** The agent of the proc has joined. {@link SupervisionLedger} knows whether it responds. */
  record Running(JoinRequest join) implements RankState {
    @Override
    public Optional<JoinRequest> joined() {
      return Optional.of(join);
    }

    @Override
    public String doing() {
      return "joined from " + join.node() + " as pid " + join.pid();
    }
  }

  /** The proc had joined the previous control plane and is expected to join this one. */
  record Unknown() implements RankState {
    @Override
    public String doing() {
      return "has not rejoined since the takeover of the control plane";
    }
  }

  /** The host was asked to stop the proc, and has not reported its exit. */
  record Stopping(Optional<JoinRequest> joined) implements RankState {
    @Override
    public String doing() {
      return "is being stopped";
    }
  }

  /** The newest incarnation has ended without being asked to. */
  sealed interface Ended extends RankState {
    ProcHealth health();

    /** Returns whether it had joined this or an earlier control plane. */
    boolean hadJoined();

    @Override
    default String doing() {
      if (this instanceof Completed || isStoppedWithWorld()) {
        return health().toString();
      }
      return (hadJoined() ? "lost: it " : "lost before it joined: it ") + health();
    }
  }

  /**
   * The proc is lost, or the stop of its world has ended it. The recovery policy applies unless the
   * world is stopping.
   */
  record Lost(ProcHealth health, Optional<JoinRequest> joined, boolean hadJoined)
      implements Ended {}

  /** The proc is lost, and restarts only on request. */
  record Failed(ProcHealth health, Optional<JoinRequest> joined, boolean hadJoined)
      implements Ended {}

  /** The program has exited with code 0. */
  record Completed(Optional<JoinRequest> joined) implements Ended {
    @Override
    public ProcHealth health() {
      return new ProcHealth.Completed();
    }

    @Override
    public boolean hadJoined() {
      return true;
    }
  }
}
