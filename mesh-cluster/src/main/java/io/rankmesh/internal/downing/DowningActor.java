package io.rankmesh.internal.downing;

import static java.util.Objects.requireNonNull;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Deploy;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import com.typesafe.config.Config;
import io.rankmesh.admin.MeshCommands;
import io.rankmesh.internal.downing.DowningStrategy.Wait;
import io.rankmesh.internal.downing.PartitionDecision.Loss;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.ProtocolMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
final class DowningActor extends AbstractActorWithTimers {
  private static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");
  private static final Duration IDLE = Duration.ofMillis(500);
  private static final Duration BUSY = Duration.ofMillis(50);

  /**
   * The interval at which a node without a control plane sends {@link WaitingNode}. Also the delay
   * before a node logs that it is waiting.
   */
  private static final Duration CALLS = Duration.ofSeconds(5);

  private final LoggingAdapter log = Logging.getLogger(getContext().getSystem(), this);
  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final Leases leases = Leases.get(Adapter.toTyped(getContext().getSystem()));
  private final String self = ClusterView.name(cluster.selfUniqueAddress());
  private final Map<String, ProcessProbe> probes = new HashMap<>();
  private final Set<String> downed = new HashSet<>();
  private final DowningStrategy strategy;
  private final Duration grace;
  private final Supplier<CompletableFuture<List<String>>> discovery;
  private Set<String> missingVoters = Set.of();
  private Wait waitsFor = Wait.NOTHING;
  private Wait logged = Wait.NOTHING;
  private boolean isExiting;
  private boolean hasMeshStopped;

  private enum Tick {
    CHECK,
    CALL
  }

  /**
   * Tells the sender of a {@link WaitingNode} to exit, because the control plane at {@code address}
   * runs without it.
   */
  record OtherMesh(String address) implements ProtocolMessage {}

  private DowningActor(
      Duration stableAfter,
      LeaseSettings settings,
      Supplier<CompletableFuture<List<String>>> discovery) {
    this.discovery = discovery;
    this.strategy = new DowningStrategy(self, stableAfter, settings);
    this.grace = settings.grace();
  }

  /**
   * Returns the props of the actor.
   *
   * @param stableAfter how long a node must be unreachable before it is removed
   * @param discovery looks up the addresses of the control plane nodes
   */
  static Props props(
      Duration stableAfter,
      LeaseSettings settings,
      Supplier<CompletableFuture<List<String>>> discovery) {
    return Props.create(
            DowningActor.class, () -> new DowningActor(stableAfter, settings, discovery))
        .withDeploy(Deploy.local())
        .withMailbox(MeshProps.MAILBOX);
  }

  @Override
  public void preStart() {
    getContext()
        .getSystem()
        .eventStream()
        .subscribe(getSelf(), ThisActorSystemQuarantinedEvent.class);
    getContext().getSystem().eventStream().subscribe(getSelf(), MeshStopped.class);
    cluster.subscribe(
        getSelf(),
        ClusterEvent.initialStateAsEvents(),
        ClusterEvent.UnreachableMember.class,
        ClusterEvent.MemberUp.class,
        ClusterEvent.MemberRemoved.class);
    getTimers().startSingleTimer(Tick.CHECK, Tick.CHECK, IDLE);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(Tick.CHECK, tick -> check())
        .matchEquals(Tick.CALL, tick -> onWaiting())
        .match(ClusterEvent.MemberRemoved.class, this::onMemberRemoved)
        .match(
            ClusterEvent.ClusterDomainEvent.class,
            event -> getTimers().startSingleTimer(Tick.CHECK, Tick.CHECK, BUSY))
        .match(WaitingNode.class, this::onWaitingNode)
        .match(MeshStopped.class, stopped -> hasMeshStopped = true)
        .match(OtherMesh.class, this::onOtherMesh)
        .match(ThisActorSystemQuarantinedEvent.class, this::onQuarantined)
        .build();
  }

  private void check() {
    ClusterView view = ClusterView.of(cluster.state());
    boolean hasNewLoss = !probes.keySet().containsAll(view.unreachable());
    getTimers().startSingleTimer(Tick.CHECK, Tick.CHECK, hasNewLoss ? BUSY : IDLE);
    if (!view.members().containsKey(self)
        || cluster.selfMember().status().equals(MemberStatus.exiting())) {
      return;
    }
    DowningStrategy.Observation seen = observe(view);
    DowningStrategy.Verdict verdict = strategy.at(seen, AwakeClock.nanos());
    if (verdict.mustExit()) {
      exit(
          "it has been without a control plane, or cut off from other nodes, for "
              + grace.toSeconds()
              + " s");
    }
    downed.retainAll(view.members().keySet());
    verdict.down().stream()
        .filter(downed::add)
        .forEach(node -> down(view.member(node), seen.exited().contains(node)));
    missingVoters = verdict.missingVoters();
    if (verdict.waitsFor() != waitsFor) {
      waitsFor = verdict.waitsFor();
      getTimers().startTimerWithFixedDelay(Tick.CALL, Tick.CALL, CALLS);
      if (waitsFor == Wait.NOTHING) {
        onWaiting(); // log the end of the wait now, so that the next wait is logged as a new one
      }
    }
  }

  private DowningStrategy.Observation observe(ClusterView view) {
    Leases.State known = leases.state();
    List<Loss> losses = new ArrayList<>(ClusterInternals.losses(cluster));
    losses.addAll(known.losses());
    Set<String> silent =
        known.losses().stream()
            .filter(loss -> loss.observer().equals(self))
            .map(Loss::subject)
            .collect(Collectors.toSet());
    Set<String> exited = new HashSet<>(exited(view));
    exited.addAll(known.exited());
    return new DowningStrategy.Observation(
        view.roster(), view.members().keySet(), losses, silent, exited, known.leastMajority());
  }

  /** Returns the unreachable members on this machine whose process has exited. */
  private Set<String> exited(ClusterView view) {
    probes.keySet().retainAll(view.unreachable());
    view.unreachable()
        .forEach(
            node -> probes.computeIfAbsent(node, n -> ProcessProbe.of(view.member(n).address())));
    return probes.keySet().stream()
        .filter(node -> !view.member(node).status().equals(MemberStatus.exiting()))
        .filter(node -> requireNonNull(probes.get(node)).hasExited())
        .collect(Collectors.toSet());
  }

  private void down(Member member, boolean hasExited) {
    log.warning(
        "removing node {} from the cluster: {}",
        member.address(),
        hasExited ? "its process has exited" : "it is unreachable, or can't reach other nodes");
    String name = ClusterView.name(member);
    if (hasExited && !leases.state().exited().contains(name)) {
      leases.reportExit(name, List.of());
    }
    cluster.down(member.address());
  }

  /**
   * On a control plane node, quarantines a downed member so that it learns of its removal when it
   * returns. Akka tells a node only once that it is down, and then quarantines it silently, so a
   * paused or partitioned node would never find out.
   */
  private void onMemberRemoved(ClusterEvent.MemberRemoved removed) {
    if (ClusterView.isVoter(cluster.selfMember())
        && removed.previousStatus().equals(MemberStatus.down())
        && !removed.member().address().equals(cluster.selfAddress())) {
      ClusterInternals.quarantine(cluster, removed.member().uniqueAddress(), "it was downed");
    }
  }

  /**
   * Returns a hint to run {@code mesh down}. The command has a placeholder for the node, because
   * only the user knows which nodes have really stopped.
   */
  private String advice(List<String> unreachable) {
    Config config = getContext().getSystem().settings().config();
    String command = MeshCommands.of(config, cluster.selfAddress().toString()).line("down", "NODE");
    return unreachable.isEmpty()
        ? ""
        : " If the unreachable nodes %s have stopped, run `%s`".formatted(unreachable, command);
  }

  private void onWaiting() {
    if (waitsFor != logged && ClusterInternals.hasBeenUp(cluster.selfMember())) {
      logged = waitsFor;
      logWait(ClusterView.of(cluster.state()));
    }
    if (waitsFor == Wait.CONTROL_PLANE && !hasMeshStopped) {
      callControlPlane();
    }
  }

  private void logWait(ClusterView view) {
    List<String> unreachable =
        view.unreachable().stream()
            .filter(node -> !node.equals(self))
            .map(ClusterView::address)
            .sorted()
            .toList();
    if (waitsFor == Wait.CONTROL_PLANE && hasMeshStopped) {
      PROGRESS.info("the mesh has stopped, and its control plane nodes are leaving");
    } else if (waitsFor == Wait.CONTROL_PLANE) {
      log.warning(
          "this node is waiting for the control plane {} for up to {} s, and then exits. Restart"
              + " lost nodes with their stores.{}",
          missingVoters.stream().map(ClusterView::address).toList(),
          grace.toSeconds(),
          advice(unreachable));
    } else if (waitsFor == Wait.HOSTS) {
      log.warning(
          "the control plane is waiting for up to {} s: it has lost most hosts, which may still be running"
              + " their ranks. Until then, ranks can't move and nodes can't join.{}",
          grace.toSeconds(),
          advice(unreachable));
    } else {
      PROGRESS.info("this node is no longer waiting");
    }
  }

  /**
   * Sends {@link WaitingNode} to the missing control plane nodes, the seeds and the discovered
   * nodes. They may have removed this node, or have restarted in another cluster.
   */
  private void callControlPlane() {
    var system = getContext().getSystem();
    ActorRef caller = getSelf();
    Set<String> voters = ClusterView.of(cluster.state()).roster().voters();
    boolean hadSoleNode = missingVoters.size() == 1 && missingVoters.containsAll(voters);
    var call = new WaitingNode(cluster.selfAddress().toString(), hadSoleNode);
    Consumer<String> send =
        node ->
            system.actorSelection(node + caller.path().toStringWithoutAddress()).tell(call, caller);
    Stream.concat(
            missingVoters.stream().map(ClusterView::address),
            system.settings().config().getStringList("akka.cluster.seed-nodes").stream())
        .distinct()
        .forEach(send);
    var unused = discovery.get().thenAccept(nodes -> nodes.forEach(send)); // the next call retries
  }

  /**
   * Handles a non-member that is waiting for a control plane. If this cluster has only control
   * plane nodes and has not removed the sender, publishes a {@link WaitingNode.Call} for the {@code
   * MemberRecorder}. Otherwise, a control plane node with the mesh's state tells the sender to
   * exit.
   */
  private void onWaitingNode(WaitingNode node) {
    Collection<Member> members = ClusterView.of(cluster.state()).members().values();
    if (members.stream().anyMatch(member -> member.address().toString().equals(node.address()))) {
      return;
    }
    ActorRef caller = getSender();
    Runnable dismissal =
        () -> caller.tell(new OtherMesh(cluster.selfAddress().toString()), ActorRef.noSender());
    if (members.stream().allMatch(ClusterView::isVoter)
        && !ClusterInternals.hasRemoved(cluster, node.address())) {
      getContext().getSystem().eventStream().publish(new WaitingNode.Call(node, dismissal));
    } else if (ClusterView.isVoter(cluster.selfMember()) && leases.isServing()) {
      dismissal.run();
    }
  }

  private void onOtherMesh(OtherMesh mesh) {
    if (waitsFor == Wait.CONTROL_PLANE) {
      exit(
          "the control plane at "
              + mesh.address()
              + " has continued without it, or belongs to a new or restored mesh");
    }
  }

  /**
   * Exits if a member has quarantined this node, as Akka's split brain resolver would, because the
   * two can never communicate again. Usually the control plane has removed this node during a pause
   * or a partition.
   */
  private void onQuarantined(ThisActorSystemQuarantinedEvent event) {
    UniqueAddress other =
        UniqueAddress.apply(event.remoteAddress().address(), event.remoteAddress().uid());
    if (ClusterView.of(cluster.state()).members().containsKey(ClusterView.name(other))) {
      exit(
          other.address()
              + " has quarantined it, usually because the cluster removed this node during a pause"
              + " or a network failure; for other causes, start that node with -Dmesh.log.akka=WARN");
    }
  }

  private void exit(String why) {
    if (!isExiting) {
      log.error("node {} is exiting: {}", cluster.selfAddress(), why);
    }
    isExiting = true;
    cluster.down(cluster.selfAddress());
  }
}
