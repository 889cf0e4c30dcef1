package io.rankmesh.internal.downing;

import static java.util.Objects.requireNonNull;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.UnreachableMember;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.typesafe.config.Config;
import io.rankmesh.internal.downing.DowningStrategy.Wait;
import io.rankmesh.internal.downing.PartitionDecision.Unreachable;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.ProtocolMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks the cluster and carries out the decisions of the {@link DowningStrategy}.
 *
 * <p>This is a classic actor, as Akka's own resolver is: a {@code DowningProvider} supplies classic
 * props. It also answers the sender of a {@link WaitingNode}, which a typed actor can't see.
 */
public final class DowningActor extends AbstractActorWithTimers {
  private static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");
  private static final Duration IDLE = Duration.ofMillis(500);
  private static final Duration BUSY = Duration.ofMillis(50);

  /**
   * The interval at which a node without a control plane sends {@link WaitingNode}. Also the delay
   * before a node logs that it is waiting.
   */
  private static final Duration CALLS = Duration.ofSeconds(5);

  /**
   * The interval of the calls to its missing control plane nodes. A node that starts there with the
   * wrong store should hear of this mesh before it answers any client.
   */
  private static final Duration QUICK_CALLS = Duration.ofMillis(500);

  private final ActorSystem system = getContext().getSystem();
  private final Config config = system.settings().config();
  private final LoggingAdapter log = Logging.getLogger(system, this);
  private final Cluster cluster = Cluster.get(system);
  private final Leases leases = Leases.get(Adapter.toTyped(system));
  private final LeaseSettings settings = LeaseSettings.from(config);
  private final String self = ClusterView.name(cluster.selfUniqueAddress());
  private final Map<String, ProcessProbe> probes = new HashMap<>();
  private final Set<String> downed = new HashSet<>();
  private final DowningStrategy strategy;
  private final Supplier<CompletableFuture<List<String>>> seeds;
  private final Supplier<Optional<MeshDowning.Callers>> callers;
  private Set<String> missing = Set.of();
  private Wait waitsFor = Wait.NOTHING;
  private Wait logged = Wait.NOTHING;
  private boolean hasGivenUp;
  private boolean hasMeshStopped;

  private enum Tick {
    CHECK,
    CALL,
    QUICK_CALL
  }

  /**
   * Tells the sender of a {@link WaitingNode} to exit, because the control plane at {@code address}
   * runs without it.
   */
  @JsonTypeName("downing.other-mesh")
  record OtherMesh(String address) implements ProtocolMessage {}

  /**
   * @param stableAfter how long a node must be unreachable before it is downed
   * @param seeds looks up the addresses of the control plane nodes
   * @param callers returns who judges the calls of other nodes; empty unless this is a control
   *     plane node
   */
  DowningActor(
      Duration stableAfter,
      Supplier<CompletableFuture<List<String>>> seeds,
      Supplier<Optional<MeshDowning.Callers>> callers) {
    this.callers = callers;
    this.seeds = seeds;
    this.strategy = new DowningStrategy(self, stableAfter, settings);
  }

  @Override
  public void preStart() {
    system.eventStream().subscribe(getSelf(), ThisActorSystemQuarantinedEvent.class);
    system.eventStream().subscribe(getSelf(), MeshStopped.class);
    cluster.subscribe(
        getSelf(), ClusterEvent.initialStateAsEvents(), MemberEvent.class, UnreachableMember.class);
    checkAfter(IDLE);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(Tick.CHECK, tick -> check())
        .matchEquals(Tick.CALL, tick -> onWaiting())
        .matchEquals(Tick.QUICK_CALL, tick -> callMissing())
        .match(ClusterEvent.MemberRemoved.class, this::onMemberRemoved)
        .match(ClusterEvent.ClusterDomainEvent.class, event -> checkAfter(BUSY))
        .match(WaitingNode.class, this::onWaitingNode)
        .match(MeshStopped.class, stopped -> hasMeshStopped = true)
        .match(OtherMesh.class, this::onOtherMesh)
        .match(ThisActorSystemQuarantinedEvent.class, this::onQuarantined)
        .build();
  }

  private void checkAfter(Duration delay) {
    getTimers().startSingleTimer(Tick.CHECK, Tick.CHECK, delay);
  }

  private void check() {
    ClusterView view = ClusterView.of(cluster.state());
    checkAfter(probes.keySet().containsAll(view.unreachable()) ? IDLE : BUSY);
    if (!view.notDown().containsKey(self)
        || isExiting(cluster.selfMember())
        || leases.state().exited().contains(self)) {
      return;
    }
    DowningStrategy.Observation seen = observe(view);
    DowningStrategy.Verdict verdict = strategy.at(seen, AwakeClock.nanos());
    downed.retainAll(view.notDown().keySet());
    verdict.down().stream()
        .filter(downed::add)
        .forEach(node -> down(view.member(node), seen.exited().contains(node)));
    missing = verdict.missing();
    if (verdict.mustExit()) {
      exit("it has waited in vain for " + subject(verdict.waitsFor()));
    }
    if (verdict.waitsFor() != waitsFor) {
      waitsFor = verdict.waitsFor();
      getTimers().startTimerWithFixedDelay(Tick.CALL, Tick.CALL, CALLS);
      if (lacksControlPlane()) {
        getTimers().startTimerWithFixedDelay(Tick.QUICK_CALL, Tick.QUICK_CALL, QUICK_CALLS);
      } else {
        getTimers().cancel(Tick.QUICK_CALL);
      }
      if (waitsFor == Wait.NOTHING) {
        onWaiting(); // log the end of the wait now, so that the next wait is logged as a new one
      }
    }
  }

  private DowningStrategy.Observation observe(ClusterView view) {
    Leases.State known = leases.state();
    List<Unreachable> ofAkka = ClusterInternals.reachability(cluster);
    Set<String> unreachable =
        subjects(ofAkka, view.notDown()::containsKey)
            .filter(node -> view.notDown().containsKey(node) && !isExiting(view.member(node)))
            .collect(Collectors.toSet());
    return new DowningStrategy.Observation(
        view.nodes(),
        view.notDown().keySet(),
        unreachable,
        Stream.concat(ofAkka.stream(), known.reports().stream()).toList(),
        subjects(known.reports(), self::equals).collect(Collectors.toSet()),
        Stream.concat(exited(view), known.exited().stream()).collect(Collectors.toSet()),
        known.extending(),
        known.leastMajority());
  }

  private static Stream<String> subjects(List<Unreachable> reports, Predicate<String> observers) {
    return reports.stream().filter(it -> observers.test(it.observer())).map(Unreachable::subject);
  }

  private static boolean isExiting(Member member) {
    return member.status().equals(MemberStatus.exiting());
  }

  /** Returns the unreachable nodes on this machine whose process has exited. */
  private Stream<String> exited(ClusterView view) {
    probes.keySet().retainAll(view.unreachable());
    for (String node : view.unreachable()) {
      probes.computeIfAbsent(node, first -> ProcessProbe.of(view.member(node).address()));
    }
    return probes.keySet().stream().filter(node -> requireNonNull(probes.get(node)).hasExited());
  }

  private void down(Member member, boolean hasExited) {
    log.warning(
        "removing node {} from the cluster: {}",
        member.address(),
        hasExited ? "it has exited" : "it is unreachable, or can't reach the nodes that it needs");
    if (hasExited && !leases.state().exited().contains(ClusterView.name(member))) {
      leases.reportExit(ClusterState.node(member), List.of());
    }
    cluster.down(member.address());
  }

  /**
   * On a control plane node, quarantines a downed node so that it learns of its removal when it
   * returns. Akka tells a node only once that it is down, and then quarantines it silently, so a
   * paused or partitioned node would never find out.
   */
  private void onMemberRemoved(ClusterEvent.MemberRemoved removed) {
    if (ClusterView.isControlPlane(cluster.selfMember())
        && removed.previousStatus().equals(MemberStatus.down())
        && !removed.member().address().equals(cluster.selfAddress())) {
      ClusterInternals.quarantine(cluster, removed.member().uniqueAddress(), "it was downed");
    }
  }

  /** Logs a new wait, unless it is the normal one of a cluster that is being formed. */
  private void onWaiting() {
    List<String> unreachable = new ArrayList<>(ClusterState.unreachable(cluster.state()));
    unreachable.remove(cluster.selfAddress().toString());
    if (waitsFor != logged && (waitsFor != Wait.ADMISSION || !unreachable.isEmpty())) {
      logged = waitsFor;
      logWait(unreachable);
    }
    if (lacksControlPlane() && !hasMeshStopped) {
      Consumer<String> call = call();
      var _ =
          seeds
              .get()
              .thenAccept(
                  nodes -> Addresses.spellings(nodes).forEach(call)); // the next call retries
    }
  }

  private boolean lacksControlPlane() {
    return waitsFor == Wait.CONTROL_PLANE || waitsFor == Wait.ADMISSION;
  }

  private String subject(Wait wait) {
    return switch (wait) {
      case SILENT_MEMBERS -> "silent nodes, which keep others from joining";
      case HOSTS -> "most hosts, which may be extending the lease of one that has ranks";
      case OTHER_MEMBERS -> "the repair of its links to other nodes";
      default ->
          missing.isEmpty() && !ClusterInternals.hasBeenUp(cluster.selfMember())
              ? "its admission, which needs all nodes to be reachable and most control plane nodes"
              : "the control plane " + missing.stream().map(ClusterView::address).toList();
    };
  }

  /**
   * Logs what this node is waiting for, or that the wait has ended. The suggested {@code mesh down}
   * command has a placeholder for the node, because only the operator knows which nodes have
   * stopped.
   */
  private void logWait(List<String> unreachable) {
    if (waitsFor == Wait.NOTHING) {
      PROGRESS.info("this node is no longer waiting");
    } else if (hasMeshStopped) {
      PROGRESS.info("the mesh has stopped, and its control plane nodes are leaving");
    } else {
      Duration limit =
          switch (waitsFor) {
            case ADMISSION, SILENT_MEMBERS -> settings.duration();
            case HOSTS -> settings.outage().plus(settings.duration());
            default -> settings.outage();
          };
      String down = MeshCommands.of(config, cluster.selfAddress().toString()).line("down", "NODE");
      String hint =
          " If the unreachable nodes %s have stopped, run `%s`".formatted(unreachable, down);
      log.warning(
          "this node is waiting for {}. It {} within {} s. Restart lost nodes, with their stores.{}",
          subject(waitsFor),
          waitsFor.endsInExit() ? "exits" : "removes them",
          limit.toSeconds(),
          unreachable.isEmpty() ? "" : hint);
    }
  }

  private void callMissing() {
    if (!hasMeshStopped) {
      missing.stream().map(ClusterView::address).forEach(call());
    }
  }

  /**
   * Returns a function that sends {@link WaitingNode} to an address, from any thread. The node
   * there may have removed this one, or have restarted in another cluster.
   */
  private Consumer<String> call() {
    ActorRef caller = getSelf();
    String path = caller.path().toStringWithoutAddress();
    Leases.State own = leases.state();
    var call =
        new WaitingNode(cluster.selfAddress().toString(), own.mesh(), Optional.of(own.hasRanks()));
    return node -> system.actorSelection(node + path).tell(call, caller);
  }

  /**
   * Handles a node of another cluster that is waiting for its control plane. A control plane node
   * with the mesh's state may tell it to exit. One that has no cluster yet may want to join it, so
   * the message is published for the {@code SeedJoiner}.
   */
  private void onWaitingNode(WaitingNode node) {
    Set<String> nodes = ClusterView.of(cluster.state()).notDown().keySet();
    if (!nodes.contains(self)) {
      system.eventStream().publish(node);
    }
    if (nodes.stream().map(ClusterView::address).noneMatch(node.address()::equals)) {
      callers.get().ifPresent(judge -> onOutsider(node, judge, nodes.contains(self)));
    }
  }

  private void onOutsider(WaitingNode node, MeshDowning.Callers judge, boolean isMember) {
    if (!isMember || !leases.isServing()) {
      judge.onEarlyCall(node);
    } else if (judge.dismisses(node, ClusterInternals.hasRemoved(cluster, node.address()))) {
      log.warning(
          "telling {} to exit with its ranks: it was removed, or belongs to an earlier cluster or mesh",
          node.address());
      getSender().tell(new OtherMesh(cluster.selfAddress().toString()), ActorRef.noSender());
    }
  }

  private void onOtherMesh(OtherMesh mesh) {
    if (lacksControlPlane()) {
      exit(
          "the control plane at "
              + mesh.address()
              + " has continued without it, or belongs to a new or restored mesh");
    }
  }

  /**
   * Exits if a node has quarantined this node, as Akka's split brain resolver would, because the
   * two can never communicate again. Usually the control plane has removed this node during a pause
   * or a partition.
   */
  private void onQuarantined(ThisActorSystemQuarantinedEvent event) {
    var other = new UniqueAddress(event.remoteAddress().address(), event.remoteAddress().uid());
    if (ClusterView.of(cluster.state()).notDown().containsKey(ClusterView.name(other))) {
      exit(
          other.address()
              + " has quarantined it, usually because the cluster removed this node during a pause"
              + " or a network failure; for other causes, start that node with -Dmesh.log.akka=WARN");
    }
  }

  private void exit(String why) {
    if (!hasGivenUp) {
      log.error("node {} is exiting: {}", cluster.selfAddress(), why);
    }
    hasGivenUp = true;
    cluster.down(cluster.selfAddress());
  }
}
