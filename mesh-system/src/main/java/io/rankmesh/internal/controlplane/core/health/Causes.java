package io.rankmesh.internal.controlplane.core.health;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldProblems.Restarts;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.WorldRecord.Death;
import io.rankmesh.rootcause.FailureHistory;
import io.rankmesh.rootcause.RootCauses;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes why a world is unhealthy, with the probable cause first. */
public final class Causes {
  /**
   * Maximum number of lines, so that an event about a lost host with thousands of procs stays
   * small.
   */
  private static final int MAX_LINES = 20;

  /** Maximum length of a reason, in characters. Snapshots contain one reason per proc. */
  private static final int MAX_CHARACTERS = 300;

  private Causes() {}

  /** Returns the failures of a world since it was last LIVE. */
  static WorldProblems problems(WorldState world) {
    FailureHistory failures = world.failures();
    WorldProblems problems = RootCauses.ofGroups(failures.all());
    return new WorldProblems(
        problems.problems(),
        failures.omitted(),
        problems.first().flatMap(first -> restartsUsed(world, first.rank())),
        world.evictionAt(),
        abandoned(world));
  }

  private static Optional<Restarts> restartsUsed(WorldState world, int rank) {
    int used = world.budget().of(rank).size();
    return world
        .respawn()
        .filter(max -> used > 0)
        .map(
            max ->
                new Restarts(Math.min(used, max.maxRestarts()), max.maxRestarts(), max.window()));
  }

  /** Returns the ranks that have exceeded the restart limit. */
  private static RankSet abandoned(WorldState world) {
    return world.respawns()
        ? RankSet.of(world.ranks().in(Failed.class).stream().mapToInt(ProcSlot::rank))
        : RankSet.none();
  }

  /** Describes the failures, followed by the ranks that were abandoned or have not rejoined. */
  static List<String> of(WorldState world, Stream<ProcSupervisionState> unhealthy) {
    List<String> causes = new ArrayList<>(problems(world).lines());
    abandoned(world).stream()
        .mapToObj(rank -> givenUp(world, rank))
        .distinct()
        .forEach(causes::add);
    Set<ProcId> explained = unhealthy.map(ProcSupervisionState::proc).collect(Collectors.toSet());
    world.goal().restarting().stream()
        .filter(slot -> !explained.contains(slot.proc()))
        .filter(slot -> slot.joined().isEmpty() && !(slot.state() instanceof Ended))
        .forEach(slot -> causes.add(awaited(world, slot)));
    return first(MAX_LINES + 1, causes);
  }

  private static String givenUp(WorldState world, int rank) {
    List<Death> deaths = world.budget().of(rank);
    if (world.restartsJointly()) {
      Stream<String> reasons =
          deaths.stream().map(its -> "proc " + world.id().proc(its.rank()) + " " + its.reason());
      return "world %s has exceeded its restart limit: %s".formatted(world.id(), joined(reasons));
    }
    return "proc %s has exceeded its restart limit: it died %s times: %s"
        .formatted(
            world.id().proc(rank), deaths.size(), joined(deaths.stream().map(Death::reason)));
  }

  private static String joined(Stream<String> reasons) {
    return reasons.distinct().collect(Collectors.joining("; "));
  }

  private static String awaited(WorldState world, ProcSlot slot) {
    Optional<String> since =
        world.budget().of(slot.rank()).stream()
            .filter(death -> death.rank() == slot.rank())
            .reduce((earlier, later) -> later)
            .filter(death -> world.goal().isRecovering(slot.rank()))
            .map(death -> " since it " + death.reason());
    String joined = slot.start() == ProcSlot.NEVER ? "joined yet" : "rejoined";
    return "proc %s has not %s%s: %s"
        .formatted(slot.proc(), joined, since.orElse(""), slot.state().doing());
  }

  /** Returns the lines as the indented continuation of an error. */
  public static String indented(List<String> lines) {
    return lines.stream()
        .map(line -> "\n  " + line.replace("\n", "\n  "))
        .collect(Collectors.joining());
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
