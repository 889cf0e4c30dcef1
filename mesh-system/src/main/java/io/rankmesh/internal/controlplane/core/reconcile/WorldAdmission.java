package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord.UnconfirmedStop;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Admits new worlds, and the hosts that were started for them. */
public record WorldAdmission(MeshState state) {
  /** Limit for procs inside a host's JVM. Any {@code RankSet} of them fits into one message. */
  private static final int MAX_LOCAL_PROCS_PER_HOST = 100_000;

  /** Maximum number of hosts that a refusal lists. */
  private static final int MAX_LISTED = 5;

  /** Limit for the requests of all worlds, which the store may have to write and send at once. */
  private static final int MAX_STORED_BYTES = 32 * 1024 * 1024;

  // Worlds

  public UpsertWorldReply upsert(WorldRequest request, Instant now) {
    Optional<WorldRequest> known = state.converging(request.world()).flatMap(WorldState::request);
    if (known.filter(earlier -> earlier.uid().equals(request.uid())).isPresent()) {
      return new UpsertWorldReply.Accepted(request.world()); // the reply was lost
    }
    Optional<Refusal> refusal = refusal(request);
    if (refusal.isPresent()) {
      return new UpsertWorldReply.Refused(refusal.get());
    }
    WorldState world = state.worldOrAwaiting(request.world());
    world.request(request);
    UnconfirmedStop before = state.unconfirmedStops().get(world.id());
    if (before != null) { // no rank starts until the previous world's programs have been killed
      world.group(world.group().withHold(true));
      state.unconfirmedStop(world.id(), before.withHold(false));
    }
    world.status(new WorldStatus.Unhealthy(now));
    request.creator().ifPresent(creator -> state.emit(new Effect.AwaitCreator(creator)));
    // Adopt unused hosts that were started for this name, such as those of an evicted world.
    for (HostNode host : state.hosts().dedicatedTo(world.id())) {
      int hostRank = host.dedicated().orElseThrow().rank().value();
      if (world.hosts().at(hostRank).isEmpty()) {
        world.hosts().add(hostRank, host);
      }
    }
    world.hosts().byRank().keySet().forEach(hostRank -> offerOwnRanks(world, hostRank));
    return new UpsertWorldReply.Accepted(world.id());
  }

  /**
   * Queues the ranks of a host that was started for this world, even if lower ranks still lack a
   * host.
   */
  private static void offerOwnRanks(WorldState world, int hostRank) {
    world.request().ifPresent(request -> request.ranksOf(hostRank).forEach(world.queue()::add));
  }

  /** Returns why the world can't be created; empty if it can. */
  private Optional<Refusal> refusal(WorldRequest request) {
    WorldId id = request.world();
    Shape shape = request.shape();
    if (state.isStopping(id)) {
      return stopping(id);
    }
    List<String> silent = state.unconfirmedHosts(id).stream().map(ClusterNode::address).toList();
    if (!silent.isEmpty()) {
      return refuse(
          id,
          "the previous world of this name may still be running on hosts that have not confirmed its stop: "
              + String.join(", ", Causes.first(MAX_LISTED, silent)),
          "try again when they are back or have been removed from the cluster, or choose another name");
    }
    if (state.hasStopped(request.uid())) {
      return refuse(id, "it was created, and has terminated since", "create it again");
    }
    if (id.isReserved()) {
      return refuse(
          id,
          "the name is reserved for hosts, the control plane and clients",
          "choose a name other than system or user that does not start with \"host\"");
    }
    if (!shape.isKnown()) {
      return refuse(id, "its shape is unknown", "give it a shape such as host=2,slot=4");
    }
    if (request.procsPerHost() < 1) {
      return refuse(
          id, "procs per host is " + request.procsPerHost(), "give each host at least one proc");
    }
    Optional<Refusal> tooLarge =
        tooManyOnOneHost(request, state.limits()).or(request::oversize).or(() -> noRoom(request));
    if (tooLarge.isPresent()) {
      return tooLarge;
    }
    if (state.converging(id).isPresent()) {
      return refuse(id, "it already exists", "choose another name, or stop it if nothing uses it");
    }
    return state
        .world(id)
        .flatMap(world -> world.ranks().from(shape.size()).findFirst())
        .map(slot -> slot.proc() + " has joined and is outside the shape " + shape)
        .flatMap(reason -> refuse(id, reason, "use a shape that holds every joined rank"));
  }

  private Optional<Refusal> noRoom(WorldRequest request) {
    long others = state.worlds().stream().mapToLong(WorldState::requestBytes).sum();
    long bytes = request.bytes() + others;
    return bytes <= MAX_STORED_BYTES
        ? Optional.empty()
        : refuse(
            request.world(),
            "the specifications of all worlds would have %s bytes, but the limit is %s"
                .formatted(bytes, MAX_STORED_BYTES),
            "stop worlds that are not needed");
  }

  /** Returns a refusal if a host would get more ranks than it may run. */
  private static Optional<Refusal> tooManyOnOneHost(WorldRequest request, Limits limits) {
    int maxOnOneHost = Math.min(request.procsPerHost(), request.shape().size());
    boolean local = request.environment().runsInHost();
    long inProcesses = (long) limits.processesPerHost() * request.environment().procsPerJvm();
    long max = local ? MAX_LOCAL_PROCS_PER_HOST : Math.min(inProcesses, MAX_LOCAL_PROCS_PER_HOST);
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

  private static Optional<Refusal> stopping(WorldId world) {
    return refuse(world, "it is being stopped", "try again when it has stopped");
  }

  // Hosts

  /** Adds a new host. A refused host is told why, and is kept, but no world uses it. */
  public void hostArrived(HostNode host) {
    Optional<Refusal> refusal = host.dedicated().flatMap(id -> refusal(id, host));
    state.hosts().add(host);
    if (refusal.isPresent()) {
      state.emit(new Effect.RefuseHost(host, refusal.get()));
    } else if (host.dedicated().isPresent()) {
      HostId id = host.dedicated().get();
      WorldState world = state.worldOrAwaiting(id.serves());
      world.hosts().add(id.rank().value(), host);
      offerOwnRanks(world, id.rank().value());
    }
    state.hostUsable();
  }

  private Optional<Refusal> refusal(HostId id, HostNode host) {
    String subject = "host " + id + " on " + host.node();
    if (id.serves().isReserved()) {
      String reason = "the world name " + id.serves() + " is reserved";
      return Optional.of(new Refusal(subject, reason, "start it as a host of another world"));
    }
    if (state.isStopping(id.serves())) {
      return stopping(id.serves());
    }
    return state
        .world(id.serves())
        .flatMap(world -> world.hosts().at(id.rank().value()))
        .map(first -> "the host on " + first.node() + " already has this name")
        .map(reason -> new Refusal(subject, reason, "start it with another host rank"));
  }
}
