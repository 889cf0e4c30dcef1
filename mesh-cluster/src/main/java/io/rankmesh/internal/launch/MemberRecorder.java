package io.rankmesh.internal.launch;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.internal.membership.ControlPlaneMembers;
import io.rankmesh.internal.store.StoreDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link LastMembers} of a control plane node up to date. After a restart, the former
 * members remain valid until a majority of their control plane nodes is back. Until then, this node
 * does not take over, because its own state may be out of date.
 *
 * <p>A store is used by one process at a time. So this node reports the exit of its predecessors,
 * which would otherwise keep it from being admitted at another address.
 */
final class MemberRecorder {
  /** Akka updates its view of the cluster some time after an event, and a disk may recover. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Set<MemberStatus> PRESENT =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());
  private static final Logger LOG = LoggerFactory.getLogger(MemberRecorder.class);

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final LastMembers file;
  private final ControlPlaneMembers members;
  private final int nodes;
  private final CompletableFuture<Done> restart;
  private FormerCluster former;
  private Optional<FormerCluster> written = Optional.empty();
  private boolean hasFailed;

  private enum Check {
    NOW
  }

  private MemberRecorder(
      ActorSystem<?> system,
      LastMembers file,
      FormerCluster former,
      CompletableFuture<Done> restart) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.file = file;
    this.members = MeshNode.get(system).controlPlaneNode().orElseThrow().members();
    this.nodes = DiscoverySettings.nodes(system.settings().config());
    this.former = former;
    this.restart = restart;
  }

  /**
   * Starts the recorder. Call this method before the node can create a cluster.
   *
   * @param restart completed if the node must restart, to join hosts that wait for it
   */
  static void start(
      ActorSystem<?> system,
      LastMembers file,
      FormerCluster former,
      CompletableFuture<Done> restart) {
    MemberRecorder recorder = new MemberRecorder(system, file, former, restart);
    recorder.members.await(recorder.missing());
    ActorRef<Object> actor =
        system.systemActorOf(
            Behaviors.withTimers(recorder::running),
            "mesh-member-recorder",
            DispatcherSelector.blocking());
    recorder.cluster.subscriptions().tell(Subscribe.create(actor.narrow(), MemberEvent.class));
    system.eventStream().tell(new EventStream.Subscribe<>(WaitingNode.class, actor.narrow()));
  }

  private Behavior<Object> running(TimerScheduler<Object> timers) {
    timers.startTimerWithFixedDelay(Check.NOW, INTERVAL);
    return Behaviors.receive(Object.class)
        .onMessage(WaitingNode.class, this::onWaitingNode)
        .onAnyMessage(change -> onCheck())
        .build();
  }

  private Behavior<Object> onWaitingNode(WaitingNode node) {
    if (!isPresent() || !write(written.orElse(former).with(List.of(node.address())))) {
      return Behaviors.same();
    }
    LOG.warn("system: restarting to join {}, which is waiting for this node", node.address());
    restart.complete(Done.getInstance());
    return Behaviors.stopped();
  }

  private Behavior<Object> onCheck() {
    if (!former.predecessors().isEmpty()) {
      write(former);
      former.predecessors().forEach(node -> Leases.get(system).reportExit(node, former.members()));
    }
    List<String> missing = missing();
    members.await(missing);
    Map<Boolean, List<String>> byRole =
        others()
            .collect(
                Collectors.partitioningBy(
                    member -> member.hasRole(MeshRoles.SYSTEM),
                    Collectors.mapping(MemberRecorder::address, Collectors.toList())));
    boolean hasMajority =
        requireNonNull(byRole.get(true)).size() + 1 >= DiscoverySettings.majority(nodes);
    if (missing.isEmpty() && isPresent() && hasMajority && members.isCaughtUp()) {
      former = FormerCluster.NONE;
      write(
          new FormerCluster(
              requireNonNull(byRole.get(true)), requireNonNull(byRole.get(false)), List.of()));
    }
    return Behaviors.same();
  }

  /** If an older control plane node is up, that one takes over, or has done so. */
  private List<String> missing() {
    List<Member> up =
        others()
            .filter(member -> member.hasRole(MeshRoles.SYSTEM))
            .filter(member -> member.status().equals(MemberStatus.up()))
            .toList();
    return up.stream().anyMatch(member -> member.isOlderThan(cluster.selfMember()))
        ? List.of()
        : former.missing(up.stream().map(MemberRecorder::address).toList(), nodes);
  }

  private boolean write(FormerCluster others) {
    FormerCluster current = others.after(members.self());
    try {
      if (!written.equals(Optional.of(current))) {
        file.write(current);
        written = Optional.of(current);
      }
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.error(
            "store {}: can't be written: {}; free or repair the disk before this node restarts",
            file.file(),
            StoreDirectory.reason(e));
      }
      hasFailed = true;
    }
    return !hasFailed;
  }

  private boolean isPresent() {
    return PRESENT.contains(cluster.selfMember().status());
  }

  private Stream<Member> others() {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(member -> !member.address().equals(cluster.selfMember().address()));
  }

  private static String address(Member member) {
    return member.address().toString();
  }
}
