package io.rankmesh.admin;

import akka.actor.DeadLetterSuppression;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.protocol.Since;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.util.Optional;

/** An event in the lifecycle of a world. */
public sealed interface WorldEvent extends MeshSerializable, DeadLetterSuppression {
  /** A change of one world. The text form is a message for logs. */
  @JsonTypeName("event.change")
  sealed interface Change extends WorldEvent {
    WorldId world();
  }

  /** A change that carries the control plane's diagnosis of the failures of the world. */
  sealed interface WithCauses extends Change {
    /** Returns what {@link WorldSnapshot#causes} returns at the time of the event. */
    WorldProblems causes();
  }

  /** The state at the time of the subscription; always the first event. */
  @JsonTypeName("event.current")
  record Current(SystemSnapshot snapshot) implements WorldEvent {}

  /** A world was created. */
  @JsonTypeName("event.created")
  record Created(WorldId world, WorldUid uid, Shape shape) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": created, shape " + shape;
    }
  }

  /**
   * A rank has joined.
   *
   * @param host the node of its host, if the proc has a node of its own and the host is known
   */
  @JsonTypeName("event.proc-joined")
  record ProcJoined(
      ProcId proc,
      Incarnation incarnation,
      String node,
      long pid,
      ProcAddress address,
      Optional<String> host)
      implements Change {

    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " joined from " + node + ", pid " + pid;
    }
  }

  /**
   * A rank does not respond. This is not a loss: it may still be running, and {@link
   * ProcReachable}, {@link ProcLost}, {@link ProcCompleted} or {@link ProcRemoved} follows, unless
   * its world is stopped or evicted first.
   */
  @JsonTypeName("event.proc-unreachable")
  record ProcUnreachable(ProcId proc, ProcHealth health) implements Change {
    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " " + health;
    }
  }

  /** A rank that was unreachable responds again. */
  @JsonTypeName("event.proc-reachable")
  record ProcReachable(ProcId proc) implements Change {
    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " is reachable again";
    }
  }

  /** The process of a rank is gone for good. Only a restart brings the rank back. */
  @JsonTypeName("event.proc-lost")
  record ProcLost(ProcId proc, ProcHealth health) implements Change {
    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " " + health;
    }
  }

  /** The program of a rank has exited with code 0. */
  @JsonTypeName("event.proc-completed")
  record ProcCompleted(ProcId proc) implements Change {
    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " has completed";
    }
  }

  /**
   * A shard of a service has given up a replica, so the world no longer has that rank. This is not
   * a failure. It follows the stop of the rank's proc, if there was one.
   */
  @JsonTypeName("event.proc-removed")
  @Since(1)
  record ProcRemoved(ProcId proc) implements Change {
    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " was given up by its shard";
    }
  }

  /**
   * A rank may not work as its user expects, for example because its program has left processes
   * behind. Snapshots do not contain warnings, so only current subscribers see them.
   *
   * @param warning completes a sentence that begins with the proc
   */
  @JsonTypeName("event.proc-warning")
  record ProcWarning(ProcId proc, String warning) implements Change {
    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " " + warning;
    }
  }

  /**
   * A job has committed a checkpoint, or an actor has reported one with {@link
   * io.rankmesh.actor.ActorRuntime#reportCheckpoint}. A job or actor causes at most one event per
   * second, for its latest checkpoint. Snapshots do not contain checkpoints, so only current
   * subscribers see them.
   *
   * @param checkpoint names the checkpoint, for example by its path
   */
  @JsonTypeName("event.checkpointed")
  record Checkpointed(ProcId proc, String checkpoint) implements Change {
    @Override
    public WorldId world() {
      return proc.world();
    }

    @Override
    public String toString() {
      return "proc " + proc + " has committed checkpoint " + checkpoint;
    }
  }

  /** An actor has failed. Sent once per failure, regardless of the state of the world. */
  @JsonTypeName("event.actor-failed")
  record ActorFailed(FailedActor failed) implements Change {
    @Override
    public WorldId world() {
      return failed.actor().world();
    }

    @Override
    public String toString() {
      return "actor " + failed;
    }
  }

  /** All procs of the world have joined and are healthy. */
  @JsonTypeName("event.live")
  record Live(WorldId world) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": LIVE";
    }
  }

  /** All members of a service serve, but some of its replicas have no place. */
  @JsonTypeName("event.degraded")
  record Degraded(WorldId world, WorldProblems causes) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": DEGRADED\n  " + causes;
    }
  }

  /**
   * A restart, move or drain has begun to stop or start ranks of a LIVE world. This is not a
   * failure.
   */
  @JsonTypeName("event.updating")
  record Updating(WorldId world) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": UPDATING";
    }
  }

  /**
   * A rank is unreachable, or a rank or an actor has failed, in a world that was LIVE or UPDATING.
   */
  @JsonTypeName("event.unhealthy")
  record Unhealthy(WorldId world, WorldProblems causes) implements WithCauses {

    @Override
    public String toString() {
      return "world " + world + ": UNHEALTHY\n  " + causes;
    }
  }

  /** A world stays UNHEALTHY, but its failures have changed, and perhaps their first cause. */
  @JsonTypeName("event.causes-changed")
  record CausesChanged(WorldId world, WorldProblems causes) implements WithCauses {
    @Override
    public String toString() {
      return "world " + world + ": still UNHEALTHY\n  " + causes;
    }
  }

  /** The programs of all ranks have exited with code 0. */
  @JsonTypeName("event.completed")
  record Completed(WorldId world) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": COMPLETED";
    }
  }

  /** The programs of all ranks have exited, at least one of them with a failure. */
  @JsonTypeName("event.failed")
  record Failed(WorldId world, WorldProblems causes) implements WithCauses {

    @Override
    public String toString() {
      return "world " + world + ": FAILED\n  " + causes;
    }
  }

  /**
   * The world was stopped and removed. A subscriber that has missed an eviction gets this event
   * too, if the control plane has failed over since.
   */
  @JsonTypeName("event.stopped")
  record Stopped(WorldId world, WorldProblems causes) implements WithCauses {
    /** Creates the event for a world without known failures. */
    public Stopped(WorldId world) {
      this(world, WorldProblems.none());
    }

    @Override
    public String toString() {
      return "world " + world + ": stopped";
    }
  }

  /**
   * The world was removed: it did not recover in time, exceeded its restart limit, or lost its
   * creator.
   */
  @JsonTypeName("event.evicted")
  record Evicted(WorldId world, WorldProblems causes) implements WithCauses {

    @Override
    public String toString() {
      return "world " + world + ": evicted\n  " + causes;
    }
  }
}
