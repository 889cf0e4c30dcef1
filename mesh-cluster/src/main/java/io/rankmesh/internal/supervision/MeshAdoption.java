package io.rankmesh.internal.supervision;

import io.rankmesh.Gathered;
import io.rankmesh.MemberFailure;
import io.rankmesh.MeshException;
import io.rankmesh.Reply;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.ask.Recipients;
import io.rankmesh.internal.client.Placement;
import io.rankmesh.internal.client.TerminationCause;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.protocol.proc.MemberState;
import io.rankmesh.protocol.proc.Owner;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Adopts an actor mesh, or spawns it if there is none. The first round asks the procs and changes
 * nothing. The second claims the name on each of them, with a higher term than any of them knows.
 * Concurrent claims have the same order on every proc, so one of them gets all members.
 */
public final class MeshAdoption {
  private final MemberSpawner wanted;
  private final WorldClient world;
  private final Placement placement;
  private final Recipients agents;
  private final Duration timeout;

  /**
   * An actor mesh that this node now owns.
   *
   * @param isAdopted false if all members were spawned
   */
  public record Result(MemberSpawner spawner, SupervisorHandle supervisor, boolean isAdopted) {}

  private MeshAdoption(MemberSpawner wanted) {
    this.wanted = wanted;
    this.world = wanted.world();
    this.placement = world.placement();
    this.agents = ActorCalls.agents(placement, wanted.slice().baseRanks());
    this.timeout = world.settings().spawnTimeout();
  }

  /** Takes over the mesh that the spawner describes. */
  public static CompletableFuture<Result> start(MemberSpawner wanted) {
    if (!ActorId.isActorName(wanted.name())) { // the spawn says so
      return wanted.spawn().thenApply(supervisor -> new Result(wanted, supervisor, false));
    }
    return wanted
        .world()
        .currentPlacement()
        .thenCompose(known -> new MeshAdoption(wanted).inquire())
        .toCompletableFuture();
  }

  private CompletableFuture<Result> inquire() {
    String claimant = world.controlPlaneClient().system().address() + "#" + UUID.randomUUID();
    return wanted
        .calls()
        .members(agents, timeout)
        .thenApply(this::survey)
        .thenCompose(found -> claim(found.nextOwner(claimant), found.newRanks()));
  }

  /** A concurrent spawn may have started the mesh since the first round, under its own token. */
  private CompletableFuture<Result> claim(Owner owner, RankSet newRanks) {
    return wanted
        .as(owner)
        .claim(agents, newRanks, timeout)
        .thenApply(this::survey)
        .thenCompose(
            claimed -> {
              claimed
                  .successorOf(owner)
                  .ifPresent(
                      other ->
                          refuse(
                              other.claimant() + " has claimed it at the same time, and owns it"));
              Owner ofMesh = owner.of(claimed.mesh().orElse(owner.mesh()));
              return ofMesh.equals(owner) ? takeOver(claimed, owner) : claim(ofMesh, newRanks);
            });
  }

  /** The stop acknowledges an expiry, so that it is reported once. */
  private CompletableFuture<Result> takeOver(MeshSurvey claimed, Owner owner) {
    MemberSpawner spawner = wanted.as(owner);
    if (claimed.expiry(owner).isPresent()) {
      String why =
          "it "
              + claimed.expiry(owner).get()
              + ", so its state is lost; call adoptOrSpawn again to spawn it, and choose a lease that outlasts a restart of this application (Ownership.withLease)";
      return spawner.stop().thenApply(stopped -> refuse(why));
    }
    if (!claimed.exists()) {
      return spawner.spawn().thenApply(supervisor -> new Result(spawner, supervisor, false));
    }
    RankSet unspawned = claimed.unspawned();
    List<MeshMember> members = new ArrayList<>();
    List<MemberFailure> down = new ArrayList<>();
    for (int rank : agents.ranks()) {
      if (!unspawned.contains(rank)) {
        ActorId actor = world.id().proc(rank).actor(wanted.name(), 0);
        long incarnation = MemberSpawner.incarnation(placement, rank);
        members.add(new MeshMember(actor, claimed.startedAt(actor), incarnation));
        claimed.failure(actor, owner).ifPresent(down::add);
      }
    }
    return spawner
        .start(placement, unspawned.stream(), false)
        .thenApply(
            spawned -> {
              members.addAll(spawned);
              return new Result(spawner, spawner.supervise(members, down), true);
            });
  }

  /** Omits lost procs, which the supervisor learns of from the watch. */
  private MeshSurvey survey(Gathered<MemberState> replies) {
    SortedMap<ActorId, MemberState> states = new TreeMap<>();
    List<String> silent = new ArrayList<>();
    for (int i = 0; i < agents.size(); i++) {
      Reply<MemberState> reply = replies.replies().get(i);
      if (reply instanceof Reply.Value<MemberState> state) {
        states.put(agents.proc(i).actor(wanted.name(), 0), state.value());
      } else if (reply instanceof Reply.Failure<MemberState> failure
          && failure.kind() != FailureKind.PROC_LOST
          && failure.kind() != FailureKind.STOPPED_ON_REQUEST) {
        silent.add(failure.cause());
      }
    }
    if (!silent.isEmpty()) {
      refuse("not all procs have replied; try again" + TerminationCause.lines(silent));
    }
    MeshSurvey survey =
        new MeshSurvey(ActorTypes.simpleName(wanted.type()), wanted.slice(), states);
    survey.mismatch().ifPresent(this::refuse);
    return survey;
  }

  private <T> T refuse(String why) {
    throw new MeshException(
        "world %s: cannot adopt %s: %s".formatted(world.id(), wanted.name(), why));
  }
}
