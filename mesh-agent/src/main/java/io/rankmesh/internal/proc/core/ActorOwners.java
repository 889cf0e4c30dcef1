package io.rankmesh.internal.proc.core;

import io.rankmesh.actor.UndeliverableReason.LeaseExpired;
import io.rankmesh.protocol.proc.MemberState;
import io.rankmesh.protocol.proc.MemberState.Member;
import io.rankmesh.protocol.proc.MemberState.Stage;
import io.rankmesh.protocol.proc.Owner;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The owners and leases of the actors of one proc. For each name, the newest {@link Owner} fences
 * all earlier ones, and a new owner finds what it needs to adopt the actor.
 *
 * <p>A request without an owner applies to any actor. Of the names without a running actor, only
 * the most recent ones are kept. Only {@link #expiry} and {@link #successorOf} may be called from
 * other threads.
 */
public final class ActorOwners {
  private final int retention;
  private final Map<ActorId, Entry> entries = new ConcurrentHashMap<>();
  private final Set<ActorId> idle = new LinkedHashSet<>(); // oldest first

  private record Lease(Duration length, Instant renewedAt) {
    boolean hasExpired(Instant now) {
      return Duration.between(renewedAt, now).compareTo(length) > 0;
    }
  }

  private static final class Entry {
    Stage stage = Stage.ABSENT;
    Optional<Member> member = Optional.empty();
    String cause = "";
    Instant since = Instant.EPOCH;
    boolean isClosed; // a successor that its owner has not opened yet
    volatile Optional<Owner> owner = Optional.empty();
    Optional<Lease> lease = Optional.empty();
    volatile Optional<LeaseExpired> expiry = Optional.empty();

    MemberState state() {
      return new MemberState(
          isClosed && stage == Stage.RUNNING ? Stage.RESTARTING : stage,
          member,
          cause,
          since,
          owner);
    }

    boolean obeys(Optional<Owner> requester) {
      return requester.stream()
          .allMatch(its -> state().isOf(its) && state().successorOf(its).isEmpty());
    }
  }

  /** Creates a table that keeps {@code retention} names without a running actor, at least one. */
  public ActorOwners(int retention) {
    this.retention = Math.max(1, retention);
  }

  public MemberState state(ActorId actor) {
    return find(actor).state();
  }

  /** Returns the owner that fences the requester, if any. */
  public Optional<Owner> successorOf(ActorId actor, Optional<Owner> requester) {
    return find(actor).owner.filter(newest -> requester.filter(newest::supersedes).isPresent());
  }

  /** Records that the previous proc of this rank ran the actor when it was stopped on request. */
  public void expect(ActorId actor) {
    entries.computeIfAbsent(actor, name -> new Entry()).stage = Stage.RESTARTING;
  }

  /** Records an owner of the name, unless a newer one is known. */
  public void fence(ActorId actor, Owner owner) {
    Entry entry = entries.computeIfAbsent(actor, name -> new Entry());
    entry.owner =
        entry.owner.filter(known -> known.isNewerThan(owner)).or(() -> Optional.of(owner));
    if (entry.stage != Stage.RUNNING) {
      retain(actor);
    }
  }

  /**
   * Gives the member to an owner that has been {@linkplain #fence recorded}, with a new lease.
   *
   * @param isNew whether the mesh was never spawned on this rank
   * @return whether the owner now has a running member here
   */
  public boolean claim(
      ActorId actor, Owner owner, Slice ranks, boolean isNew, Duration lease, Instant awakeTime) {
    Entry entry = find(actor);
    if (entry.state().successorOf(owner).isPresent()) {
      return false;
    }
    if (isNew && (entry.stage == Stage.ABSENT || entry.stage == Stage.STOPPED)) {
      entry.stage = Stage.NEW;
      entry.member = Optional.empty();
    }
    if (!entry.obeys(Optional.of(owner))) {
      return false;
    }
    entry.member = entry.member.map(old -> new Member(old.mesh(), old.actorType(), ranks));
    lease(actor, lease, awakeTime);
    return entry.stage == Stage.RUNNING;
  }

  /** Records the start of an actor, which has neither an owner nor a lease yet. */
  public void started(ActorId actor, boolean isClosed, Instant now) {
    Entry entry = new Entry();
    entry.isClosed = isClosed;
    entry.stage = Stage.RUNNING;
    entry.since = now;
    entry.owner = find(actor).owner;
    entries.put(actor, entry);
    idle.remove(actor);
  }

  /** Makes an actor that has just been started the member of an owner's mesh. */
  public void enroll(ActorId actor, Owner owner, String actorType, Slice ranks) {
    find(actor).member = Optional.of(new Member(owner.mesh(), actorType, ranks));
    fence(actor, owner);
  }

  /** Records that a successor has been initialized. Until then, a new owner replaces it. */
  public void opened(ActorId actor) {
    find(actor).isClosed = false;
  }

  /** Sets the lease of a running actor, which expires unless it is renewed. */
  public void lease(ActorId actor, Duration length, Instant awakeTime) {
    find(actor).lease = Optional.of(new Lease(length, awakeTime));
  }

  /** Renews the lease of this owner's actor. Has no effect if the actor has no lease. */
  public void renew(ActorId actor, Optional<Owner> owner, Duration length, Instant awakeTime) {
    if (find(actor).obeys(owner) && find(actor).lease.isPresent()) {
      lease(actor, length, awakeTime);
    }
  }

  /** Marks the running actors whose lease has expired, and returns them. Each is returned once. */
  public List<LeaseExpired> expire(Instant awakeTime) {
    return entries.entrySet().stream()
        .flatMap(named -> expire(named.getKey(), named.getValue(), awakeTime).stream())
        .toList();
  }

  private static Optional<LeaseExpired> expire(ActorId actor, Entry entry, Instant awakeTime) {
    if (entry.stage != Stage.RUNNING
        || entry.lease.stream().noneMatch(its -> its.hasExpired(awakeTime))) {
      return Optional.empty();
    }
    entry.expiry = entry.lease.map(lease -> new LeaseExpired(actor, lease.length()));
    entry.stage = Stage.EXPIRED;
    entry.cause = entry.expiry.orElseThrow().cause();
    return entry.expiry;
  }

  /** Returns the reason for returned messages, if the latest actor has lost its lease. */
  public Optional<LeaseExpired> expiry(ActorId actor) {
    return find(actor).expiry;
  }

  /**
   * Records a request to stop an actor. Unless a successor follows, it also acknowledges a failure
   * or an expired lease.
   */
  public void stopRequested(ActorId actor, Optional<Owner> requester, boolean isReplaced) {
    Entry entry = find(actor);
    if (entry.obeys(requester) || entry.stage == Stage.RESTARTING) {
      entry.stage =
          switch (entry.stage) {
            case RUNNING -> isReplaced ? Stage.RESTARTING : Stage.STOPPED;
            case FAILED, EXPIRED, RESTARTING -> isReplaced ? entry.stage : Stage.ABSENT;
            default -> entry.stage;
          };
    }
  }

  /** Records the termination of an actor, with its error if it has failed. */
  public void terminated(ActorId actor, boolean hasBegun, Optional<String> error, Instant now) {
    Entry entry = find(actor);
    if (!hasBegun) {
      entry.stage = Stage.ABSENT;
    } else if (entry.stage == Stage.RUNNING) {
      entry.stage = error.isPresent() ? Stage.FAILED : Stage.STOPPED;
      entry.cause = error.map("failed: "::concat).orElse("");
    }
    entry.since = now;
    retain(actor);
  }

  private void retain(ActorId actor) {
    idle.remove(actor);
    idle.add(actor);
    if (idle.size() > retention) {
      ActorId oldest = idle.iterator().next();
      idle.remove(oldest);
      entries.remove(oldest);
    }
  }

  /** Returns an entry that is not kept if the name is unknown. */
  private Entry find(ActorId actor) {
    Entry entry = entries.get(actor);
    return entry == null ? new Entry() : entry;
  }
}
