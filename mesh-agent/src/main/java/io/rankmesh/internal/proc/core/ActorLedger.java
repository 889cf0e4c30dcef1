package io.rankmesh.internal.proc.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.internal.protocol.EndpointState;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage.RankStatus;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState.ActorState;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.ValueOverlay;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The actors of one proc: the state of each running actor, and the last state of each terminated
 * actor. {@link Keepalives} has their keepalives.
 *
 * <p>A name is in use until its actor has terminated. The name of a resource remains in use
 * afterwards, because a resource is created only once and its state remains available. Of the other
 * terminated actors, only the most recent ones are kept.
 *
 * <p>An input that arrives too late, such as a stop of a terminated actor, has no effect.
 */
public final class ActorLedger {

  private static final String CLIENT = "client";

  private final ProcId proc;
  private final int retention;
  private final SupervisionEvents events;
  private final SortedMap<ActorId, Entry> running = new TreeMap<>();
  private final SortedMap<ActorId, Entry> clients = new TreeMap<>();
  private final Map<ActorId, Entry> ended = new LinkedHashMap<>(); // oldest first
  private int clientsMade;
  private boolean stopping;
  private final TreeSet<ActorId> stopped = new TreeSet<>(); // since the stop of the proc began
  private List<ActorId> aborted = List.of();

  /**
   * The request that has started an actor.
   *
   * @param spawnId distinguishes the actor from those of the same name from other spawns
   * @param rank rank that the creator assigned to the proc
   * @param isResource whether the name remains in use after the actor has terminated
   */
  public record Origin(String actorType, Optional<String> spawnId, Rank rank, boolean isResource) {}

  private static final class Entry {
    final ActorId actor;
    final Origin origin;
    final Instant startedAt;
    Status status = new Status.Initializing();
    boolean hasBegun;
    Optional<String> failure = Optional.empty();
    String stopReason = "stopped by itself";
    Instant changedAt;

    Entry(ActorId actor, Origin origin, Instant now) {
      this.actor = actor;
      this.origin = origin;
      this.startedAt = now;
      this.changedAt = now;
    }

    boolean isStopping() {
      return status instanceof Status.Stopping || status instanceof Status.Timeout;
    }
  }

  /**
   * Creates an empty ledger.
   *
   * @param retention number of terminated actors that are kept
   * @param events events of the actors, which are part of their state
   */
  public ActorLedger(ProcId proc, int retention, SupervisionEvents events) {
    this.proc = proc;
    this.retention = retention;
    this.events = events;
  }

  /** Adds a starting actor, or returns the reason why no actor can be started. */
  public Optional<String> start(String name, Origin origin, Instant now) {
    if (!ActorId.isActorName(name)) {
      return Optional.of("actor names must match [A-Za-z_][A-Za-z0-9_-]*; choose another");
    }
    if (stopping) {
      return Optional.of("the proc is stopping");
    }
    if (name.equals(ProcMessage.AGENT_NAME) || isInUse(name)) {
      return Optional.of("the name is in use; choose another");
    }
    Entry entry = successor(name, origin, now);
    running.put(entry.actor, entry);
    change(entry, new Status.Initializing(), now);
    return Optional.empty();
  }

  /** Adds a failed resource without an actor. Has no effect if the name is in use. */
  public void refused(String name, Origin origin, String why, Instant now) {
    if (!isInUse(name)) {
      Entry entry = successor(name, origin, now);
      entry.failure = Optional.of(why);
      ended.put(entry.actor, entry);
      change(entry, failed(entry), now);
    }
  }

  /** Creates the entry for a new actor, and forgets a terminated actor of the same name. */
  private Entry successor(String name, Origin origin, Instant now) {
    Entry entry = new Entry(actor(name), origin, now);
    ended.remove(entry.actor);
    return entry;
  }

  /** Returns true if the name belongs to a running actor or to a resource. */
  public boolean isInUse(String name) {
    Entry last = find(name);
    return last != null && (last.origin.isResource() || running.containsKey(last.actor));
  }

  public void began(ActorId actor, Instant now) {
    Entry entry = runningEntry(actor);
    entry.hasBegun = true;
    if (entry.status instanceof Status.Initializing) {
      change(entry, new Status.Running(), now);
    }
  }

  /**
   * Marks an actor as started before its behaviour exists, so that an exception during its start
   * counts as an ordinary failure of the actor instead of a failed spawn.
   */
  public void superviseStart(ActorId actor) {
    runningEntry(actor).hasBegun = true;
  }

  public boolean hasBegun(ActorId actor) {
    return runningEntry(actor).hasBegun;
  }

  /** Marks an actor as failed because its behaviour was not created in time. */
  public void startTimedOut(ActorId actor, String why, Instant now) {
    Entry entry = runningEntry(actor);
    entry.failure = Optional.of(why);
    change(entry, failed(entry), now);
  }

  /** Marks a running actor as failed because somebody else has reported its failure. */
  public void reportedFailed(ActorId actor, Instant now) {
    Entry entry = running.get(actor);
    if (entry != null && entry.status instanceof Status.Running) {
      change(entry, failed(entry), now);
    }
  }

  /** Marks a running actor as stopping, and one that has failed as stopped. */
  public void stop(ActorId actor, String reason, Instant now) {
    Entry entry = find(actor.name());
    if (entry != null && running.containsKey(actor) && !entry.isStopping()) {
      entry.stopReason = reason;
      change(entry, new Status.Stopping(), now);
    } else if (entry != null && entry.status instanceof Status.Failed && entry.hasBegun) {
      change(entry, new Status.Stopped(), now);
    }
  }

  /** Marks a running actor as interrupted because it did not stop in time. */
  public void interrupted(ActorId actor, Duration stopTimeout, Instant now) {
    if (!isInterrupted(actor)) {
      change(runningEntry(actor), new Status.Timeout(stopTimeout), now);
    }
  }

  public boolean isInterrupted(ActorId actor) {
    return runningEntry(actor).status instanceof Status.Timeout;
  }

  /** Returns why an actor has terminated. An exception after an interrupt is not a failure. */
  public Cause terminationCause(ActorId actor, Optional<Cause> thrown) {
    return isInterrupted(actor)
        ? new Cause.Stopped("interrupted because it did not stop in time")
        : thrown.orElseGet(() -> new Cause.Stopped(runningEntry(actor).stopReason));
  }

  /**
   * Records the termination of an actor, whose supervision event must already be recorded.
   *
   * @param why the error or, if the actor has not failed, the reason for the stop
   */
  public void terminated(ActorId actor, boolean hasFailed, String why, Instant now) {
    Entry entry = requireNonNull(running.remove(actor));
    if (stopping && !aborted.contains(actor)) {
      stopped.add(actor);
    }
    boolean isFailure = hasFailed || (!entry.hasBegun && !entry.isStopping());
    entry.failure = entry.failure.or(() -> isFailure ? Optional.of(why) : Optional.empty());
    boolean isOrderly =
        entry.isStopping() || (!isFailure && !(entry.status instanceof Status.Failed));
    ended.put(actor, entry);
    change(entry, isOrderly ? new Status.Stopped() : failed(entry), now);
    forgetOldest();
  }

  private void forgetOldest() {
    Iterator<Entry> oldest = ended.values().iterator();
    for (int surplus = ended.size() - retention; surplus > 0; surplus--) {
      if (!oldest.next().origin.isResource()) {
        oldest.remove();
      }
    }
  }

  /** Returns true if the actor is running and, if a spawn is given, belongs to that spawn. */
  public boolean isRunning(ActorId actor, Optional<String> spawnId) {
    Entry entry = running.get(actor);
    return entry != null && (spawnId.isEmpty() || spawnId.equals(entry.origin.spawnId()));
  }

  /** Returns why an actor of a spawn is not running. */
  public EndpointState absence(ActorId actor, Optional<String> spawnId) {
    Entry entry = ended.get(actor);
    if (entry == null || !spawnId.equals(entry.origin.spawnId())) {
      return new EndpointState.NotSpawned();
    }
    String how = entry.failure.map("failed: "::concat).orElse("stopped: " + entry.stopReason);
    return new EndpointState.Gone(actor + " has " + how, entry.failure.isPresent());
  }

  /** Returns the running actors, ordered by name. */
  public List<ActorId> running() {
    return List.copyOf(running.keySet());
  }

  /** Refuses new actors. Actors that terminate from now on count as stopped. */
  public void stopAll(String reason, Instant now) {
    stopping = true;
    running().forEach(actor -> stop(actor, reason, now));
  }

  /** Marks all running actors as aborted because the stop timeout of the proc has expired. */
  public void abortAll(Duration stopTimeout, Instant now) {
    aborted = running();
    aborted.forEach(actor -> interrupted(actor, stopTimeout, now));
  }

  public boolean isStopping() {
    return stopping;
  }

  public boolean isStopped() {
    return stopping && running.isEmpty();
  }

  /** Returns the actors that did not stop before the stop timeout of the proc. */
  public List<ActorId> aborted() {
    return aborted;
  }

  /** Returns the actors that have stopped in time since the stop of the proc began. */
  public List<ActorId> stopped() {
    return List.copyOf(stopped);
  }

  /**
   * Adds a client and returns its ID. A client is not an actor. IDs of clients begin with {@code
   * client[1]}, because {@code client[0]} may be an actor.
   */
  public ActorId addClient(Rank rank, Instant now) {
    ActorId client = proc.actor(CLIENT, ++clientsMade);
    clients.put(client, new Entry(client, new Origin(CLIENT, Optional.empty(), rank, false), now));
    return client;
  }

  /** Removes a client. Returns false if the client was already removed. */
  public boolean removeClient(ActorId client, Instant now) {
    Entry entry = clients.remove(client);
    if (entry != null) {
      entry.changedAt = now;
      ended.put(client, entry);
      forgetOldest();
    }
    return entry != null;
  }

  /** Returns the state of an actor. */
  public ResourceState state(ResourceName name, Instant now) {
    Entry entry = find(name.value());
    return entry == null
        ? new ResourceState(name, new Status.NotExist(), Optional.empty(), now)
        : state(entry);
  }

  private ResourceState state(Entry entry) {
    boolean hasActor = entry.hasBegun || entry.failure.isEmpty();
    Optional<ActorState> actor =
        hasActor
            ? Optional.of(new ActorState(entry.actor, entry.origin.rank(), eventsOf(entry)))
            : Optional.empty();
    ResourceName name = new ResourceName(entry.actor.name());
    return new ResourceState(name, entry.status, actor, entry.changedAt);
  }

  /** Returns the status on this rank, or an empty overlay if the actor is unknown. */
  public RankStatus rankStatus(ResourceName name) {
    Entry entry = find(name.value());
    return new RankStatus(
        entry == null
            ? ValueOverlay.empty()
            : ValueOverlay.of(entry.origin.rank().value(), entry.status));
  }

  private Status failed(Entry entry) {
    List<Cause> causes = eventsOf(entry).stream().map(ActorSupervisionEvent::cause).toList();
    return new Status.Failed(entry.failure.orElse("because of supervision events: " + causes));
  }

  /** Returns the events of an actor, without those of an earlier actor with the same name. */
  private List<ActorSupervisionEvent> eventsOf(Entry entry) {
    return events.of(entry.actor).stream()
        .filter(event -> !event.occurredAt().isBefore(entry.startedAt))
        .toList();
  }

  /** Returns the types of all live actors and clients, ordered by name. */
  SortedMap<ActorId, String> liveTypes() {
    SortedMap<ActorId, String> types = new TreeMap<>();
    running.values().forEach(entry -> types.put(entry.actor, entry.origin.actorType()));
    clients.values().forEach(entry -> types.put(entry.actor, entry.origin.actorType()));
    return types;
  }

  /** Returns the most recently terminated actors and clients, oldest first. */
  List<ActorInfo> lastTerminated() {
    return ended.values().stream()
        .skip(Math.max(0, ended.size() - retention))
        .map(entry ->
            new ActorInfo(
                entry.actor,
                entry.origin.actorType(),
                entry.failure.<Status>map(Status.Failed::new).orElse(new Status.Stopped()),
                Optional.empty(),
                Optional.empty(),
                entry.changedAt))
        .toList();
  }

  private void change(Entry entry, Status next, Instant now) {
    entry.status = next;
    entry.changedAt = now;
  }

  private Entry runningEntry(ActorId actor) {
    return requireNonNull(running.get(actor));
  }

  private @Nullable Entry find(String name) {
    ActorId actor = actor(name);
    return running.getOrDefault(actor, ended.get(actor));
  }

  private ActorId actor(String name) {
    return proc.actor(name, 0);
  }
}
