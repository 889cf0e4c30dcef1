package io.rankmesh.internal.membership;

import static io.rankmesh.internal.downing.ClusterState.node;
import static java.util.Objects.requireNonNull;

import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.typesafe.config.Config;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.controlplane.MembershipEvent.NodeRemoved;
import io.rankmesh.internal.controlplane.MembershipEvent.NodeUnreachable;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.LeaseSettings;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.downing.ReplacementWait;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.ProcAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.DurationConverters;

/**
 * Translates cluster events for the control plane, until it stops. A removed host may still be
 * running its ranks. It is reported as unreachable until its lease has expired or was released, or
 * its exit is confirmed (docs/adr/quorums-and-leases.md).
 */
final class MembershipFeed {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipFeed.class);
  private static final Duration INTERVAL = Duration.ofMillis(50);

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ActorRef<MembershipEvent> subscriber;
  private final Cluster cluster;
  private final Leases leases;
  private final LeaseSettings settings;

  /**
   * Akka's down-removal margin, which is added to the wait for a lost host's lease. The losing side
   * of a partition may renew its leases for that long.
   */
  private final Duration margin;

  /** Hosts that are down or removed, and may still be running ranks. */
  private final Map<ClusterNode, ProcessProbe> lost = new HashMap<>();

  /** The removed hosts whose local procs may still be running, each with the latest cause. */
  private final Map<ClusterNode, ReplacementWait.Cause> withLocalProcs = new HashMap<>();

  sealed interface Command {}

  private record InitialState(CurrentClusterState state) implements Command {}

  private record MemberChanged(ClusterEvent.MemberEvent event) implements Command {}

  private record ReachabilityChanged(ClusterEvent.ReachabilityEvent event) implements Command {}

  private record Check() implements Command {}

  private record Expired(ClusterNode host) implements Command {}

  private MembershipFeed(
      ActorContext<Command> context, Timers<Command> timers, ActorRef<MembershipEvent> subscriber) {

    this.context = context;
    this.timers = timers;
    this.subscriber = subscriber;
    this.leases = Leases.get(context.getSystem());
    this.cluster = Cluster.get(context.getSystem());
    this.margin = DurationConverters.toJava(cluster.downingProvider().downRemovalMargin());
    this.settings = LeaseSettings.from(context.getSystem().settings().config());
  }

  /**
   * Creates the behaviour, which expects the state of the cluster and then its events.
   *
   * @param stored the hosts of the stored worlds, which may no longer be members
   */
  static Behavior<Command> create(ActorRef<MembershipEvent> subscriber, Set<ClusterNode> stored) {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    return adapters.around(
        Behaviors.setup(context -> {
          adapters.add(context.getSelf(), CurrentClusterState.class, InitialState::new);
          adapters.add(context.getSelf(), ClusterEvent.MemberEvent.class, MemberChanged::new);
          adapters.add(
              context.getSelf(), ClusterEvent.ReachabilityEvent.class, ReachabilityChanged::new);
          return Timers.withTimers(
              timers -> new MembershipFeed(context, timers, subscriber).running(stored));
        }));
  }

  private Behavior<Command> running(Set<ClusterNode> stored) {
    context.watch(subscriber);
    return Behaviors.receive(Command.class)
        .onMessage(InitialState.class, initial -> onState(initial.state(), stored))
        .onMessage(MemberChanged.class, changed -> onMember(changed.event().member()))
        .onMessage(ReachabilityChanged.class, changed -> onReachability(changed.event()))
        .onMessage(Check.class, check -> onCheck())
        .onMessage(Expired.class, expired -> onExpired(expired.host))
        .onSignal(Terminated.class, signal -> Behaviors.stopped())
        .build();
  }

  /**
   * Reports the initial cluster state to the control plane. Lost nodes come first, so that it
   * starts no ranks on them.
   */
  private Behavior<Command> onState(CurrentClusterState state, Set<ClusterNode> stored) {
    Set<ClusterNode> nodes = new HashSet<>();
    state.getMembers().forEach(member -> nodes.add(node(member)));
    stored.stream()
        .filter(nodes::add)
        .forEach(host -> loseFormerMember(host, ClusterState.isRemoved(state, host)));
    state.getUnreachable().forEach(member -> report(new NodeUnreachable(node(member))));
    state.getMembers().forEach(this::onMember);
    return report(new MembershipEvent.Nodes(nodes));
  }

  private Behavior<Command> onMember(Member member) {
    if (cluster.isTerminated()) {
      return Behaviors.same(); // a node that exits sees all nodes as removed
    }
    ClusterNode node = node(member);
    MemberStatus status = member.status();
    boolean isHost = member.hasRole(MeshRoles.HOST);
    if (status.equals(MemberStatus.down()) || status.equals(MemberStatus.removed())) {
      if (!isHost) {
        return report(new NodeRemoved(node));
      }
      return status.equals(MemberStatus.removed())
          ? loseFormerMember(node, true)
          : lose(node, Optional.empty());
    }
    if (isHost && status.equals(MemberStatus.joining())) {
      // Report the new host first, because the loss of the old one may complete a shutdown.
      report(new MembershipEvent.HostJoining(node));
    }
    // A new node proves that the earlier process at its address has exited.
    stopped(old -> old.address().equals(node.address()));
    // A host is only weakly up while any node is unreachable, and may have to replace that one.
    if (isHost && (status.equals(MemberStatus.up()) || status.equals(MemberStatus.weaklyUp()))) {
      ProcAddress agent = new ProcAddress(member.address() + "/system/" + NodeActors.HOST_AGENT);
      report(new MembershipEvent.HostUp(node, agent, member.appVersion().version()));
    } else if ((isHost || member.hasRole(MeshRoles.SYSTEM))
        && (status.equals(MemberStatus.leaving()) || status.equals(MemberStatus.exiting()))) {
      report(new MembershipEvent.NodeLeaving(node));
    }
    return Behaviors.same();
  }

  private Behavior<Command> onReachability(ClusterEvent.ReachabilityEvent event) {
    ClusterNode node = node(event.member());
    if (event instanceof ClusterEvent.UnreachableMember) {
      return report(new NodeUnreachable(node));
    }
    return lost.containsKey(node)
        ? Behaviors.same()
        : report(new MembershipEvent.NodeReachable(node));
  }

  /**
   * Reports a downed or removed host as unreachable until its ranks must have stopped. {@code
   * leaseLeft} is empty before the removal, because nodes may still renew its lease.
   */
  private Behavior<Command> lose(ClusterNode host, Optional<Duration> leaseLeft) {
    lost.computeIfAbsent(
        host, first -> ProcessProbe.of(AddressFromURIString.parse(host.address())));
    leaseLeft.ifPresent(left -> timers.startSingleTimer(new Expired(host), left));
    checkExits();
    if (lost.containsKey(host)) {
      leases.await(lost.keySet());
      leaseLeft.ifPresent(left -> logWait(host, left));
      report(new NodeUnreachable(host));
    }
    return Behaviors.same();
  }

  /**
   * Starts the waits for the ranks of a host that is no longer a member.
   *
   * @param isRemoved false if the host belongs to a former cluster
   */
  private Behavior<Command> loseFormerMember(ClusterNode host, boolean isRemoved) {
    if (isRemoved && leases.timeOfLocalProcs(host).isPresent()) {
      withLocalProcs.put(host, ReplacementWait.Cause.MARGIN);
    }
    return lose(host, Optional.of(settings.afterLoss(isRemoved).plus(margin)));
  }

  /** Ends the wait for a removed host, or extends it if its procs may still be running. */
  private Behavior<Command> onExpired(ClusterNode host) {
    Duration left = leases.timeOfProcs(host);
    return left.isZero() ? stopped(host::equals) : lose(host, Optional.of(left));
  }

  private void logWait(ClusterNode host, Duration left) {
    Config config = context.getSystem().settings().config();
    MeshCommands commands = MeshCommands.of(config, cluster.selfAddress().toString());
    LOG.warn(
        "system: waiting for up to {} s for the lease of the host {}, because any ranks on it may still be running. If it has stopped, run `{}`",
        left.toSeconds(),
        host.address(),
        commands.line("down", host.address()));
  }

  private Behavior<Command> onCheck() {
    checkExits();
    for (ClusterNode host : List.copyOf(withLocalProcs.keySet())) {
      leases.timeOfLocalProcs(host).ifPresent(wait -> checkLocalProcs(host, wait));
    }
    return Behaviors.same();
  }

  private void checkExits() {
    stopped(host -> leases.isReleased(host) || requireNonNull(lost.get(host)).hasExited());
    if (!lost.isEmpty()) {
      timers.startSingleTimer(new Check(), INTERVAL);
    }
  }

  private void checkLocalProcs(ClusterNode host, ReplacementWait wait) {
    if (wait.left().isZero()) {
      withLocalProcs.remove(host);
      report(new MembershipEvent.LocalProcsLost(host));
    } else if (withLocalProcs.put(host, wait.cause()) != wait.cause()) {
      LOG.info(
          "system: the local procs of the host {} wait for another {} s, because {}",
          host.address(),
          wait.left().toSeconds(),
          wait.cause().text());
    }
  }

  private Behavior<Command> stopped(Predicate<ClusterNode> hasStopped) {
    for (ClusterNode host : lost.keySet().stream().filter(hasStopped).toList()) {
      lost.remove(host);
      leases.await(lost.keySet());
      timers.cancel(new Expired(host));
      withLocalProcs.remove(host);
      report(new NodeRemoved(host));
    }
    return Behaviors.same();
  }

  private Behavior<Command> report(MembershipEvent event) {
    subscriber.tell(event);
    return Behaviors.same();
  }
}
