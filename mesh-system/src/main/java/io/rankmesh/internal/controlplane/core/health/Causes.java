package io.rankmesh.internal.controlplane.core.health;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldProblems.Restarts;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord.Death;
import io.rankmesh.internal.rootcause.FailureHistory;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides why a world is unhealthy. Events and snapshots take their causes from here. */
public final class Causes {
  /**
   * Maximum number of {@link WorldCause}s, so that the events and the record of a world stay small.
   */
  private static final int MAX_OTHERS = 20;

  private static final int MAX_REASONS = 5;
  private static final int MAX_HOSTS = 10;

  /** Maximum length of a reason, in characters. Snapshots contain one reason per proc. */
  private static final int MAX_CHARACTERS = 300;

  private Causes() {}

  /** Returns the failures of a world since it was last LIVE, and the hosts that it waits for. */
  static WorldProblems of(MeshState state, WorldState world) {
    FailureHistory failures = world.failures();
    WorldProblems problems = RootCauses.ofGroups(failures.all());
    return new WorldProblems(
        problems.problems(),
        failures.omitted(),
        problems.first().flatMap(first -> restartsUsed(world, first.rank())),
        world.evictionAt(),
        abandoned(world),
        bounded(
            Stream.of(
                    silentHosts(state.limits(), world).stream(),
                    givenUp(world),
                    brokenHosts(state, world),
                    world.workload().causes().filter(any -> world.isConverging()))
                .flatMap(causes -> causes)));
  }

  private static Stream<WorldCause> brokenHosts(MeshState state, WorldState world) {
    return state.hosts().brokenFor(world).entrySet().stream()
        .filter(host -> world.isConverging() && world.lacksHosts())
        .filter(host ->
            host.getKey().dedicated().stream().allMatch(id -> id.serves().equals(world.id())))
        .map(host -> new WorldCause.BrokenHost(host.getKey().node(), host.getValue()));
  }

  private static Optional<WorldCause> silentHosts(Limits limits, WorldState world) {
    List<String> nodes = world.hosts().unreachable().map(HostNode::node).sorted().toList();
    if (nodes.isEmpty()
        || world.isStopping()
        || !(world.status() instanceof WorldStatus.Unhealthy)) {
      return Optional.empty();
    }
    return Optional.of(
        new WorldCause.SilentHosts(
            nodes.stream().limit(MAX_HOSTS).toList(),
            nodes.size(),
            limits.hostLossTime(),
            limits.hostLossTime().plus(limits.toleratedOutage())));
  }

  private static Optional<Restarts> restartsUsed(WorldState world, int rank) {
    int used = world.budget().of(rank).size();
    return world
        .respawn()
        .filter(max -> used > 0)
        .map(max ->
            new Restarts(Math.min(used, max.maxRestarts()), max.maxRestarts(), max.window()));
  }

  /** Returns the ranks that have exceeded the restart limit. */
  private static RankSet abandoned(WorldState world) {
    return world.respawns()
        ? RankSet.of(world.ranks().in(Failed.class).stream().mapToInt(ProcSlot::rank))
        : RankSet.none();
  }

  /**
   * Returns the causes of an eviction. Includes the ranks that have not rejoined, because no later
   * snapshot lists them.
   */
  static WorldProblems ofEviction(MeshState state, WorldState world) {
    Stream<WorldCause> awaited =
        world.goal().restarting().stream()
            .filter(slot -> slot.joined().isEmpty() && !(slot.state() instanceof Ended))
            .filter(slot ->
                slot.state() instanceof Stopping
                    || state
                        .ledger()
                        .state(slot.proc())
                        .map(ProcSupervisionState::isHealthy)
                        .orElse(true))
            .map(slot -> awaited(world, slot));
    return of(state, world).with(bounded(Stream.concat(givenUp(world), awaited)));
  }

  private static List<WorldCause> bounded(Stream<WorldCause> causes) {
    List<WorldCause> all = causes.toList();
    return all.size() <= MAX_OTHERS
        ? all
        : Stream.concat(
                all.stream().limit(MAX_OTHERS),
                Stream.of(new WorldCause.Omitted(all.size() - MAX_OTHERS)))
            .toList();
  }

  private static Stream<WorldCause> givenUp(WorldState world) {
    return abandoned(world).stream().mapToObj(rank -> givenUp(world, rank)).distinct();
  }

  private static WorldCause givenUp(WorldState world, int rank) {
    List<Death> deaths = world.budget().of(rank);
    if (world.restartsJointly()) {
      Stream<String> reasons =
          deaths.stream()
              .map(death -> "proc " + world.id().proc(death.rank()) + " " + death.reason());
      return new WorldCause.WorldRestartLimit(world.id(), distinct(reasons));
    }
    return new WorldCause.RankRestartLimit(
        world.id().proc(rank), deaths.size(), distinct(deaths.stream().map(Death::reason)));
  }

  private static List<String> distinct(Stream<String> reasons) {
    return first(MAX_REASONS, reasons.distinct().toList());
  }

  private static WorldCause awaited(WorldState world, ProcSlot slot) {
    Optional<String> death =
        world.budget().of(slot.rank()).stream()
            .filter(loss -> loss.rank() == slot.rank())
            .reduce((earlier, later) -> later)
            .filter(last -> world.goal().isRecovering(slot.rank()))
            .map(Death::reason);
    return new WorldCause.NotJoined(
        slot.proc(), slot.incarnation() != ProcSlot.NEVER, death, slot.state().doing());
  }

  /** Returns the first lines of a long list, followed by the number of omitted lines. */
  public static List<String> first(int max, List<String> lines) {
    if (lines.size() <= max) {
      return lines;
    }
    List<String> first = new ArrayList<>(lines.subList(0, max - 1));
    first.add("and " + (lines.size() - max + 1) + " more");
    return first;
  }

  /** Returns the first failure of the proc's actors and the number of further failures. */
  static Optional<String> failure(ProcSupervisionState state) {
    int more = state.failedActors().size() - 1;
    String others =
        more < 1 ? "" : ", and " + more + (more == 1 ? " more failure" : " more failures");
    return state.failedActors().stream()
        .findFirst()
        .map(first -> cut("actor " + first.actor() + " " + first.cause()) + others);
  }

  /** Truncates the text to the length that snapshots allow. */
  public static String cut(String text) {
    return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + " ...";
  }

  public static FailedActor failedActor(ActorSupervisionEvent event) {
    return new FailedActor(event.actor(), error(event), event.occurredAt());
  }

  /** Returns the actors that failed most recently, oldest first, each with its last failure. */
  static List<FailedActor> lastFailures(ProcSupervisionState state) {
    Map<ActorId, FailedActor> last = new LinkedHashMap<>();
    for (ActorSupervisionEvent event : state.failedActors()) {
      last.remove(event.actor());
      last.put(
          event.actor(), new FailedActor(event.actor(), cut(error(event)), event.occurredAt()));
    }
    return last.values().stream().skip(Math.max(0, last.size() - ProcInfo.MAX_FAILED)).toList();
  }

  private static String error(ActorSupervisionEvent event) {
    return event.cause() instanceof Cause.Failed failed ? failed.error() : event.cause().toString();
  }
}
