package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.state.ChangeLog;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.WorldHosts.Target;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeRecord;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Checks a {@link Change} and edits the desired state. It starts and stops nothing, and a refusal
 * changes nothing.
 */
public record Admission(MeshState state, ChangeTracker changes, Drains drains) {
  /** Maximum number of ranks that a refusal lists. */
  private static final int MAX_LISTED = 20;

  /** The result of a request: a refusal, or the change that was applied. */
  sealed interface Verdict {}

  record Refuse(Refusal refusal) implements Verdict {
    Refuse(WorldId world, String reason, String next) {
      this(new Refusal("world " + world, reason, next));
    }
  }

  /**
   * An accepted request.
   *
   * @param change the {@link Change} as it is stored
   * @param ranks the ranks that it restarts
   */
  record Applied(Change change, RankSet ranks) implements Verdict {}

  /**
   * Validates and applies a {@link Change}. A retry with the same id changes nothing, and gets the
   * {@link Generation} of the accepted request.
   */
  public ChangeReply apply(String id, Change change, Instant now) {
    WorldId subject = change.world().name();
    Optional<ChangeRecord> earlier = state.changes(subject).flatMap(log -> log.withId(id));
    if (earlier.isPresent()) {
      return new ChangeReply.Accepted(new Generation(subject, earlier.get().generation()));
    }
    Verdict verdict = admit(change);
    if (!(verdict instanceof Applied applied)) {
      return new ChangeReply.Refused(((Refuse) verdict).refusal());
    }
    long generation = state.nextNumber(now);
    ChangeLog log = state.changes(subject).orElseThrow();
    log.add(new ChangeRecord(id, generation, applied.change(), applied.ranks(), Optional.empty()));
    if (change instanceof Change.CancelDrain || change instanceof Change.SetReplicas) {
      log.open(generation).ifPresent(log::reach);
    }
    state.world(subject).ifPresent(world -> changes.begin(world, applied.ranks()));
    return new ChangeReply.Accepted(new Generation(subject, generation));
  }

  /** Returns the outcome of a {@link Change}, or what it waits for. */
  public Progress progress(Generation generation) {
    WorldId id = generation.world();
    Optional<ChangeLog.Open> open = state.changes(id).flatMap(log -> log.open(generation.value()));
    if (open.isPresent()) {
      return new Progress.Pending(
          open.get().record().change() instanceof Change.Drain drain
              ? drains.remaining(drain)
              : changes.remaining(state.world(id).orElseThrow(), open.get()));
    }
    String subject = id.equals(WorldId.SYSTEM) ? "mesh" : "world " + id;
    String unknown =
        subject + ": the outcome of the change is no longer stored; check its current state";
    return state
        .changes(id)
        .flatMap(log -> log.outcome(generation.value()))
        .orElse(new Progress.Failed(unknown));
  }

  private Verdict admit(Change change) {
    WorldId id = change.world().name();
    if (state.changes(id).filter(log -> log.open().size() >= ChangeLog.MAX_CHANGES).isPresent()) {
      return new Refuse(id, ChangeLog.MAX_CHANGES + " changes are in progress", "try again later");
    } else if (change instanceof Change.Drain drain) {
      return drains.check(drain.node(), host -> drains.drain(host, drain.isForced()));
    } else if (change instanceof Change.CancelDrain cancel) {
      return drains.check(cancel.node(), drains::cancel);
    }
    Optional<WorldState> world = state.world(change.world());
    if (world.isEmpty()) {
      return new Refuse(id, "it has terminated", "create it again");
    } else if (world.get().request().isEmpty()) {
      return new Refuse(id, "it does not exist", "create it first");
    } else if (state.isStopping(id)) {
      return new Refuse(id, "it is being stopped", "create it again");
    } else if (world.get().status().isOver()) {
      return new Refuse(id, "its programs have exited", "create it again");
    } else if (change instanceof Change.SetReplicas replicas) {
      return world
          .get()
          .workload()
          .setReplicas(replicas)
          .<Verdict>map(Refuse::new)

          // Only its id and outcome are needed later, and older nodes must be able to read the
          // record.
          .orElse(new Applied(new Change.Restart(change.world(), RankSet.none()), RankSet.none()));
    } else if (change instanceof Change.Restart restart) {
      return check(world.get(), restart.ranks(), slots -> restart(world.get(), restart, slots));
    }
    Change.Move move = (Change.Move) change;
    return check(world.get(), move.ranks(), slots -> move(world.get(), move, slots));
  }

  // Restarts and moves

  /**
   * Refuses a restart or move if the selected ranks don't exist or can't restart. Otherwise passes
   * them to {@code next}, which decides on the request.
   */
  private static Verdict check(
      WorldState world, RankSet selected, Function<List<ProcSlot>, Verdict> next) {
    int size = world.shape().size();
    if (selected.end() > size) {
      return new Refuse(
          world.id(), "there are no ranks " + selected, "choose from 0 to " + (size - 1));
    }
    RankSet ranks =
        RankSet.of(
            (selected.isEmpty() ? RankSet.range(0, size) : selected)
                .stream().filter(world::hasRank));
    if (ranks.isEmpty()) {
      return new Refuse(
          world.id(), "there are no ranks " + selected, "choose a replica that the service has");
    }
    // A replica without a place has nothing to restart, and must not block the others.
    RankSet placed =
        RankSet.of(ranks.stream().filter(rank -> world.workload().whyUnplaced(rank).isEmpty()));
    if (placed.isEmpty()) {
      int first = ranks.runs().get(0);
      String why = world.workload().whyUnplaced(first).orElseThrow().explanation(Optional.empty());
      return refuse(world, List.of(world.id().proc(first) + " has no place, because " + why));
    }
    OptionalInt unplaced = placed.stream().filter(world.ranks()::isUnplaced).findFirst();
    if (unplaced.isPresent()) {
      ProcId proc = world.id().proc(unplaced.getAsInt());
      return refuse(world, List.of(proc + " is waiting for a host"));
    }
    List<ProcSlot> slots = world.sharingJvmWith(world.ranks().get(placed));
    Optional<ProcSlot> lost = slots.stream().filter(world.ranks()::mayStillRun).findFirst();
    if (lost.isPresent()) {
      return mayStillRun(lost.get().proc());
    }
    List<String> foreign = foreign(world.restartingWith(slots));
    return foreign.isEmpty() ? next.apply(slots) : refuse(world, foreign);
  }

  /**
   * Marks ranks for a requested restart. Resets their restart limit, and replaces any recovery in
   * progress.
   */
  private Verdict restart(WorldState world, Change.Restart restart, List<ProcSlot> slots) {
    world.goal().outdate(slots, Cause.RESTART);
    for (ProcSlot slot : world.restartingWith(slots)) {
      world.budget().reset(slot.rank());
      if (world.goal().isRecovering(slot.rank())) {
        world.goal().edit(slot.rank(), goal -> goal.withCause(Cause.RESTART));
      }
      if (state.ledger().isGone(slot.proc())) {
        state.ledger().remove(slot.proc());
      }
    }
    return new Applied(restart, restarted(world, slots));
  }

  private Verdict move(WorldState world, Change.Move move, List<ProcSlot> slots) {
    Optional<HostNode> wanted = move.node().flatMap(state.hosts()::named);
    if (move.node().isPresent() && wanted.isEmpty()) {
      return drains.noSuchHost(move.node().get());
    }
    List<String> obstacles = new ArrayList<>();
    for (ProcSlot slot : slots) {
      if (slot.state() instanceof Ended && !world.goal().isOutdated(slot)) {
        obstacles.add(slot.proc() + " has terminated and can only be restarted");
      } else if (wanted.isPresent() && world.hosts().of(slot).equals(wanted)) {
        obstacles.add(slot.proc() + " already runs on this host");
      }
    }
    if (!obstacles.isEmpty()) {
      return refuse(world, obstacles);
    }
    Map<Integer, Target> plan =
        Placement.ofMove(state, world, slots, host -> wanted.orElse(host).equals(host));
    if (plan.size() < slots.size() && world.workload().placesRanks()) {
      return new Refuse(
          world.id(),
          wanted
                  .map(target -> "the host on " + target.node() + " can't")
                  .orElse("no other host can")
              + " take these ranks",
          "use a host that has declared the service, has room and no replica of their shards, is not leaving, and has not just failed to start ranks; the last healthy replica of a shard also stays while another one hangs or fails");
    } else if (plan.size() < slots.size()) {
      List<String> homeless =
          slots.stream()
              .filter(slot -> !plan.containsKey(slot.rank()))
              .map(slot -> slot.proc().toString())
              .toList();
      String host =
          wanted
              .map(target -> "the host on " + target.node() + " has no")
              .orElse("no other host has");
      String next = "start another host, which has room for " + world.procsPerHost();
      return new Refuse(world.id(), host + " room for " + listed(homeless), next);
    }
    world.goal().outdate(slots, Cause.MOVE);
    plan.forEach(world.hosts()::reserve);
    Change resolved = new Change.Move(move.world(), move.ranks(), wanted.map(HostNode::node));
    return new Applied(resolved, restarted(world, slots));
  }

  private static RankSet restarted(WorldState world, List<ProcSlot> slots) {
    return world.restartsJointly()
        ? RankSet.range(0, world.shape().size())
        : RankSet.of(slots.stream().mapToInt(ProcSlot::rank));
  }

  // Refusals

  /** Returns a line for each running proc that no host can stop. */
  private static List<String> foreign(Collection<ProcSlot> slots) {
    return slots.stream()
        .filter(slot -> slot.state().isActive() && slot.host().isEmpty())
        .map(slot -> slot.proc() + " was not started by a host")
        .toList();
  }

  private static Refuse mayStillRun(ProcId proc) {
    return new Refuse(
        proc.world(),
        proc + " was lost with its host and may still be running, because it has no lease",
        "stop the world and create it again; only ranks of worlds with respawn have a lease");
  }

  private static Refuse refuse(WorldState world, List<String> obstacles) {
    return new Refuse(world.id(), listed(obstacles), "select other ranks, or try again later");
  }

  private static String listed(List<String> all) {
    return String.join(", ", Causes.first(MAX_LISTED, all));
  }
}
