package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.internal.membership.ControlPlaneMembers;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.store.StoreDirectory;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link LastMembers} of a control plane node up to date. After a restart, the former
 * members remain valid until the node has caught up. Also answers the waiting nodes of another
 * cluster.
 *
 * <p>A store is used by one process at a time. So this node reports the exit of the earlier
 * processes that used its store, which would otherwise keep it from being admitted at another
 * address.
 */
final class MemberRecorder {
  /**
   * The interval of the periodic check. Events are not enough, because Akka's cluster state lags
   * behind them and a failed write must be retried.
   */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Set<MemberStatus> PRESENT =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());
  private static final Logger LOG = LoggerFactory.getLogger(MemberRecorder.class);

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final LastMembers file;
  private final ControlPlaneNode node;
  private final ControlPlaneMembers members;
  private final boolean isNew;
  private final List<String> formerMembers;
  private final List<ClusterNode> formerPredecessors;
  private final Set<String> ignored = new HashSet<>();
  private final CompletableFuture<Done> restart;
  private FormerCluster former;
  private Optional<FormerCluster> written = Optional.empty();
  private boolean hasFailed;

  private sealed interface Command {}

  private record Called(WaitingNode.Call call) implements Command {}

  private enum Check implements Command {
    NOW
  }

  private MemberRecorder(
      ActorSystem<?> system,
      LastMembers file,
      FormerCluster former,
      boolean isNew,
      CompletableFuture<Done> restart) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.file = file;
    this.node = MeshNode.get(system).controlPlaneNode().orElseThrow();
    this.members = node.members();
    this.isNew = isNew;
    this.formerMembers = former.members();
    this.formerPredecessors = former.predecessors();
    this.former = former;
    this.restart = restart;
  }

  /**
   * Starts the recorder. Call this method before the node can create a cluster.
   *
   * @param isNew whether the node has started with an empty store
   * @param restart completed if the node must restart, to join hosts that wait for it
   */
  static void start(
      ActorSystem<?> system,
      LastMembers file,
      FormerCluster former,
      boolean isNew,
      CompletableFuture<Done> restart) {
    MemberRecorder recorder = new MemberRecorder(system, file, former, isNew, restart);
    Behavior<Command> behavior =
        MessageAdapters.around(
            Behaviors.withTimers(recorder::running),
            cases ->
                cases
                    .match(WaitingNode.Call.class, Called::new)
                    .match(MemberEvent.class, change -> Check.NOW));
    ActorRef<Command> actor =
        system.systemActorOf(behavior, "mesh-member-recorder", MeshProps.BLOCKING);
    recorder
        .cluster
        .subscriptions()
        .tell(Subscribe.create(actor.unsafeUpcast(), MemberEvent.class));
    system
        .eventStream()
        .tell(new EventStream.Subscribe<>(WaitingNode.Call.class, actor.unsafeUpcast()));
  }

  private Behavior<Command> running(TimerScheduler<Command> timers) {
    timers.startTimerWithFixedDelay(Check.NOW, INTERVAL);
    return Behaviors.receive(Command.class)
        .onMessage(Called.class, called -> onCall(called.call()))
        .onMessageEquals(Check.NOW, this::onCheck)
        .build();
  }

  /**
   * Handles a node of another cluster that is waiting for its control plane. A sole control plane
   * node restarts to join the caller if that is a former member, or if its own store is new and has
   * no worlds. Otherwise the caller is told to exit, except by a node with a new store, which may
   * have been started by mistake.
   */
  private Behavior<Command> onCall(WaitingNode.Call call) {
    String caller = call.node().address();
    if (!isPresent() || !members.isCaughtUp()) {
      return Behaviors.same();
    }
    boolean isSole = DiscoverySettings.nodes(system.settings().config()) == 1;
    if (isSole
        && call.node().hadSoleNode()
        && (isNew ? !node.hasStoredWorlds() : formerMembers.contains(caller))) {
      return write(new FormerCluster(List.of(caller), predecessors()))
          ? restart(caller)
          : Behaviors.same();
    }
    if (!isNew) {
      call.dismissal().run();
    } else if (ignored.add(caller)) {
      LOG.warn(
          "system: {} is waiting for the control plane of an earlier mesh. It exits when a host joins this one",
          caller);
    }
    return Behaviors.same();
  }

  /**
   * Returns the processes that have used this store. This node comes first, because a successor
   * contacts the members only if it has the first one's address.
   */
  private List<ClusterNode> predecessors() {
    return Stream.concat(Stream.of(members.self()), formerPredecessors.stream()).toList();
  }

  private Behavior<Command> restart(String caller) {
    LOG.warn("system: restarting to join {}, which is waiting for this node", caller);
    restart.complete(Done.getInstance());
    return Behaviors.stopped();
  }

  private Behavior<Command> onCheck() {
    if (isPresent() && members.isCaughtUp()) {
      former = FormerCluster.NONE;
      write(new FormerCluster(others().map(MemberRecorder::address).toList(), List.of()));
    } else if (!former.predecessors().isEmpty()) {
      write(former);
      List<String> contacts =
          former.contacts(DiscoverySettings.hostAndPort(system.settings().config()));
      former.predecessors().forEach(it -> Leases.get(system).reportExit(it, contacts));
    }
    return Behaviors.same();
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
