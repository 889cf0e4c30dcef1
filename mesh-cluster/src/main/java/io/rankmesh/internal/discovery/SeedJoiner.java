package io.rankmesh.internal.discovery;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.downing.ProcessProbe.Result;
import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Akka's seed node process on a control plane node, with its seeds and its surviving former
 * members. The node joins the first of them that is in a cluster. A node that may create a cluster
 * lists itself first, so Akka creates one when all others have replied that they are in none.
 */
public final class SeedJoiner {
  /**
   * Required on a node that may create a cluster. Otherwise Akka also creates one when the other
   * nodes are silent, as they are during a partition.
   */
  public static final Config WITHOUT_TIMEOUT =
      ConfigFactory.parseString("akka.cluster.seed-node-timeout = 20d");

  private static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);

  /** Akka does not ask a node again once it has replied, but it may have joined a cluster since. */
  private static final Duration ROUND = Duration.ofSeconds(5);

  private final String name;
  private final Cluster cluster;
  private final ClusterReturn clusterReturn;
  private final boolean hasTcpPorts;
  private final Map<String, ProcessProbe> probes = new HashMap<>();
  private Seeds seeds;
  private List<Address> joining = List.of();
  private Optional<String> reported = Optional.empty();

  sealed interface Command {}

  /**
   * The nodes to contact in addition to the former members. Publishing this on the event stream
   * replaces them.
   *
   * @param mayCreate whether this node is the one that creates the cluster if there is none
   */
  public record Seeds(List<String> nodes, boolean mayCreate) implements Command {}

  private enum Tick implements Command {
    PROBE,
    NEXT_ROUND
  }

  private SeedJoiner(ActorSystem<?> system, String name, Seeds seeds, ClusterReturn clusterReturn) {
    this.name = name;
    this.cluster = Cluster.get(system);
    this.seeds = seeds;
    this.clusterReturn = clusterReturn;
    this.hasTcpPorts =
        !system.settings().config().getString("akka.remote.artery.transport").equals("aeron-udp");
    clusterReturn
        .members()
        .forEach(
            node -> probes.put(node, ProcessProbe.ofMovable(AddressFromURIString.parse(node))));
  }

  /**
   * Starts the actor, which stops when the node is a member.
   *
   * @param name name of the node in its log, such as {@code system}
   */
  public static void start(ActorSystem<?> system, String name, Seeds seeds, FormerCluster former) {
    DiscoverySettings settings = DiscoverySettings.from(system.settings().config());
    SeedJoiner joiner = new SeedJoiner(system, name, seeds, new ClusterReturn(former, settings));
    Behavior<Command> behavior =
        Behaviors.setup(context -> Behaviors.withTimers(timers -> joiner.running(context, timers)));
    system.systemActorOf(behavior, "mesh-seed-joiner", Props.empty());
  }

  private Behavior<Command> running(ActorContext<Command> context, TimerScheduler<Command> timers) {
    context
        .getSystem()
        .eventStream()
        .tell(new EventStream.Subscribe<>(Seeds.class, context.getSelf().narrow()));
    timers.startTimerWithFixedDelay(Tick.PROBE, Duration.ZERO, PROBE_INTERVAL);
    timers.startTimerWithFixedDelay(Tick.NEXT_ROUND, ROUND);
    return Behaviors.receive(Command.class)
        .onMessage(Seeds.class, this::onSeeds)
        .onMessageEquals(Tick.PROBE, this::onProbe)
        .onMessageEquals(Tick.NEXT_ROUND, this::onNextRound)
        .build();
  }

  private Behavior<Command> onSeeds(Seeds latest) {
    if (!latest.equals(seeds)) {
      seeds = latest;
      join(seedNodes(survivors())); // even the same nodes: one may have created a cluster
    }
    return Behaviors.same();
  }

  private Behavior<Command> onProbe() {
    if (!cluster.selfMember().status().equals(MemberStatus.removed())) {
      return Behaviors.stopped();
    }
    List<Address> nodes = seedNodes(survivors());
    if (!nodes.equals(joining)) {
      join(nodes);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onNextRound() {
    ClusterReturn.Survivors survivors = survivors();
    join(seedNodes(survivors));
    if (!survivors.waitingReason().equals(reported)) {
      reported = survivors.waitingReason();
      reported.ifPresent(reason -> PROGRESS.info("{}: {}", name, reason));
    }
    return Behaviors.same();
  }

  private ClusterReturn.Survivors survivors() {
    Map<String, Result> ports = new HashMap<>();
    probes.forEach((node, probe) -> ports.put(node, hasTcpPorts ? probe.ask() : Result.OPEN));
    return clusterReturn.survivors(ports, AwakeClock.nanos());
  }

  private List<Address> seedNodes(ClusterReturn.Survivors survivors) {
    Address self = cluster.selfMember().address();
    Stream<Address> others =
        Stream.concat(seeds.nodes().stream(), survivors.nodes().stream())
            .distinct()
            .map(AddressFromURIString::parse)
            .filter(node -> !node.equals(self));
    return (seeds.mayCreate() ? Stream.concat(Stream.of(self), others) : others).toList();
  }

  private void join(List<Address> nodes) {
    joining = nodes;
    cluster.manager().tell(new JoinSeedNodes(nodes));
  }
}
