package io.rankmesh.internal.supervision;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.rankmesh.FailurePolicy;
import io.rankmesh.Gathered;
import io.rankmesh.MemberFailure;
import io.rankmesh.MeshException;
import io.rankmesh.MeshFailure;
import io.rankmesh.Ownership;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.ask.Recipients;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.cast.Initialization;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.Placement;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.proc.GspawnResult;
import io.rankmesh.protocol.proc.MemberState;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.Owner;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Spawns the members of one actor mesh and their supervisor, and makes the supervisor's requests.
 *
 * @param slice the ranks of the actor mesh
 * @param name name of the actor on each rank
 * @param ownership the failure policy, the lease and the owner of the actor mesh
 * @param owner fencing token, which also distinguishes these actors from later ones of the name
 */
public record MemberSpawner(
    WorldClient world,
    Slice slice,
    String name,
    String type,
    Payload params,
    Ownership ownership,
    Optional<Owner> owner)
    implements MemberCalls {

  MemberSpawner as(Owner other) {
    return new MemberSpawner(world, slice, name, type, params, ownership, Optional.of(other));
  }

  /** Spawns the actor on all ranks or on none, then its supervisor. */
  public CompletableFuture<SupervisorHandle> spawn() {
    return world
        .currentPlacement()
        .thenCompose(known -> start(world.placement(), slice.baseRanks(), false))
        .thenApply(members -> supervise(members, List.of()))
        .toCompletableFuture();
  }

  /** Starts the supervisor of these members, some of which an adoption may have found down. */
  SupervisorHandle supervise(List<MeshMember> members, List<MemberFailure> down) {
    ClientSettings settings = world.settings();
    return MeshSupervisor.start(
        world.controlPlaneClient(),
        new MeshSupervisor.Settings(
            world.id() + "." + name,
            members,
            down,
            ownership,
            ownership.restarts().orElse(settings.restarts()),
            lease(),
            settings.retryInterval(),
            settings.spawnTimeout(),
            world.watch(),
            this));
  }

  /**
   * Extends an actor mesh to all ranks of another view of its world. Spawns the actor on all new
   * ranks or on none. The procs then learn the new ranks, for a later adoption.
   *
   * @return the spawner of the resized mesh. It keeps the watch that the supervisor listens to, so
   *     that a restart finds the proc that has caused it.
   */
  public CompletableFuture<MemberSpawner> resize(WorldClient view, SupervisorHandle supervisor) {
    return world
        .withShapeOf(view)
        .thenApply(
            same ->
                new MemberSpawner(
                    same, Slice.all(same.shape()), name, type, params, ownership, owner))
        .thenCompose(resized -> resized.extend(supervisor));
  }

  private CompletableFuture<MemberSpawner> extend(SupervisorHandle supervisor) {
    List<ProcId> procs = slice.baseRanks().mapToObj(world.id()::proc).toList();
    CompletableFuture<Done> resized = world.controlPlaneClient().pending();
    supervisor
        .terminated()
        .thenRun(
            () ->
                resized.completeExceptionally(
                    MeshSupervisor.hasTerminated(world.id() + "." + name)));
    supervisor.ref().tell(new MeshSupervisor.Resize(this, procs, resized));
    return resized
        .thenApply(done -> ActorCalls.agents(world, slice.baseRanks()))
        .thenCompose(all -> claim(all, RankSet.none(), world.settings().inspectTimeout()))
        .thenApply(claimed -> this);
  }

  /** Claims the name on these procs for the owner. */
  CompletableFuture<Gathered<MemberState>> claim(
      Recipients agents, RankSet newRanks, Duration timeout) {
    return calls()
        .members(
            agents,
            replyTo ->
                new MeshAgentMessage.Claim(
                    name,
                    owner.orElseThrow(),
                    slice,
                    newRanks,
                    isRestartable(),
                    firstLease(),
                    replyTo),
            timeout);
  }

  /** The first reply decides, so that a proc that hangs or is stopping delays no restart. */
  @Override
  public CompletableFuture<Boolean> confirm(List<MeshMember> witnesses) {
    Placement placement = world.placement();
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    CompletableFuture<?>[] asks =
        witnesses.stream()
            .filter(its -> its.incarnation() == incarnation(placement, its.rank()))
            .map(its -> ask(placement, its, confirmed))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(asks).whenComplete((all, failure) -> confirmed.complete(false));
    return confirmed;
  }

  private CompletableFuture<?> ask(
      Placement placement, MeshMember witness, CompletableFuture<Boolean> confirmed) {
    return calls()
        .members(
            ActorCalls.agents(placement, IntStream.of(witness.rank())),
            world.settings().inspectTimeout())
        .thenApply(Gathered::valuesOrThrow)
        .thenApply(states -> owner.flatMap(states.get(0)::successorOf))
        .thenApply(
            successor ->
                successor.isEmpty()
                    ? confirmed.complete(true)
                    : confirmed.completeExceptionally(
                        new MeshFailure(witness.actor(), successor.get().claimant())));
  }

  @Override
  public CompletableFuture<List<MeshMember>> start(List<ProcId> procs) {
    return start(world.placement(), procs.stream().mapToInt(proc -> proc.rank().value()), false);
  }

  CompletableFuture<List<MeshMember>> start(
      Placement placement, IntStream ranks, boolean areSuccessors) {
    int[] chosen = ranks.toArray();
    Recipients agents = ActorCalls.agents(placement, IntStream.of(chosen));
    CompletableFuture<List<GspawnResult.Success>> spawned =
        calls()
            .spawn(
                agents,
                slice,
                type,
                params,
                Optional.of(firstLease()),
                isRestartable(),
                areSuccessors);
    renewUntil(spawned, chosen);
    return spawned.thenApply(
        started ->
            started.stream()
                .map(
                    one ->
                        new MeshMember(
                            one.actorId(),
                            one.startedAt(),
                            incarnation(placement, one.rank().value())))
                .toList());
  }

  /** Keeps the first actors alive while large parameters are still on their way to others. */
  private void renewUntil(CompletableFuture<?> spawned, int[] ranks) {
    ActorSystem<?> system = world.controlPlaneClient().system();
    Duration lease = firstLease();
    Duration interval = Timeouts.limited(lease.dividedBy(3));
    Consumer<Duration> renewal = renewal(ranks);
    Cancellable timer =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                interval, interval, () -> renewal.accept(lease), system.executionContext());
    spawned.whenComplete((started, failure) -> timer.cancel());
  }

  @Override
  public Consumer<Duration> renewal() {
    return renewal(slice.baseRanks().toArray());
  }

  /** Renewals reach the agents in any incarnation of their procs. */
  private Consumer<Duration> renewal(int[] ranks) {
    Supplier<Group> agents =
        world.group(placement -> placement.group(ActorLedger.AGENT, IntStream.of(ranks)));
    // Undelivered renewals need no handling, because the world watch reports lost procs.
    Caster caster = Casts.get(world.controlPlaneClient().system()).caster();
    return length -> caster.cast(agents.get(), new MeshAgentMessage.KeepAlive(name, owner, length));
  }

  /** First stops whatever is left of the predecessor. */
  @Override
  public CompletableFuture<MeshMember> restart(ProcId proc, long incarnation) {
    int rank = proc.rank().value();
    Placement placement = world.placement();
    if (incarnation(placement, rank) != incarnation) {
      return CompletableFuture.failedFuture(new MeshException("proc " + proc + " was replaced"));
    }
    return calls()
        .makeWay(rank, world.settings().stopTimeout())
        .thenCompose(stopped -> start(placement, IntStream.of(rank), true))
        .thenApply(started -> started.get(0));
  }

  @Override
  public Initialization initialization(MeshMember successor) {
    String node = world.placement().proc(successor.rank()).orElseThrow().node();
    return new Initialization(
        successor.actor(), new Running(node, successor.incarnation()), world.shape(), owner);
  }

  @Override
  public CompletableFuture<?> open(MeshMember successor) {
    return calls().open(successor.rank());
  }

  @Override
  public CompletableFuture<?> stop() {
    return calls().stop(slice.baseRanks(), world.settings().stopTimeout());
  }

  ActorCalls calls() {
    return new ActorCalls(world, name, owner);
  }

  static long incarnation(Placement placement, int rank) {
    return placement.proc(rank).map(proc -> proc.incarnation().start()).orElseThrow();
  }

  private Duration lease() {
    return ownership.lease().orElse(world.controlPlaneClient().actorLease(world.id()));
  }

  /** The supervisor begins its renewals only after the last actor has started. */
  private Duration firstLease() {
    return lease().plus(world.settings().spawnTimeout());
  }

  private boolean isRestartable() {
    return ownership.policy() == FailurePolicy.REPLACE_RANK;
  }
}
