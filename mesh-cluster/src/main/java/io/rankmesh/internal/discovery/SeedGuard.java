package io.rankmesh.internal.discovery;

import akka.Done;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import com.typesafe.config.Config;
import io.rankmesh.internal.discovery.Outsiders.Seed;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the other seed nodes while a node of an application starts, and acts as {@link Outsiders}
 * decides. Akka lets the first seed create a second cluster if the others are slow to reply.
 */
public final class SeedGuard {
  private static final Logger LOG = LoggerFactory.getLogger(SeedGuard.class);
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration REMINDER = Duration.ofMinutes(1);

  /**
   * The actor that Akka runs until a node has found a cluster. Asking for it needs no message of
   * the mesh, so a seed without the mesh replies too.
   */
  private static final String JOINER = "/system/cluster/core/daemon/*SeedNodeProcess-*";

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final Outsiders outsiders;
  private final Map<String, Watched> others = new HashMap<>();
  private final Poll controlPlane;
  private final CompletableFuture<Done> cleared = new CompletableFuture<>();
  private Optional<String> logged = Optional.empty();
  private long loggedNs;

  private record Check() {}

  private record Watched(ProcessProbe port, Poll joiner) {}

  /** Repeats a request, with at most one in flight. */
  private static final class Poll {
    private final Supplier<CompletableFuture<?>> request;
    private CompletableFuture<?> reply = CompletableFuture.failedFuture(new Exception("not asked"));
    private boolean hasSucceeded;

    Poll(Supplier<CompletableFuture<?>> request) {
      this.request = request;
    }

    /** Returns whether the last finished request has succeeded. */
    boolean succeeds() {
      if (reply.isDone()) {
        hasSucceeded = !reply.isCompletedExceptionally();
        reply = request.get();
      }
      return hasSucceeded;
    }
  }

  private SeedGuard(
      ActorSystem<?> system, List<String> seeds, Supplier<CompletableFuture<?>> ping) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.controlPlane = new Poll(ping);
    String self = cluster.selfMember().address().toString();
    Duration timeout = system.settings().config().getDuration("akka.cluster.seed-node-timeout");
    this.outsiders = new Outsiders(self, seeds, timeout, AwakeClock.nanos());
    seeds.stream()
        .filter(seed -> !seed.equals(self))
        .forEach(seed -> others.put(seed, watch(seed)));
  }

  /**
   * Starts the actor. The result completes when the node is in a cluster that has a mesh already,
   * or that no seed runs outside of; at once in a standalone mesh, which has a {@link SeedJoiner}.
   *
   * @param ping completes if the control plane of this node's cluster replies, and otherwise fails
   */
  public static CompletableFuture<Done> start(
      ActorSystem<?> system, Supplier<CompletableFuture<?>> ping) {
    Config config = system.settings().config();
    List<String> seeds = seeds(system);
    if (DowningProviders.isOfMesh(config)
        || seeds.stream().allMatch(system.address().toString()::equals)) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    SeedGuard guard = new SeedGuard(system, seeds, ping);
    system.systemActorOf(Timers.withTimers(guard::running), "mesh-seed-guard", MeshProps.AGENT);
    return guard.cleared.copy();
  }

  /** Returns the addresses of the configured seed nodes, with this node as it spells itself. */
  static List<String> seeds(ActorSystem<?> system) {
    String self = system.address().toString();
    return system.settings().config().getStringList(DiscoverySettings.SEEDS).stream()
        .map(seed -> AddressFromURIString.parse(seed).toString())
        .map(seed -> Addresses.names(seed, self) ? self : seed)
        .distinct()
        .toList();
  }

  private Watched watch(String seed) {
    return new Watched(
        ProcessProbe.ofMovable(AddressFromURIString.parse(seed)),
        new Poll(() ->
            SeedDiagnosis.firstToRespond(
                system, Addresses.spellings(List.of(seed + JOINER)), REPLY_TIMEOUT)));
  }

  private Behavior<Check> running(Timers<Check> timers) {
    timers.startTimerWithFixedDelay(new Check(), new Check(), Duration.ZERO, INTERVAL);
    return Behaviors.receiveMessage(check -> onCheck());
  }

  private Behavior<Check> onCheck() {
    if (cluster.isTerminated()) {
      return stop();
    }
    boolean isMember = !cluster.selfMember().status().equals(MemberStatus.removed());
    Map<String, Seed> seen = observe();
    long nowNs = AwakeClock.nanos();
    if (!isMember) {
      outsiders.rejoin(seen, nowNs).ifPresent(this::join);
    } else if (outsiders.mayBeginMesh(seen, nowNs) || controlPlane.succeeds()) {
      logged.ifPresent(reason -> LOG.info("this node is no longer waiting for its seed nodes"));
      cleared.complete(Done.getInstance());
      return stop();
    }
    outsiders.reason(seen, isMember, nowNs).ifPresent(reason -> warn(reason, nowNs));
    return Behaviors.same();
  }

  /** Returns the state of each seed that is not a member of this node's cluster. */
  private Map<String, Seed> observe() {
    List<String> members =
        ClusterState.members(cluster.state()).map(it -> it.address().toString()).toList();
    Map<String, Seed> seen = new HashMap<>();
    others.forEach((address, seed) -> {
      if (members.stream().noneMatch(member -> Addresses.names(address, member))) {
        seen.put(address, stateOf(seed));
      }
    });
    return seen;
  }

  private static Seed stateOf(Watched seed) {
    ProcessProbe.Result port = seed.port.ask();
    if (port == ProcessProbe.Result.REFUSED || seed.port.dropsConnections()) {
      return Seed.STOPPED;
    } else if (port == ProcessProbe.Result.NONE) {
      return Seed.SILENT;
    }
    return seed.joiner.succeeds() ? Seed.JOINING : Seed.OUTSIDE;
  }

  private void join(List<String> seeds) {
    cluster.manager().tell(new JoinSeedNodes(LocalhostSeeds.addresses(system, seeds)));
  }

  private void warn(String reason, long nowNs) {
    if (!logged.equals(Optional.of(reason)) || nowNs - loggedNs >= REMINDER.toNanos()) {
      LOG.warn("{}", reason);
      logged = Optional.of(reason);
      loggedNs = nowNs;
    }
  }

  private Behavior<Check> stop() {
    others.values().forEach(seed -> seed.port.close());
    return Behaviors.stopped();
  }
}
