package io.rankmesh.admin;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.util.List;
import java.util.Optional;

/** An event in the lifecycle of a world. */
public sealed interface WorldEvent extends MeshSerializable {
  /** A change of one world. The text form is a message for logs. */
  sealed interface Change extends WorldEvent {
    WorldId world();
  }

  /** The state at the time of the subscription; always the first event. */
  record Current(SystemSnapshot snapshot) implements WorldEvent {}

  /** A world was created. */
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

  /** A rank was lost, or exited before it joined. */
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
   * The program of a rank may not work as its user expects, for example because it has left
   * processes behind. Snapshots do not contain warnings, so only current subscribers see them.
   *
   * @param warning completes a sentence that begins with the proc
   */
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
   * An actor has reported a checkpoint with {@link io.rankmesh.actor.ActorRuntime}. Snapshots do
   * not contain checkpoints, so only current subscribers see them.
   *
   * @param checkpoint names the checkpoint, for example by its path
   */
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
  record Live(WorldId world) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": LIVE";
    }
  }

  /** A planned change has begun to stop or start ranks of a LIVE world. This is not a failure. */
  record Updating(WorldId world) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": UPDATING";
    }
  }

  /**
   * A rank or an actor has failed in a world that was LIVE or UPDATING.
   *
   * @param causes one line per affected rank
   */
  record Unhealthy(WorldId world, List<String> causes) implements Change {
    public Unhealthy {
      causes = List.copyOf(causes);
    }

    @Override
    public String toString() {
      return "world " + world + ": UNHEALTHY\n  " + String.join("\n  ", causes);
    }
  }

  /** The programs of all ranks have exited with code 0. */
  record Completed(WorldId world) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": COMPLETED";
    }
  }

  /**
   * The programs of all ranks have exited, at least one of them with a failure.
   *
   * @param causes one line per failed rank
   */
  record Failed(WorldId world, List<String> causes) implements Change {
    public Failed {
      causes = List.copyOf(causes);
    }

    @Override
    public String toString() {
      return "world " + world + ": FAILED\n  " + String.join("\n  ", causes);
    }
  }

  /** The world was stopped and removed. */
  record Stopped(WorldId world) implements Change {
    @Override
    public String toString() {
      return "world " + world + ": stopped";
    }
  }

  /**
   * The world was removed: it did not recover in time, exceeded its restart limit, or lost its
   * creator.
   */
  record Evicted(WorldId world, List<String> causes) implements Change {
    public Evicted {
      causes = List.copyOf(causes);
    }

    @Override
    public String toString() {
      return "world " + world + ": evicted\n  " + String.join("\n  ", causes);
    }
  }
}
