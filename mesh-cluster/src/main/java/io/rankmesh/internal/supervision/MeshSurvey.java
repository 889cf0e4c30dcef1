package io.rankmesh.internal.supervision;

import static io.rankmesh.admin.ProcHealth.ConnectionFailure.SUPERSEDED;

import io.rankmesh.MemberFailure;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.protocol.proc.MemberState;
import io.rankmesh.protocol.proc.MemberState.Member;
import io.rankmesh.protocol.proc.MemberState.Stage;
import io.rankmesh.protocol.proc.Owner;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Slice;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * What the procs know about an actor mesh, and what follows for its adoption.
 *
 * @param type name of the type that the adopter expects, without its class
 * @param ranks the ranks that the adopter expects
 * @param states the state of each member whose proc is not lost
 */
record MeshSurvey(String type, Slice ranks, SortedMap<ActorId, MemberState> states) {
  /** Returns why the running actors can't be adopted, if that is the case. */
  Optional<String> mismatch() {
    if (members(Stage.RUNNING, Stage.RESTARTING).map(Member::mesh).distinct().count() > 1) {
      return Optional.of("its actors were spawned separately; adopt each part on its own ranks");
    }
    return members(Stage.RUNNING, Stage.RESTARTING)
        .filter(member -> !isExpected(member))
        .findFirst()
        .map(
            member ->
                "it runs as type %s on ranks %s, not as %s on ranks %s; pass its type and ranks, or stop it first"
                    .formatted(member.actorType(), of(member.ranks()), type, of(ranks)));
  }

  /** A mesh on all ranks follows the size of its world. */
  private boolean isExpected(Member member) {
    Slice known = member.ranks();
    return member.actorType().equals(type)
        && (known.isAll() && ranks.isAll() || of(known).equals(of(ranks)));
  }

  private RankSet of(Slice slice) {
    return RankSet.of(slice.baseRanks().filter(rank -> rank < ranks.base().size()));
  }

  /** Returns the token of the mesh: that of its running members, or else of an unreported end. */
  Optional<String> mesh() {
    return members(Stage.RUNNING, Stage.RESTARTING)
        .findFirst()
        .or(() -> members(Stage.EXPIRED, Stage.FAILED).filter(this::isExpected).findFirst())
        .map(Member::mesh);
  }

  /** Returns whether there is a mesh to adopt. One that was stopped has ended. */
  boolean exists() {
    return mesh().isPresent() || in(Stage.RESTARTING).findAny().isPresent();
  }

  /** Returns the ranks on which the mesh was never spawned. */
  RankSet newRanks() {
    int size =
        members(Stage.values())
            .filter(member -> mesh().equals(Optional.of(member.mesh())))
            .mapToInt(member -> member.ranks().base().size())
            .max()
            .orElse(exists() ? Integer.MAX_VALUE : 0);
    return RankSet.of(ranks.baseRanks().filter(rank -> rank >= size));
  }

  /** Returns an owner that supersedes all that the procs know. */
  Owner nextOwner(String claimant) {
    Stream<Owner> owners = states.values().stream().flatMap(state -> state.owner().stream());
    long term = owners.map(Owner::term).max(Comparator.naturalOrder()).orElse(0L);
    return new Owner(mesh().orElse(claimant), term + 1, claimant);
  }

  /** Returns a concurrent adopter that has won. */
  Optional<Owner> successorOf(Owner owner) {
    return states.values().stream().flatMap(state -> state.successorOf(owner).stream()).findFirst();
  }

  /** Returns what has happened to a member, if leases have expired and no member is left. */
  Optional<String> expiry(Owner owner) {
    return in(Stage.RUNNING).findAny().isPresent()
        ? Optional.empty()
        : in(Stage.EXPIRED).filter(state -> state.isOf(owner)).findFirst().map(MemberState::cause);
  }

  /** Returns the ranks that a previous or this owner has claimed, but not yet spawned on. */
  RankSet unspawned() {
    return RankSet.of(
        states.keySet().stream()
            .filter(actor -> states.get(actor).stage() == Stage.NEW)
            .mapToInt(actor -> actor.owner().rank().value()));
  }

  /** Returns the time from which failures concern the member on a proc. */
  Instant startedAt(ActorId actor) {
    return states.containsKey(actor) ? states.get(actor).since() : Instant.EPOCH;
  }

  /** Returns why a member is down. A member that was stopped stays stopped, without a failure. */
  Optional<MemberFailure> failure(ActorId actor, Owner owner) {
    MemberState state = states.get(actor);
    if (state == null || state.stage() == Stage.NEW) {
      return Optional.empty();
    }
    boolean isPlanned = state.stage() == Stage.RESTARTING;
    if (isPlanned || !state.isOf(owner)) {
      ProcHealth health = isPlanned ? new ProcHealth.Restarting(Set.of()) : SUPERSEDED;
      String how = isPlanned ? "stopped on request" : "replaced";
      String cause = "proc " + actor.owner() + " was " + how + " before the adoption";
      return Optional.of(new MemberFailure(actor, cause, Optional.of(health), state.since()));
    }
    String cause = state.cause().isEmpty() ? "did not start" : state.cause();
    return state.stage() == Stage.RUNNING || state.stage() == Stage.STOPPED
        ? Optional.empty()
        : Optional.of(new MemberFailure(actor, cause, Optional.empty(), state.since()));
  }

  private Stream<MemberState> in(Stage... stages) {
    Set<Stage> wanted = Set.of(stages);
    return states.values().stream().filter(state -> wanted.contains(state.stage()));
  }

  private Stream<Member> members(Stage... stages) {
    return in(stages).flatMap(state -> state.member().stream());
  }
}
