package io.rankmesh.internal.supervision;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.MeshException;
import io.rankmesh.Ownership;
import io.rankmesh.StopReport;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.RankLocations;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Spawns the members of one actor mesh and their supervisor, and makes the supervisor's requests.
 *
 * @param slice the ranks of the actor mesh
 * @param name name of the actor on each rank
 * @param paramsOnRestart by rank in the world; empty to restart members with {@code params}
 * @param ownership the failure policy, the owner of the actor mesh and its timeout
 * @param spawnId distinguishes these actors from those of the same name from other spawns
 */
public record MemberSpawner(
    WorldClient world,
    Slice slice,
    String name,
    String type,
    Payload params,
    Optional<IntFunction<?>> paramsOnRestart,
    Ownership ownership,
    Optional<String> spawnId)
    implements MemberCalls {

  /** Spawns the actor on all ranks or on none, then its supervisor. */
  public CompletableFuture<SupervisorHandle> spawn() {
    return start(world.locations(), slice.baseRanks(), params).thenApply(this::supervise);
  }

  private SupervisorHandle supervise(List<MeshMember> members) {
    ClientSettings settings = world.settings();
    return MeshSupervisor.start(
        this,
        new MeshSupervisor.Settings(
            world.id() + "." + name,
            members,
            ownership,
            ownership.restarts().orElse(settings.restarts()),
            ownerTimeout(),
            settings.retryInterval(),
            world.watch(),
            this));
  }

  private CompletableFuture<List<MeshMember>> start(
      RankLocations locations, IntStream ranks, Payload payload) {
    Receivers agents = Receivers.of(locations, world.id(), ProcMessage.AGENT_NAME, ranks);
    CompletableFuture<List<GspawnResult.Success>> spawned =
        calls().spawn(agents, slice, type, payload, Optional.of(firstOwnerTimeout()));
    keepAliveUntil(spawned, agents);
    return spawned.thenApply(started ->
        started.stream()
            .map(one ->
                new MeshMember(
                    one.actorId(), one.startedAt(), incarnation(locations, one.rank().value())))
            .toList());
  }

  /**
   * Sends keepalives until the spawn completes. The first members could otherwise stop while large
   * parameters are still on their way to other ranks.
   */
  private void keepAliveUntil(CompletableFuture<?> spawned, Receivers agents) {
    ActorSystem<?> system = world.controlPlaneClient().system();
    Duration timeout = firstOwnerTimeout();
    Duration interval = Timeouts.limited(timeout.dividedBy(3));
    Cancellable timer =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                interval,
                interval,
                () -> keepAlive(agents, timeout),
                world.controlPlaneClient().executor());
    Futures.always(spawned, timer::cancel);
  }

  @Override
  public void keepAlive(Duration timeout) {
    keepAlive(world.agents(slice.baseRanks()), timeout);
  }

  private void keepAlive(Receivers agents, Duration timeout) {
    // The world watch reports failures, so neither replies nor undelivered keepalives are needed.
    ActorRef<ResourceState> nobody = world.controlPlaneClient().system().ignoreRef();
    var keepalive =
        new ResourceMessage.KeepaliveGetState(new ResourceName(name), spawnId, timeout, nobody);
    Cast.ofAll(world.router(), agents, keepalive).send(returned -> {}, Runnable::run);
  }

  /** Stops the previous member on this proc, and spawns a new one. */
  @Override
  public CompletableFuture<MeshMember> restart(ProcId proc, long incarnation) {
    int rank = proc.rank().value();
    RankLocations locations = world.locations();
    if (incarnation(locations, rank) != incarnation) {
      return CompletableFuture.failedFuture(new MeshException("proc " + proc + " was replaced"));
    }
    return calls()
        .stop(IntStream.of(rank), world.settings().stopTimeout())
        .thenComposeAsync(
            stopped -> start(locations, IntStream.of(rank), restartParams(rank)),
            Callbacks.threads())
        .thenApply(started -> started.get(0));
  }

  private Payload restartParams(int rank) {
    return paramsOnRestart.map(of -> world.router().codec().encode(of.apply(rank))).orElse(params);
  }

  @Override
  public CompletableFuture<?> stop() {
    return calls().stop(slice.baseRanks(), world.settings().stopTimeout());
  }

  @Override
  public CompletableFuture<StopReport> stopGracefully(Consumer<CompletableFuture<?>> onStop) {
    return calls().stopReport(slice, world.settings().stopTimeout(), onStop);
  }

  private ActorCalls calls() {
    return new ActorCalls(world, name, spawnId);
  }

  private static long incarnation(RankLocations locations, int rank) {
    return locations.proc(rank).map(proc -> proc.incarnation().number()).orElseThrow();
  }

  private Duration ownerTimeout() {
    return ownership.ownerTimeout().orElse(world.controlPlaneClient().ownerTimeout(world.ref()));
  }

  /**
   * Returns the owner timeout at the spawn. It includes the spawn timeout, because the supervisor
   * sends keepalives only after all members have started.
   */
  private Duration firstOwnerTimeout() {
    return ownerTimeout().plus(world.settings().spawnTimeout());
  }
}
