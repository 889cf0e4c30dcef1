package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.WorldUpdate.Version;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** An action that the core has decided on; {@code EffectRunner} runs it. */
public sealed interface Effect {
  /** Returns whether this runs at once, instead of when the changes before it are stored. */
  default boolean isImmediate() {
    return false;
  }

  /**
   * A request that a host replies to. If it does not in time, call {@code Worlds.timedOut}, except
   * for a {@link StopRequest}.
   */
  sealed interface HostRequest extends Effect {
    HostNode host();
  }

  /**
   * A request that the host replies to when its procs have stopped. It is repeated whenever the
   * host reports.
   */
  sealed interface StopRequest extends HostRequest {
    /** Returns the longest grace period that one of the procs may have. */
    Duration longest();

    /** Returns whether this request stops all procs of the world, up to this incarnation number. */
    default boolean covers(WorldId world, long newestIncarnation) {
      return !(this instanceof StopWorldOnHost stop)
          || (stop.world().equals(world) && stop.newestIncarnation() >= newestIncarnation);
    }
  }

  /** Asks the host to start these procs and awaits its reply. */
  record SpawnProcs(
      HostNode host,
      ProcIncarnations procs,
      WorldUid uid,
      Environment environment,
      Shape shape,
      int procsPerHost,
      Optional<ProcessGroup> group,
      boolean isLeased,
      Duration gracePeriod,
      Optional<String> outputReader,
      RankSet plannedRestarts)
      implements HostRequest {}

  /** Asks the host for a free port for the programs of this world. */
  record FindPort(HostNode host, WorldId world) implements HostRequest {}

  /**
   * Tells the host which ranks of services to prepare, which shards to delete, and for which
   * services it is ready.
   *
   * @param number rises when the host should confirm its state
   * @param deleteBeforeNanos when the deletions of each service expire, by the host's clock
   */
  record PlanServices(
      HostNode host,
      long number,
      Map<WorldId, RankSet> arriving,
      Map<WorldId, Set<Integer>> obsolete,
      Map<WorldId, Long> deleteBeforeNanos,
      Set<WorldId> ready)
      implements Effect {
    public HostMessage.ServicePlan toMessage(Epoch epoch) {
      return new HostMessage.ServicePlan(
          epoch, number, arriving, obsolete, Optional.of(deleteBeforeNanos), ready);
    }
  }

  /** Logs that ranks of a service have begun to move, and why. */
  record LogMove(WorldId world, RankSet ranks, HostNode host, String why) implements Effect {}

  /** Logs a decision about a service. */
  record LogService(WorldId world, Level level, String text) implements Effect {}

  /** Notifies the host that no world uses it. */
  record RefuseHost(HostNode host, Refusal refusal) implements Effect {}

  /**
   * Asks the host to terminate procs that are being restarted, or have no goal.
   *
   * @param isImmediate whether the request is sent without waiting for the store, because the
   *     reasons for it may not last
   */
  record TerminateProcs(HostNode host, ProcIncarnations procs, boolean isImmediate)
      implements HostRequest {
    public TerminateProcs(HostNode host, ProcIncarnations procs) {
      this(host, procs, false);
    }
  }

  /**
   * Asks the proc to stop.
   *
   * @param host the host of a JVM proc that has no cluster node of its own
   */
  record StopProc(
      ProcId proc,
      Incarnation incarnation,
      ProcAddress address,
      Optional<HostNode> host,
      Duration timeout)
      implements Effect {}

  /** Asks the host to stop procs inside its JVM. */
  record StopLocalProcs(HostNode host, ProcIncarnations procs, Duration timeout)
      implements Effect {}

  /** Notifies the host that the creator of a world with an output reader is gone. */
  record AbandonOutput(HostNode host, WorldId world, String reader) implements Effect {}

  /**
   * Asks the host to stop its procs of this world, which have incarnation numbers up to {@code
   * newestIncarnation}.
   */
  record StopWorldOnHost(HostNode host, WorldId world, long newestIncarnation, Duration gracePeriod)
      implements StopRequest {
    @Override
    public Duration longest() {
      return gracePeriod;
    }
  }

  /**
   * Asks the host to stop all its procs and then shut down.
   *
   * @param gracePeriod replaces the grace periods of the worlds
   */
  record StopHost(HostNode host, Extent extent, Optional<Duration> gracePeriod, Duration longest)
      implements StopRequest {}

  /** Calls {@code Worlds.deadlineExpired} after the given time. */
  record StartDeadline(Deadline deadline, Duration after) implements Effect {
    @Override
    public boolean isImmediate() {
      return deadline instanceof Deadline.Return;
    }
  }

  /** Cancels the call of {@code Worlds.deadlineExpired} for this deadline. */
  record CancelDeadline(Deadline deadline) implements Effect {}

  /**
   * Calls {@code Worlds.creatorLost} if this subscriber does not subscribe or renew its
   * subscription in time.
   */
  record AwaitCreator(ProcAddress subscriber) implements Effect {}

  /** Replies to a caller that has waited for the outcome of a stop. */
  record Reply(Consumer<ShutdownReport> caller, ShutdownReport report) implements Effect {}

  /** Sends a change to the subscribers whose filter matches its world. */
  record Publish(Version version, WorldUpdate.Delta delta, WorldRef world, Labels worldLabels)
      implements Effect {
    public boolean matches(SnapshotFilter filter) {
      return filter.matchesWorld(world.name(), world.uid(), worldLabels);
    }
  }

  /** Sends the state in which a world has ended to the recorders. */
  record Archive(LastState last) implements Effect {}

  /** Sends a change of the address book to procs. */
  record NotifyProcs(List<ProcAddress> recipients, MailboxAdminMessage message) implements Effect {}

  /** Downs a node whose process has exited, without waiting for the failure detector. */
  record DownNode(ClusterNode node) implements Effect {}

  /** Terminates the control plane after everything has stopped. */
  record TerminateSystem() implements Effect {}

  /** A deadline with one timer, which can be cancelled. */
  sealed interface Deadline {
    WorldId world();

    /** The end of the wait for a stopping world or, for {@code system}, for the whole system. */
    record StopTimeout(WorldId world) implements Deadline {}

    /** The time at which a world is evicted because it has not recovered. */
    record Eviction(WorldId world) implements Deadline {}

    /** The end of the wait for procs that have not rejoined after a takeover. */
    record Rejoin(WorldId world) implements Deadline {}

    /** The time by which the programs of a lost host are guaranteed to have been killed. */
    record ProgramsKilled(WorldId world) implements Deadline {}

    /** The end of a wait for further hosts to declare a new service. */
    record Declarations(WorldId world) implements Deadline {}

    /** The end of the wait for a node to return, with the number of its absence. */
    record Return(WorldId world, long absence) implements Deadline {}

    /** The end of the pause between two attempts to start a service's failing ranks elsewhere. */
    record Rescues(WorldId world) implements Deadline {}

    /** The time by which all senders should know these new replicas of a service. */
    record NewReplicas(WorldId world, RankSet ranks) implements Deadline {}

    /** No further host has joined, so services may spread. The world is {@link WorldId#SYSTEM}. */
    record Rebalance(WorldId world) implements Deadline {}

    /**
     * The end of the wait for moved ranks of services to serve. The world is {@link
     * WorldId#SYSTEM}.
     */
    record Switches(WorldId world) implements Deadline {}

    /**
     * The end of the wait for hosts to confirm their state before a switch or a deletion. The world
     * is {@link WorldId#SYSTEM}.
     */
    record Confirmations(WorldId world) implements Deadline {}

    /** The next round of planning for all services. The world is {@link WorldId#SYSTEM}. */
    record Planning(WorldId world) implements Deadline {}

    /** The end of the wait for progress of a world's changes or, for {@code system}, of drains. */
    record Stalled(WorldId world) implements Deadline {}
  }
}
