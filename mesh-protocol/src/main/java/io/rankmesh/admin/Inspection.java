package io.rankmesh.admin;

import akka.actor.DeadLetterSuppression;
import akka.annotation.ApiMayChange;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Status;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.ProcId.ProcIncarnation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports from the control plane, the hosts and the procs. The reports are collected one after
 * another, so they may be inconsistent: a proc may have exited in between. Hosts and procs that did
 * not reply are missing.
 *
 * @param system the worlds, as known to the control plane
 * @param procs reports from procs; procs known to have exited are not included
 * @param hosts reports from hosts by node address. A report may include procs of other worlds. Idle
 *     hosts are included if all worlds were inspected.
 * @param timeout time that hosts and procs had to reply
 */
@ApiMayChange
public record Inspection(
    SystemSnapshot system,
    Map<ProcId, ProcSnapshot> procs,
    Map<String, HostProcs> hosts,
    Duration timeout) {
  public Inspection {
    procs = Map.copyOf(procs);
    hosts = Map.copyOf(hosts);
  }

  /** Returns the text for a missing report, such as {@code no reply within 2 s}. */
  public String timeoutText() {
    return timeoutText(timeout);
  }

  /** Returns the text for a missing report, given the timeout. */
  public static String timeoutText(Duration timeout) {
    long millis = timeout.toMillis();
    return "no reply within " + (millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms");
  }

  /**
   * The procs of a host at the time of the query.
   *
   * @param node address of the host's cluster node
   * @param pid operating system process id of the host
   * @param procs the live procs, in order, then some that exited recently; at most {@value
   *     #MAX_PROCS}
   */
  public record HostProcs(String node, long pid, List<HostProc> procs)
      implements MeshSerializable, DeadLetterSuppression {
    /**
     * Maximum number of procs in a report. The limit keeps the reply fast if the host has very many
     * LOCAL procs.
     */
    public static final int MAX_PROCS = 10_000;

    /**
     * One proc.
     *
     * @param pid operating system process id. For a LOCAL proc, that of the host; 0 until the
     *     process has started.
     * @param age time since the host began to start the proc
     * @param exit how the proc exited, in one line; empty until then
     */
    public record HostProc(
        ProcIncarnation proc, ChildState state, long pid, Duration age, String exit) {}
  }

  /** The state of a proc as seen by its host. */
  public enum ChildState {
    /** The process is being started. */
    STARTING,
    /** The process is running, but the proc has not joined the mesh yet. */
    RUNNING,
    /** The proc has joined the mesh. */
    READY,
    /** The proc has been asked to stop. */
    STOPPING,
    /** The process exited with code 0, on its own or after a stop request. */
    STOPPED,
    /** The host terminated the process after a stop request, for example with a signal. */
    KILLED,
    /**
     * The proc has failed: its process exited with a non-zero code, on its own or after a stop
     * request; it was killed by a signal that the host did not send; or it did not join in time.
     */
    FAILED;

    /** Returns true if the proc has terminated. */
    public boolean isOver() {
      return this == STOPPED || this == KILLED || this == FAILED;
    }
  }

  /**
   * The actors of a proc at the time of the query.
   *
   * @param pid operating system process id; the LOCAL procs of a host share one
   * @param uptime time since the agent was started
   * @param liveActors number of running actors, excluding those of the mesh itself
   * @param failedActors number of failed actors, including those that the proc no longer remembers
   * @param actors failed actors, then live ones, then stopped ones, each group by name; at most
   *     {@value #MAX_ACTORS}
   */
  public record ProcSnapshot(
      ProcId proc,
      Incarnation incarnation,
      long pid,
      Duration uptime,
      int liveActors,
      int failedActors,
      List<ActorInfo> actors)
      implements MeshSerializable, DeadLetterSuppression {
    /** Maximum number of actors in a snapshot, which limits the size of the message. */
    public static final int MAX_ACTORS = 100;
  }

  /**
   * A live or terminated actor.
   *
   * @param activity set when the actor takes a long time to handle a message: which message, for
   *     how long, and the position in its code
   * @param children set when the actor has live children
   */
  public record ActorInfo(
      ActorId actor,
      String actorType,
      Status status,
      Optional<String> activity,
      Optional<ActorChildren> children,
      Instant asOf) {}

  /**
   * The live children that an actor has spawned with its {@code ActorContext}, excluding their
   * descendants. A child that stops while its parent handles a message counts until that handler
   * returns.
   *
   * @param count number of children
   * @param names Akka names of the first {@value #MAX_NAMES} children in alphabetical order, each
   *     abbreviated to {@value #MAX_NAME_LENGTH} characters
   */
  public record ActorChildren(int count, List<String> names) {
    /** Maximum number of names, which limits the size of messages. */
    public static final int MAX_NAMES = 20;

    /** Maximum length of a name in characters, which limits the size of messages. */
    public static final int MAX_NAME_LENGTH = 60;

    public ActorChildren {
      names = names.stream().sorted().limit(MAX_NAMES).map(ActorChildren::abbreviate).toList();
    }

    private static String abbreviate(String name) {
      return name.length() <= MAX_NAME_LENGTH
          ? name
          : name.substring(0, MAX_NAME_LENGTH - 3) + "...";
    }
  }
}
