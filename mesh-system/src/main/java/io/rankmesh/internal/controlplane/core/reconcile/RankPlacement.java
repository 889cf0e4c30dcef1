package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.OutputSelection.OfReader;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.host.Rendezvous;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Creates worlds and decides which host runs which ranks, at the creation of a world and when a
 * host arrives.
 */
public record RankPlacement(MeshState state, Evictions evictions) {
  /** Limit for procs inside a host's JVM. Any {@link RankSet} of them fits into one message. */
  private static final int MAX_LOCAL_PROCS_PER_HOST = 100_000;

  // Worlds

  public UpsertWorldReply upsert(WorldRequest request, Instant now) {
    Optional<WorldState> known = state.world(request.world());
    boolean isStopping = state.isStopping(request.world());
    if (!isStopping && known.filter(world -> isRepeated(request, world)).isPresent()) {
      return new UpsertWorldReply.Accepted(request.world());
    }
    Optional<Refusal> refusal =
        isStopping ? Optional.of(stopping(request.world())) : refusal(request, known);
    if (refusal.isPresent()) {
      return new UpsertWorldReply.Refused(refusal.get());
    }
    WorldState world = state.worldOrAwaiting(request.world());
    world.create(request, now);
    request.owner().ifPresent(owner -> state.emit(new Effect.AwaitOwner(owner)));
    state.changed(world);
    state.publish(world, new WorldEvent.Created(world.id(), request.shape()));
    List.copyOf(world.hosts().byRank().keySet()).forEach(rank -> schedule(world, rank, now));
    useDedicatedHosts(world, now);
    useSpareHosts(world, now);
    evictions.review(world, now);
    return new UpsertWorldReply.Accepted(world.id());
  }

  /** Returns whether the caller repeats a request because it did not receive the reply. */
  private static boolean isRepeated(WorldRequest request, WorldState world) {
    return world.request().filter(known -> known.id().equals(request.id())).isPresent();
  }

  /** Returns why the world can't be created; empty if it can. */
  private Optional<Refusal> refusal(WorldRequest request, Optional<WorldState> known) {
    Shape shape = request.shape();
    if (request.world().isReserved()) {
      return refuse(
          request.world(),
          "the name is reserved for hosts, the control plane and clients",
          "choose a name other than system or user that does not start with \"host\"");
    }
    if (!shape.isKnown()) {
      return refuse(
          request.world(), "its shape is unknown", "give it a shape such as host=2,slot=4");
    }
    if (request.procsPerHost() < 1) {
      return refuse(
          request.world(),
          "procs per host is " + request.procsPerHost(),
          "give each host at least one proc");
    }
    Optional<Refusal> tooMany = tooManyOnOneHost(request);
    if (tooMany.isPresent()) {
      return tooMany;
    }
    if (known.flatMap(WorldState::request).isPresent()) {
      return refuse(request.world(), "it already exists", "stop it first, or choose another name");
    }
    return known.stream()
        .flatMap(state -> state.slots().stream())
        .filter(slot -> !shape.contains(slot.proc().rank()))
        .findFirst()
        .flatMap(
            slot ->
                refuse(
                    request.world(),
                    slot.proc() + " has joined and is outside the shape " + shape,
                    "use a shape that holds every joined rank"));
  }

  /** Returns a refusal if a host would get more ranks than it may run. */
  Optional<Refusal> tooManyOnOneHost(WorldRequest request) {
    int maxOnOneHost = Math.min(request.procsPerHost(), request.shape().size());
    boolean local = request.environment() instanceof Environment.Local;
    int max = local ? MAX_LOCAL_PROCS_PER_HOST : state.limits().processesPerHost();
    return maxOnOneHost <= max
        ? Optional.empty()
        : refuse(
            request.world(),
            "a host would get " + maxOnOneHost + (local ? " LOCAL procs" : " procs"),
            "give each host at most " + max);
  }

  private static Optional<Refusal> refuse(WorldId world, String reason, String next) {
    return Optional.of(new Refusal("world " + world, reason, next));
  }

  private static Refusal stopping(WorldId world) {
    return new Refusal("world " + world, "it is being stopped", "try again when it has stopped");
  }

  // Hosts

  /**
   * Adds a new host and offers it to worlds. A refused host is kept, but no world uses it. Not
   * called while the whole system stops.
   *
   * @return the reason why the host is refused, if it is
   */
  public Optional<Refusal> hostArrived(HostNode host, Instant now) {
    Optional<Refusal> refusal = host.dedicated().flatMap(id -> refusal(id, host));
    state.hosts().add(host);
    if (refusal.isPresent()) {
      state.emit(new Effect.RefuseHost(host, refusal.get()));
    } else if (host.dedicated().isPresent()) {
      HostId id = host.dedicated().get();
      use(host, state.worldOrAwaiting(id.serves()), id.rank().value(), now);
    } else {
      offer(host, now);
    }
    return refusal;
  }

  private Optional<Refusal> refusal(HostId id, HostNode host) {
    String subject = "host " + id + " on " + host.node();
    if (id.serves().isReserved()) {
      return Optional.of(
          new Refusal(
              subject,
              "the world name " + id.serves() + " is reserved",
              "start it as a host of another world"));
    }
    if (state.isStopping(id.serves())) {
      return Optional.of(stopping(id.serves()));
    }
    return state
        .world(id.serves())
        .flatMap(world -> world.hosts().at(id.rank().value()))
        .map(
            first ->
                new Refusal(
                    subject,
                    "the host on " + first.node() + " already has this name",
                    "start it with another host rank"));
  }

  /**
   * Offers a host to the worlds that need more hosts, because it is reachable again or has replied
   * after a takeover. The previous control plane may not have reached it.
   */
  public void hostUsable(ClusterNode node, Instant now) {
    state.hosts().on(node).filter(state.hosts()::isForAnyWorld).ifPresent(host -> offer(host, now));
  }

  /**
   * Offers only the given host. All other hosts were already offered to every world that needs one.
   */
  private void offer(HostNode host, Instant now) {
    for (WorldState world : state.worlds()) {
      OptionalInt wanted = world.wantedHost();
      if (wanted.isPresent() && !state.isStopping(world.id()) && !world.hosts().isOn(host.node())) {
        use(host, world, wanted.getAsInt(), now);
      }
    }
  }

  /**
   * Uses the hosts that were started for this world but have no rank in it. They served an evicted
   * world of this name, or were refused because their rank was taken.
   */
  private void useDedicatedHosts(WorldState world, Instant now) {
    for (HostNode host : state.hosts().dedicatedTo(world.id())) {
      int hostRank = host.dedicated().orElseThrow().rank().value();
      if (world.hosts().at(hostRank).isEmpty()) {
        use(host, world, hostRank, now);
      }
    }
  }

  private void useSpareHosts(WorldState world, Instant now) {
    OptionalInt wanted = world.wantedHost();
    while (wanted.isPresent() && useSpareHost(world, wanted.getAsInt(), now)) {
      wanted = world.wantedHost();
    }
  }

  /** Assigns the host rank to a spare host. Returns false if there is none. */
  boolean useSpareHost(WorldState world, int hostRank, Instant now) {
    Optional<HostNode> spare = state.hosts().spareFor(world);
    spare.ifPresent(host -> use(host, world, hostRank, now));
    return spare.isPresent();
  }

  /** Assigns the host to a host rank of the world. */
  void use(HostNode host, WorldState world, int hostRank, Instant now) {
    state.hosts().use(host);
    world.hosts().add(hostRank, host);
    if (world.firstHost().equals(Optional.of(host))) {
      world.rendezvous(Optional.empty());
    }
    state.changed(world);
    if (world.request().isPresent()) {
      schedule(world, hostRank, now);
    }
  }

  // Ranks

  /** Starts the ranks of the host that were never started. */
  private void schedule(WorldState world, int hostRank, Instant now) {
    ProcStarts starts = world.schedule(hostRank, state.nextStart(now));
    if (!starts.ranks().isEmpty()) {
      spawn(world, world.hosts().at(hostRank).orElseThrow(), starts);
    }
  }

  /**
   * Asks the host to start these procs. The request is idempotent. Programs start as soon as there
   * is a port at which they can find each other.
   */
  public void spawn(WorldState world, HostNode host, ProcStarts starts) {
    WorldRequest request = world.request().orElseThrow();
    if (world.runsPrograms() && world.rendezvous().isEmpty()) {
      world.firstHost().ifPresent(h -> state.emit(new Effect.FindPort(h, world.id())));
    } else {
      state.emit(
          new Effect.SpawnProcs(
              host,
              starts,
              request.environment(),
              request.shape(),
              world.rendezvous().map(at -> group(world, at)),
              world.respawns(),
              request.gracePeriod(),
              OfReader.nameIn(request.labels()),
              world.restarts().expected(starts.ranks())));
    }
  }

  private static ProcessGroup group(WorldState world, Rendezvous at) {
    WorldRequest request = world.request().orElseThrow();
    int limit = request.recovery() instanceof Recovery.Respawn limits ? limits.maxRestarts() : 0;
    return new ProcessGroup(at, request.id(), limit, world.restartCounts());
  }

  public void portFound(Effect.FindPort request, int port) {
    Optional<WorldState> waiting = waiting(request);
    if (waiting.isPresent()) {
      WorldState world = waiting.get();
      String node = request.host().node();
      String address = node.substring(node.indexOf('@') + 1, node.lastIndexOf(':'));
      int procsPerHost = world.request().orElseThrow().procsPerHost();
      world.rendezvous(
          Optional.of(new Rendezvous(address.replaceAll("[\\[\\]]", ""), port, procsPerHost)));
      state.changed(world);
      for (HostNode host : world.hosts().byRank().values()) {
        ProcStarts.of(world.startsOn(host)).forEach(starts -> spawn(world, host, starts));
      }
    }
  }

  /** Returns the starts that wait for the requested port. */
  public List<ProcStarts> waitingStarts(Effect.FindPort request) {
    return ProcStarts.of(
        waiting(request).stream()
            .flatMap(world -> world.slots().stream())
            .filter(slot -> slot.stage() instanceof ProcSlot.Scheduled)
            .map(slot -> new ProcStart(slot.proc(), slot.start()))
            .toList());
  }

  public void portTimedOut(Effect.FindPort request) {
    waiting(request).ifPresent(world -> state.emit(request));
  }

  /** Returns the world of the request, if it still waits for a port of this host. */
  private Optional<WorldState> waiting(Effect.FindPort request) {
    return state
        .world(request.world())
        .filter(world -> !state.isStopping(world.id()) && world.rendezvous().isEmpty())
        .filter(world -> world.firstHost().equals(Optional.of(request.host())));
  }

  /** Resends a start request that has timed out, if any of its procs is still awaited. */
  public void spawnTimedOut(Effect.SpawnProcs spawn) {
    state
        .world(spawn.procs().world())
        .filter(world -> !state.isStopping(world.id()) && state.hosts().contains(spawn.host()))
        .filter(world -> spawn.procs().stream().anyMatch(start -> isScheduled(world, start)))
        .ifPresent(world -> state.emit(spawn));
  }

  private static boolean isScheduled(WorldState world, ProcStart start) {
    return world
        .slot(start.proc())
        .filter(slot -> slot.start() == start.start() && world.hasRankOf(slot))
        .filter(slot -> slot.stage() instanceof ProcSlot.Scheduled || slot.isAssumed())
        .isPresent();
  }
}
