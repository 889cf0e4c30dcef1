package io.rankmesh.internal.service;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.Cluster$;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.MemberExited;
import akka.cluster.ClusterEvent.MemberLeft;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.ClusterEvent.ReachabilityEvent;
import akka.cluster.ClusterEvent.UnreachableMember;
import akka.cluster.UniqueAddress;
import akka.remote.FailureDetectorRegistry;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.messaging.Router;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * This node's own view of whether the nodes of a service's members are alive. It stays current
 * while the control plane is down. Thread-safe.
 */
final class NodeLiveness {
  private final WorldWatch watch;
  private final Router router;
  private final boolean isInCluster;
  private final Runnable refresh;

  /** The uids of the nodes that have left the cluster, but still have ranks in the cached world. */
  private final Set<Long> departed = ConcurrentHashMap.newKeySet();

  /** Only the actor that follows the nodes replaces it. */
  private volatile Optional<Object> version;

  /** The nodes that the cluster reports as unreachable, by their uids. */
  private final Map<Long, Address> unreachable = new ConcurrentHashMap<>();

  /**
   * @param refresh asks the control plane for news
   */
  NodeLiveness(WorldWatch watch, Router router, Runnable refresh) {
    this.watch = watch;
    this.router = router;
    this.refresh = refresh;
    this.isInCluster = cluster().isPresent();
    this.version = newVersion();
  }

  void start() {
    cluster().ifPresent(this::followNodes);
  }

  /** Returns whether messages may go to a proc now. */
  boolean isAvailable(ProcInfo proc) {
    return !departed.contains(proc.incarnation().nodeUid()) && !isUnreachable(proc);
  }

  /** Returns a key that changes with {@link #isAvailable}; empty if that may change any time. */
  Optional<Object> version() {
    return version;
  }

  private Optional<Object> newVersion() {
    return isInCluster && unreachable.isEmpty() ? Optional.of(new Object()) : Optional.empty();
  }

  /** Returns whether this node is a host, and its cluster has no other node. */
  boolean isAlone() {
    return cluster()
        .filter(
            own -> own.selfMember().hasRole(MeshRoles.HOST) && own.state().members().size() <= 1)
        .isPresent();
  }

  private Optional<Cluster> cluster() {
    ActorSystem<?> system = watch.client().system();
    // With another provider, hasExtension would repeat the error of any earlier Cluster.get.
    return system.settings().config().getString("akka.actor.provider").equals("cluster")
            && system.classicSystem().hasExtension(Cluster$.MODULE$)
        ? Optional.of(Cluster.get(system))
        : Optional.empty();
  }

  private void followNodes(Cluster cluster) {
    ActorRef<ClusterDomainEvent> listener =
        watch
            .client()
            .start(
                Behaviors.receive(ClusterDomainEvent.class)
                    .onMessage(MemberEvent.class, this::onDeparture)
                    .onMessage(ReachabilityEvent.class, this::onReachability)
                    .build(),
                "nodes");
    cluster.subscribe(
        Adapter.toClassic(listener),
        ClusterEvent.initialStateAsEvents(),
        MemberLeft.class,
        MemberExited.class,
        MemberRemoved.class,
        ReachabilityEvent.class);
  }

  private Behavior<ClusterDomainEvent> onReachability(ReachabilityEvent event) {
    UniqueAddress node = event.member().uniqueAddress();
    if (event instanceof UnreachableMember) {
      unreachable.put(node.longUid(), node.address());
    } else {
      unreachable.remove(node.longUid());
    }
    version = newVersion();
    return Behaviors.same();
  }

  /**
   * Returns whether messages should wait instead of going to a proc whose node may have crashed,
   * which would leave their outcomes unknown. The control plane may be unable to report that crash.
   * So a client outside the cluster also looks at its link, and a node of the cluster only at the
   * failure detector. Such a node goes on sending to one whose heartbeats it receives itself.
   */
  boolean isUnreachable(ProcInfo proc) {
    if (!isInCluster) {
      return proc.health() instanceof ProcHealth.Unreachable
          || router.links().isSilent(proc.node());
    }
    Address node = unreachable.isEmpty() ? null : unreachable.get(proc.incarnation().nodeUid());
    if (node == null) {
      return false;
    }
    FailureDetectorRegistry<Address> heartbeats = cluster().orElseThrow().failureDetector();
    return !heartbeats.isMonitoring(node) || !heartbeats.isAvailable(node);
  }

  /**
   * Holds the messages for the ranks of a node that has left. The cached world may miss their move,
   * because a control plane that has just taken over does not know this subscriber yet.
   */
  private Behavior<ClusterDomainEvent> onDeparture(MemberEvent event) {
    Set<Long> hosts =
        watch
            .state()
            .ranks()
            .flatMap(rank -> rank.live().stream())
            .map(proc -> proc.incarnation().nodeUid())
            .collect(Collectors.toSet());
    long node = event.member().uniqueAddress().longUid();
    departed.retainAll(hosts);
    if (hosts.contains(node)) {
      if (!(event instanceof MemberLeft)) {
        departed.add(node);
      }
      refresh.run();
    }
    if (event instanceof MemberRemoved) {
      unreachable.remove(node);
    }
    version = newVersion();
    return Behaviors.same();
  }
}
