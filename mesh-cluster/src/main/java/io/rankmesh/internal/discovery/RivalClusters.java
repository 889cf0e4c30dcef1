package io.rankmesh.internal.discovery;

import akka.Done;
import akka.actor.AddressFromURIString;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.Precedence.Standing;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends one of two clusters of an application that have each begun a mesh, because their {@link
 * SeedGuard}s could not reach each other. A node watches each of its seeds until that has been a
 * member. If one runs outside, the clusters' representatives meet, and {@link Precedence} decides.
 *
 * <p>The watching node repeats its {@link Meet}, so any message may be lost or repeated.
 */
public final class RivalClusters {
  private static final Logger LOG = LoggerFactory.getLogger(RivalClusters.class);
  private static final String NAME = "mesh-rival-clusters";
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final ClusterNode self;
  private final CompletableFuture<Long> upNs;
  private final Precedence precedence = new Precedence();
  private final Map<String, ProcessProbe> missing = new HashMap<>();
  private final CompletableFuture<Done> gaveWay = new CompletableFuture<>();

  sealed interface Command {}

  private record Check() implements Command {}

  /**
   * Names the representative of a cluster to a node that may be in another one, which passes it on
   * to its own representative. The judge replies with its own Meet, and the other with a {@link
   * Claim}.
   */
  @JsonTypeName("rivals.meet")
  record Meet(ClusterNode representative) implements Command, ProtocolMessage {}

  /** Sent to the judge, which replies with {@link GiveWay} unless its own cluster gives way. */
  @JsonTypeName("rivals.claim")
  record Claim(Standing standing) implements Command, ProtocolMessage {}

  /** Sent by the judge to the representative that has lost, and by that one to its cluster. */
  @JsonTypeName("rivals.give-way")
  record GiveWay(ClusterNode loser, String reason) implements Command, ProtocolMessage {}

  private RivalClusters(ActorSystem<?> system, CompletableFuture<Done> whenUp) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.self = ClusterState.node(cluster.selfMember());
    this.upNs = whenUp.thenApply(up -> System.nanoTime());
    SeedGuard.seeds(system).stream()
        .filter(seed -> !seed.equals(self.address()))
        .forEach(
            seed -> missing.put(seed, ProcessProbe.ofMovable(AddressFromURIString.parse(seed))));
  }

  /**
   * Starts the actor, except in a standalone mesh. The result completes if this node gives way.
   *
   * @param whenUp completes when this node works; a control plane node then has a mesh
   */
  public static Future<Done> start(ActorSystem<?> system, CompletableFuture<Done> whenUp) {
    if (DowningProviders.isOfMesh(system.settings().config())) {
      return new CompletableFuture<>();
    }
    RivalClusters rivals = new RivalClusters(system, whenUp);
    system.systemActorOf(Timers.withTimers(rivals::running), NAME, MeshProps.AGENT);
    return rivals.gaveWay;
  }

  private Behavior<Command> running(Timers<Command> timers) {
    timers.startTimerWithFixedDelay(new Check(), INTERVAL);
    return Behaviors.receiveMessage(command -> {
      switch (command) {
        case Check _ -> onCheck(timers);
        case Meet meet -> onMeet(meet);
        case Claim claim -> onClaim(claim.standing);
        case GiveWay order -> onGiveWay(order);
      }
      return gaveWay.isDone() ? Behaviors.ignore() : Behaviors.same();
    });
  }

  private void onCheck(Timers<Command> timers) {
    for (ClusterNode member : members()) {
      for (String seed : List.copyOf(missing.keySet())) {
        if (Addresses.names(seed, member.address())) {
          Optional.ofNullable(missing.remove(seed)).ifPresent(ProcessProbe::close);
        }
      }
    }
    if (missing.isEmpty()) {
      timers.cancelAll();
    } else if (isWorking()) {
      representative().ifPresent(own -> missing.forEach((seed, port) -> call(seed, port, own)));
    }
  }

  /**
   * Sends a {@link Meet} to a seed that runs this actor. Akka would log each failure to connect to
   * a stopped seed, and a seed without the mesh could not read the message.
   */
  private void call(String seed, ProcessProbe port, ClusterNode own) {
    if (port.ask() == ProcessProbe.Result.OPEN) {
      for (String node : Addresses.spellings(List.of(seed))) {
        var _ =
            SeedDiagnosis.firstToRespond(system, List.of(path(node)), INTERVAL)
                .thenRun(() -> send(node, new Meet(own)));
      }
    }
  }

  private void onMeet(Meet meet) {
    ClusterNode other = meet.representative;
    if (!isWorking() || members().contains(other)) {
      return; // a node that starts, joins or leaves is no sign of a second cluster
    }
    representative().filter(it -> !it.equals(self)).ifPresent(it -> send(it.address(), meet));
    standing()
        .map(own -> Precedence.isJudge(self, other) ? new Meet(self) : new Claim(own))
        .ifPresent(reply -> send(other.address(), reply));
  }

  private void onClaim(Standing other) {
    Optional<GiveWay> order =
        standing()
            .flatMap(own -> precedence.judge(own, other))
            .map(verdict -> new GiveWay(verdict.loser(), verdict.reason()));
    if (order.filter(it -> it.loser.equals(self)).isPresent()) {
      onGiveWay(order.get()); // at once, so that a loser judges no third cluster
    } else {
      order.ifPresent(it -> send(it.loser.address(), it));
    }
  }

  /** Downs this cluster, as a resolver downs the losing side of a partition. */
  private void onGiveWay(GiveWay order) {
    List<ClusterNode> members = members();
    if (!members.contains(order.loser)) {
      return; // meant for a former node at this address
    }
    LOG.error("{}", order.reason);
    gaveWay.complete(Done.getInstance());
    missing.values().forEach(ProcessProbe::close);
    if (order.loser.equals(self)) {
      List<String> others =
          members.stream().filter(it -> !it.equals(self)).map(ClusterNode::address).toList();
      others.forEach(node -> send(node, order));
      // Also those without the mesh, or the restarted nodes could join them again.
      others.forEach(node -> cluster.down(AddressFromURIString.parse(node)));
    }
    cluster.down(cluster.selfAddress());
  }

  /** Returns the standing of this node's cluster, if it has a mesh and this node represents it. */
  private Optional<Standing> standing() {
    if (!isWorking() || !representative().equals(Optional.of(self))) {
      return Optional.empty();
    }
    CurrentClusterState state = cluster.state();
    long size =
        ClusterState.members(state)
            .filter(it -> it.status().equals(MemberStatus.up()))
            .filter(it -> !state.getUnreachable().contains(it))
            .count();
    List<Long> uids = members().stream().map(ClusterNode::uid).toList();
    Duration age = Duration.ofNanos(System.nanoTime() - upNs.join());
    return Optional.of(new Standing(self, uids, Math.toIntExact(size), age));
  }

  private boolean isWorking() {
    return upNs.state() == Future.State.SUCCESS
        && cluster.selfMember().status().equals(MemberStatus.up())
        && !cluster.isTerminated()
        && CoordinatedShutdown.get(system).getShutdownReason().isEmpty();
  }

  private Optional<ClusterNode> representative() {
    return ClusterState.up(cluster.state(), MeshRoles.SYSTEM)
        .min(Member.ageOrdering())
        .map(ClusterState::node);
  }

  private List<ClusterNode> members() {
    return ClusterState.members(cluster.state()).map(ClusterState::node).toList();
  }

  private void send(String node, Command message) {
    new TypedSelection<Command>(system, path(node)).tell(message);
  }

  private static String path(String node) {
    return node + "/system/" + NAME;
  }
}
