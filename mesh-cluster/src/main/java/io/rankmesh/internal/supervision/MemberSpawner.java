package io.rankmesh.internal.supervision;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.rankmesh.FailurePolicy;
import io.rankmesh.Ownership;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.cast.Initialization;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.Placement;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.supervision.MeshSupervision.MeshMember;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.proc.GspawnResult;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.Owner;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Spawns the members of one actor mesh and their supervisor, and restarts failed members.
 *
 * @param slice the ranks of the actor mesh
 * @param name name of the actor on each rank
 * @param ownership the failure policy, the lease and the owner of the actor mesh
 * @param owner token that distinguishes these actors from later ones of the same name
 */
public record MemberSpawner(
    WorldClient world,
    Slice slice,
    String name,
    String type,
    Payload params,
    Ownership ownership,
    Optional<Owner> owner) {

  /** Returns the same spawner for all ranks of another view of the world. */
  public MemberSpawner in(WorldClient view) {
    return new MemberSpawner(view, Slice.all(view.shape()), name, type, params, ownership, owner);
  }

  /** Spawns the actor on all ranks or on none, then its supervisor. */
  public CompletableFuture<MeshSupervisor.Handle> spawn() {
    int[] ranks = slice.baseRanks().toArray();
    return world
        .currentPlacement()
        .thenCompose(known -> start(IntStream.of(ranks), false))
        .thenApply(
            members ->
                MeshSupervisor.start(world.controlPlaneClient(), supervision(ranks, members)))
        .toCompletableFuture();
  }

  /**
   * Extends an actor mesh to all ranks of this view of its world. Spawns the actor on all new ranks
   * or on none.
   */
  public CompletableFuture<Done> resize(MeshSupervisor.Handle supervisor) {
    int[] ranks = slice.baseRanks().toArray();
    CompletableFuture<Done> resized = world.controlPlaneClient().pending();
    return world
        .currentPlacement()
        .thenCompose(
            known ->
                supervisor.resize(
                    supervision(ranks, List.of()),
                    IntStream.of(ranks).mapToObj(world.id()::proc).toList(),
                    missing -> start(missing.stream().mapToInt(proc -> proc.rank().value()), false),
                    resized))
        .toCompletableFuture();
  }

  private Duration lease() {
    return ownership.lease().orElse(world.controlPlaneClient().actorLease(world.id()));
  }

  private CompletableFuture<List<MeshMember>> start(IntStream ranks, boolean areSuccessors) {
    Placement placement = world.placement();
    int[] chosen = ranks.toArray();
    // The supervisor begins its renewals only after the last actor has started.
    Duration firstLease = lease().plus(world.settings().spawnTimeout());
    CompletableFuture<List<GspawnResult.Success>> spawned =
        calls()
            .spawn(
                ActorCalls.agents(placement, IntStream.of(chosen)),
                slice,
                type,
                params,
                Optional.of(firstLease),
                ownership.policy() == FailurePolicy.REPLACE_RANK,
                areSuccessors);
    renewUntil(spawned, chosen, firstLease);
    return spawned.thenApply(
        started ->
            started.stream()
                .map(
                    one ->
                        new MeshMember(
                            one.actorId(), one.startedAt(), incarnation(placement, one.rank())))
                .toList());
  }

  /** Keeps the first actors alive while large parameters are still on their way to others. */
  private void renewUntil(CompletableFuture<?> spawned, int[] ranks, Duration lease) {
    ActorSystem<?> system = world.controlPlaneClient().system();
    Duration interval = Timeouts.limited(lease.dividedBy(3));
    Consumer<Duration> renewal = renewal(ranks);
    Cancellable timer =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                interval, interval, () -> renewal.accept(lease), system.executionContext());
    spawned.whenComplete((started, failure) -> timer.cancel());
  }

  private static long incarnation(Placement placement, Rank rank) {
    return placement.proc(rank.value()).map(proc -> proc.incarnation().start()).orElseThrow();
  }

  /** Renewals reach the agents in any incarnation of their procs. */
  private Consumer<Duration> renewal(int[] ranks) {
    Supplier<Group> agents =
        world.group(placement -> placement.group(ActorLedger.AGENT, IntStream.of(ranks)));
    // Undelivered renewals need no handling, because the world watch reports lost procs.
    Caster caster = Casts.get(world.controlPlaneClient().system()).caster();
    return length -> caster.cast(agents.get(), new MeshAgentMessage.KeepAlive(name, owner, length));
  }

  private MeshSupervisor.Settings supervision(int[] ranks, List<MeshMember> members) {
    ClientSettings settings = world.settings();
    return new MeshSupervisor.Settings(
        world.id() + "." + name,
        members,
        ownership,
        ownership.restarts().orElse(settings.restarts()),
        lease(),
        settings.retryInterval(),
        world.watch(),
        renewal(ranks),
        () -> stop(IntStream.of(ranks)),
        this::restart,
        new Successors.Calls(this::initialization, calls()::open, settings.spawnTimeout()));
  }

  /** Stops whatever is left of a failed actor, then spawns its successor, which is closed. */
  private CompletableFuture<MeshMember> restart(ProcId proc) {
    int rank = proc.rank().value();
    return calls()
        .makeWay(rank, world.settings().stopTimeout())
        .handle((stopped, failure) -> rank)
        .thenCompose(again -> start(IntStream.of(again), true))
        .thenApply(started -> started.get(0));
  }

  private Initialization initialization(MeshMember member) {
    String node =
        world.placement().proc(member.actor().owner().rank().value()).orElseThrow().node();
    return new Initialization(
        member.actor(), new Running(node, member.incarnation()), world.shape());
  }

  private CompletableFuture<?> stop(IntStream ranks) {
    return calls().stop(ranks, world.settings().stopTimeout());
  }

  private ActorCalls calls() {
    return new ActorCalls(world, name, owner);
  }
}
