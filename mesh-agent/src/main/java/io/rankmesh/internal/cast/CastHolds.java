package io.rankmesh.internal.cast;

import akka.Done;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.NodeRemoved;
import io.rankmesh.actor.UndeliverableReason.NodeUnreachable;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.actor.UndeliverableReason.SenderTerminated;
import io.rankmesh.actor.UndeliverableReason.StaleIncarnation;
import io.rankmesh.actor.UndeliverableReason.TimedOut;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Caster.Tracking;
import io.rankmesh.internal.link.core.Holds;
import io.rankmesh.internal.link.core.Holds.Location;
import io.rankmesh.internal.link.core.Holds.Probe;
import io.rankmesh.internal.link.core.Holds.Resend;
import io.rankmesh.internal.link.core.Holds.Return;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.internal.link.core.Holds.Step;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastEnvelope.Purpose;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The {@link Holds} of a node's casts, asks and messages by name. Each envelope is admitted here
 * before it is sent, so that it is either in flight or held. Thread-safe. Nothing is sent or
 * returned under the lock.
 */
public final class CastHolds {
  private final Casts casts;
  private final AtomicInteger dueRuns = new AtomicInteger();
  private final NamedFlights flights = new NamedFlights();
  private volatile boolean hasHolds; // saves messages by name the lock

  // Guarded by this.
  private final Holds<Member, Held> holds;
  private final Map<Member, IntFunction<Location>> locators = new HashMap<>(); // of each hold
  private final Set<Member> planned = new HashSet<>(); // the holds that expect a successor
  private final Map<WorldId, Long> versions = new HashMap<>(); // of the last cast's placement
  private CompletableFuture<Done> released = new CompletableFuture<>();
  private boolean isTerminated;

  private record Member(WorldId world, String actor, int rank) {
    static Member of(Group group, int rank) {
      return new Member(group.world(), group.actor(), rank);
    }

    static Member of(ActorId id) {
      return new Member(id.world(), id.name(), id.owner().rank().value());
    }

    ActorId id() {
      return world.proc(rank).actor(actor, 0);
    }
  }

  private interface FlightVisitor {
    void visit(Flight flight, Member member, long incarnation);
  }

  /** The part of a cast that may be sent now. */
  record Admitted(Flight flight, Part part) {}

  CastHolds(Casts casts) {
    this.casts = casts;
    this.holds = new Holds<>(casts.links.settings());
  }

  /**
   * Holds a message for the members that are on hold, and starts the flight to the others.
   *
   * @param refused receives the members whose hold has no room
   */
  synchronized Optional<Admitted> admit(
      SentCast cast, Part part, Map<Integer, UndeliverableReason> refused) {
    Tracking tracking = cast.group.tracking().orElseThrow();
    Long last = versions.get(cast.group.world());
    if (last == null || last != tracking.version()) {
      versions.put(cast.group.world(), tracking.version());
      holdMoved(cast.group.world(), tracking.locator());
    }
    Optional<Part> rest =
        holds.isEmpty() ? Optional.of(part) : part.without(hold(cast, part.to(), refused));
    return rest.map(its -> new Admitted(new Flight(casts, cast, its.to(), Optional.empty()), its));
  }

  /** Returns the ranks that are on hold. */
  private BitSet hold(SentCast cast, NodeMembers to, Map<Integer, UndeliverableReason> refused) {
    BitSet held = new BitSet();
    to.members()
        .forEach(
            (incarnation, rank) -> {
              Member member = Member.of(cast.group, rank);
              if (holds.contains(member)) {
                held.set(rank);
                holds
                    .add(member, cast.number, cast, cast.sizeBytes(rank))
                    .ifPresentOrElse(why -> refused.put(rank, why), () -> cast.onHeld(rank));
              }
            });
    return held;
  }

  /**
   * Keeps new messages from overtaking those that are in flight to an earlier incarnation. A hold
   * uses the locator of such a message, because that of another handle may not know its rank.
   */
  private void holdMoved(WorldId world, Locator locator) {
    forEachInFlight(
        (flight, member, incarnation) -> {
          if (member.world().equals(world)
              && !(locator.locate(member.rank()) instanceof Running proc
                  && proc.incarnation() <= incarnation)) {
            begin(member, flight.locator());
          }
        });
  }

  /** Visits the members for which an envelope has no outcome, with the incarnation addressed. */
  private void forEachInFlight(FlightVisitor action) {
    Set<NodeMembers> visited =
        Collections.newSetFromMap(new IdentityHashMap<>()); // casts share them
    for (CastHop.Source source : casts.sent.values()) {
      if (source instanceof Flight flight
          && flight.cast.group.tracking().isPresent()
          && (!flight.returned.isEmpty() || visited.add(flight.to))) {
        flight
            .to
            .members()
            .forEach(
                (incarnation, rank) -> {
                  if (!flight.returned.get(rank)) {
                    action.visit(flight, Member.of(flight.cast.group, rank), incarnation);
                  }
                });
      }
    }
  }

  private void begin(Member member, Locator locator) {
    if (!isTerminated) {
      holds.begin(member, AwakeClock.nanos());
      hasHolds = true;
      locators.put(member, locator::locate);
      casts.wake();
    }
  }

  /** Holds the messages to an actor whose proc has stopped as planned, and that will restart. */
  public synchronized void expect(ActorId actor, Locator locator) {
    begin(Member.of(actor), locator);
    planned.add(Member.of(actor));
  }

  /**
   * Holds the messages that have come back from a member that restarts, and returns the other
   * reasons. Omits members that were reported before: if a node exits after it has reported some
   * members, its link returns the envelope for all of them.
   */
  synchronized SortedMap<Integer, UndeliverableReason> onReturned(
      Flight flight, ValueOverlay<UndeliverableReason> reasons) {
    SortedMap<Integer, UndeliverableReason> failures = new TreeMap<>();
    reasons.forEach(
        (reported, rank) -> {
          if (!flight.returned.get(rank)) {
            flight.returned.set(rank);
            UndeliverableReason why = reported.forActor(flight.cast.group.member(rank));
            if (!holdAgain(flight, rank, why)) {
              failures.put(rank, why);
            }
          }
        });
    return failures;
  }

  /** An initial message is meant for one successor only. */
  private boolean holdAgain(Flight flight, int rank, UndeliverableReason why) {
    SentCast cast = flight.cast;
    Member member = Member.of(cast.group, rank);
    if (!(awaitsSuccessor(member, why) || !isTerminated && flight.lacksProc(rank))
        || cast.group.tracking().isEmpty()
        || flight.initialization.isPresent()) {
      return false;
    }
    begin(member, flight.locator());
    planned.add(member);
    holds.addRejected(member, cast.number, cast, cast.sizeBytes(rank), AwakeClock.nanos());
    cast.onHeld(rank);
    return true;
  }

  private boolean awaitsSuccessor(Member member, UndeliverableReason why) {
    return !isTerminated
        && (why instanceof Restarting || planned.contains(member) && mayBeHeld(why));
  }

  /** Returns the messages by name that a hold must wait for. */
  public NamedFlights flights() {
    return flights;
  }

  /** Returns whether an actor is on hold. */
  public boolean contains(ActorId actor) {
    if (!hasHolds) {
      return false;
    }
    synchronized (this) {
      return holds.contains(Member.of(actor));
    }
  }

  /**
   * Puts an actor on hold for a message by name. Returns false if the ActorSystem has terminated.
   *
   * @param locator used unless the hold already has one
   */
  public synchronized boolean begin(ActorId actor, Supplier<IntFunction<Location>> locator) {
    if (!isTerminated) {
      holds.begin(Member.of(actor), AwakeClock.nanos());
      hasHolds = true;
      locators.computeIfAbsent(Member.of(actor), first -> locator.get());
      casts.wake();
    }
    return !isTerminated;
  }

  /**
   * Holds a message by name, or abandons it if there is no room. Returns false if its actor is not
   * on hold.
   */
  public boolean add(ActorId actor, long number, Held message, long sizeBytes) {
    Member member = Member.of(actor);
    Optional<UndeliverableReason> overflow;
    synchronized (this) {
      if (!holds.contains(member)) {
        return false;
      }
      overflow = holds.add(member, number, message, sizeBytes);
    }
    overflow.ifPresent(why -> message.abandon(member.rank(), why));
    return true;
  }

  /** Returns whether a message by name that has come back for this reason is held. */
  public synchronized boolean awaitsSuccessor(ActorId actor, UndeliverableReason why) {
    return awaitsSuccessor(Member.of(actor), why);
  }

  /**
   * Holds a message by name that has come back. Returns false if the ActorSystem has terminated.
   */
  public synchronized boolean addRejected(
      ActorId actor,
      long number,
      Held message,
      long sizeBytes,
      Supplier<IntFunction<Location>> locator) {
    boolean isHeld = begin(actor, locator);
    if (isHeld) {
      planned.add(Member.of(actor));
      holds.addRejected(Member.of(actor), number, message, sizeBytes, AwakeClock.nanos());
    }
    return isHeld;
  }

  /** Returns whether a planned stop can be what has kept a message from being delivered. */
  static boolean mayBeHeld(UndeliverableReason why) {
    return why instanceof Restarting
        || why instanceof ProcLost
        || why instanceof StaleIncarnation
        || why instanceof NodeRemoved
        || why instanceof NodeUnreachable
        || why instanceof TimedOut
        || why instanceof NoSuchName missing && missing.name() instanceof ProcId;
  }

  /** Advances all holds, on a thread that may serialize. One run follows another. */
  void tick() {
    if (!isEmpty() && dueRuns.getAndIncrement() == 0) {
      casts.asks.serializers.execute(this::runWhileDue);
    }
  }

  private void runWhileDue() {
    for (int due = dueRuns.get(); due > 0; due = dueRuns.addAndGet(-due)) {
      Map<Member, Step<Held>> steps;
      do {
        steps = nextSteps();
        steps.forEach(this::take);
      } while (steps.values().stream().anyMatch(Resend.class::isInstance));
    }
    notifyIfReleased();
  }

  private synchronized Map<Member, Step<Held>> nextSteps() {
    Set<Member> inFlight = new HashSet<>();
    forEachInFlight((flight, member, incarnation) -> inFlight.add(member));
    Map<Member, Step<Held>> steps = new HashMap<>();
    long now = AwakeClock.nanos();
    for (Member member : holds.actors()) {
      Holds.Location location = locators.get(member).apply(member.rank());
      boolean hasInFlight = inFlight.contains(member) || flights.contains(member.id());
      steps.put(member, holds.next(member, location, hasInFlight, now));
      forgetIfEnded(member);
    }
    return steps;
  }

  private void forgetIfEnded(Member member) {
    if (!holds.contains(member)) {
      locators.remove(member);
      planned.remove(member);
      hasHolds = !holds.isEmpty();
    }
  }

  private void take(Member member, Step<Held> step) {
    if (step instanceof Probe<Held> probe) {
      new ProbeFlight(member, probe).send();
    } else if (step instanceof Resend<Held> resend) {
      resend.messages().forEach(cast -> cast.resend(member.rank(), resend.to()));
    } else if (step instanceof Return<Held> back) {
      back.messages().forEach(cast -> cast.abandon(member.rank(), back.why()));
    }
  }

  /** Returns the messages that are held for an actor that will have no successor. */
  public void abandon(ActorId actor, UndeliverableReason why) {
    abandon(Member.of(actor), why);
  }

  private void abandon(Member member, UndeliverableReason why) {
    List<Held> held;
    synchronized (this) {
      held = holds.end(member);
      forgetIfEnded(member);
    }
    take(member, new Return<>(held, why));
    notifyIfReleased();
  }

  /** Returns all held messages when the ActorSystem terminates, and holds no further ones. */
  void terminate() {
    List<Member> members = new ArrayList<>();
    synchronized (this) {
      isTerminated = true;
      members.addAll(holds.actors());
    }
    members.forEach(member -> abandon(member, new SenderTerminated()));
  }

  /** Drops the state of a world that has terminated. */
  public synchronized void forget(WorldId world) {
    versions.remove(world);
  }

  synchronized boolean isEmpty() {
    return holds.isEmpty();
  }

  /** Returns a future that completes when no message is held. Empty if none is held now. */
  synchronized Optional<CompletableFuture<Done>> whenReleased() {
    return Optional.of(released).filter(any -> holds.hasMessages() || dueRuns.get() > 0);
  }

  private void notifyIfReleased() {
    CompletableFuture<Done> waiting;
    synchronized (this) {
      if (holds.hasMessages()) {
        return;
      }
      waiting = released;
      released = new CompletableFuture<>();
    }
    waiting.complete(Done.getInstance());
  }

  /** A probe, which is a cast that no actor receives. */
  private final class ProbeFlight implements CastHop.Source {
    private final Member member;
    private final Probe<Held> probe;
    private final CastId id = casts.nextId();
    private volatile Optional<UndeliverableReason> rejection = Optional.empty();

    ProbeFlight(Member member, Probe<Held> probe) {
      this.member = member;
      this.probe = probe;
    }

    void send() {
      NodeMembers to = Part.branchTo(probe.at(), member.rank());
      CastEnvelope envelope =
          new CastEnvelope(
              id,
              casts.self(),
              member.world(),
              member.actor(),
              to.members(),
              Optional.empty(),
              List.of(casts.codec.encode(new Ack())),
              /* awaited= */ true,
              Purpose.PROBE,
              Optional.empty());
      casts.sent.put(id, this);
      casts.send(to.node(), envelope, List.of(new Ack()), this);
    }

    @Override
    public void hopStarted() {} // there is only one

    @Override
    public void report(ValueOverlay<UndeliverableReason> reasons) {
      rejection = reasons.get(member.rank());
    }

    @Override
    public void hopDone() {
      casts.sent.remove(id);
      synchronized (CastHolds.this) {
        holds.probed(member, probe, rejection, AwakeClock.nanos());
      }
      if (rejection.isEmpty()) {
        tick();
      }
    }
  }
}
