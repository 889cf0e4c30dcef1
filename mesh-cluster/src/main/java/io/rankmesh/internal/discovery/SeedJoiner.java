package io.rankmesh.internal.discovery;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.downing.ProcessProbe.Result;
import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Akka's seed node process on a control plane node, as its {@link Formation} decides. The node
 * joins the first of the listed nodes that is in a cluster. A node that may create a cluster lists
 * itself first, so Akka creates one when all others have replied that they are in none.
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

  /**
   * The interval at which joining starts over. Akka does not ask a node twice, but that node may
   * have joined a cluster since.
   */
  private static final Duration ROUND = Duration.ofSeconds(5);

  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final String name;
  private final Cluster cluster;
  private final DiscoverySettings settings;
  private final List<String> former;
  private final Formation formation;
  private final boolean hasTcpPorts;
  private final Map<String, ProcessProbe> probes = new HashMap<>();
  private List<String> listed;
  private List<Address> joining = List.of();
  private Optional<String> reported = Optional.empty();

  private sealed interface Command {}

  private record Listed(List<String> nodes) implements Command, DeadLetterSuppression {}

  private record Called(String node) implements Command {}

  private enum Tick implements Command {
    PROBE,
    LOOK_UP,
    NEXT_ROUND
  }

  private SeedJoiner(
      ActorContext<Command> context,
      Timers<Command> timers,
      String name,
      DiscoverySettings settings,
      boolean isReturning,
      FormerCluster former) {
    this.context = context;
    this.timers = timers;
    this.name = name;
    this.cluster = Cluster.get(context.getSystem());
    this.settings = settings;
    this.former = former.nodes();
    this.listed = settings.seeds();
    this.formation = new Formation(self(), isReturning, former.nodes(), settings);
    Config config = context.getSystem().settings().config();
    this.hasTcpPorts = !config.getString("akka.remote.artery.transport").equals("aeron-udp");
    former.contacts(DiscoverySettings.hostAndPort(config)).forEach(this::contact);
  }

  /**
   * Starts the actor, which stops when the node is a member.
   *
   * @param name name of the node in its log, such as {@code system}
   * @param isReturning whether the node's store has the state of a mesh
   */
  public static void start(
      ActorSystem<?> system,
      String name,
      DiscoverySettings settings,
      boolean isReturning,
      FormerCluster former) {
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Timers.withTimers(timers ->
                new SeedJoiner(context, timers, name, settings, isReturning, former).running()));
    system.systemActorOf(behavior, "mesh-seed-joiner", MeshProps.DEFAULT);
  }

  private Behavior<Command> running() {
    var calls = context.messageAdapter(WaitingNode.class, node -> new Called(node.address()));
    context.getSystem().eventStream().tell(new EventStream.Subscribe<>(WaitingNode.class, calls));
    timers.startTimerWithFixedDelay(Tick.PROBE, PROBE_INTERVAL);
    timers.startTimerWithFixedDelay(Tick.NEXT_ROUND, ROUND);
    context.getSelf().tell(Tick.LOOK_UP);
    return Behaviors.receive(Command.class)
        .onMessage(Command.class, command -> isMember(), command -> Behaviors.stopped())
        .onMessage(Listed.class, this::onListed)
        .onMessage(Called.class, this::onCalled)
        .onMessageEquals(Tick.LOOK_UP, this::onLookUp)
        .onMessageEquals(Tick.PROBE, this::onProbe)
        .onMessageEquals(Tick.NEXT_ROUND, this::onNextRound)
        .build();
  }

  /**
   * Looks up the control plane nodes. A failed lookup keeps the last list, and is left to the
   * {@link JoinReporter} to report.
   */
  private Behavior<Command> onLookUp() {
    List<String> last = listed;
    context.pipeToSelf(
        settings.listed(context.getSystem()),
        (nodes, failure) -> new Listed(failure == null ? nodes : last));
    return Behaviors.same();
  }

  private Behavior<Command> onListed(Listed latest) {
    listed = latest.nodes();
    timers.startSingleTimer(Tick.LOOK_UP, LOOKUP_INTERVAL);
    return onProbe();
  }

  /**
   * Contacts a node that has reported waiting for a control plane, if it was in this node's former
   * cluster. That is safe because a node reports only to the addresses of its own control plane.
   */
  private Behavior<Command> onCalled(Called call) {
    if (former.contains(call.node())) {
      contact(call.node());
    }
    return Behaviors.same();
  }

  private void contact(String node) {
    if (!node.equals(self())) {
      probes.computeIfAbsent(node, it -> ProcessProbe.ofMovable(AddressFromURIString.parse(it)));
    }
  }

  private Behavior<Command> onProbe() {
    List<Address> nodes = seedNodes(plan());
    if (!nodes.equals(joining)) {
      join(nodes);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onNextRound() {
    Formation.Plan plan = plan();
    join(seedNodes(plan));
    if (!plan.waitingReason().equals(reported)) {
      reported = plan.waitingReason();
      reported.ifPresent(reason -> PROGRESS.info("{}: {}", name, reason));
    }
    return Behaviors.same();
  }

  private Formation.Plan plan() {
    listed.forEach(this::contact);
    Map<String, Result> ports = new HashMap<>();
    probes.forEach((node, probe) -> ports.put(node, hasTcpPorts ? probe.ask() : Result.OPEN));
    return formation.at(listed, ports, AwakeClock.nanos());
  }

  private List<Address> seedNodes(Formation.Plan plan) {
    return Stream.concat(Stream.of(self()).filter(self -> plan.mayCreate()), plan.nodes().stream())
        .map(AddressFromURIString::parse)
        .toList();
  }

  private String self() {
    return cluster.selfMember().address().toString();
  }

  private boolean isMember() {
    return !cluster.selfMember().status().equals(MemberStatus.removed());
  }

  private void join(List<Address> nodes) {
    joining = nodes;
    cluster.manager().tell(new JoinSeedNodes(nodes));
  }
}
