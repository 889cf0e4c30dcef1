package io.rankmesh.internal.membership;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes of the control plane, as this node sees them. Logs when a wait for their majority
 * begins, becomes abnormal, and ends.
 */
public final class ControlPlaneMembers {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneMembers.class);
  private static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");

  /**
   * The number of warning intervals after which a wait for a majority is logged as a warning.
   * Shorter waits are normal while nodes start or stop in turn.
   */
  private static final int PATIENCE = 6;

  private final Cluster cluster;
  private final Duration interval;
  private final int nodes;
  private final CompletableFuture<Done> caughtUp = new CompletableFuture<>();
  private volatile String logged = "";

  public ControlPlaneMembers(ActorSystem<?> system, Duration interval) {
    this.cluster = Cluster.get(system);
    this.interval = interval;
    this.nodes = DiscoverySettings.nodes(system.settings().config());
  }

  /**
   * Returns the control plane nodes that are past Joining and WeaklyUp. Only they may replicate the
   * store.
   */
  public List<ClusterNode> admitted() {
    return controlPlane().stream()
        .filter(member -> !member.status().equals(MemberStatus.joining()))
        .filter(member -> !member.status().equals(MemberStatus.weaklyUp()))
        .map(ControlPlaneMembers::node)
        .toList();
  }

  /** Notes that this node has received the state of the mesh since it was started. */
  public void caughtUp() {
    caughtUp.complete(Done.getInstance());
  }

  /** Completes when this node has received the state of the mesh. Callbacks must not block. */
  public CompletionStage<Done> whenCaughtUp() {
    return caughtUp.minimalCompletionStage();
  }

  public boolean isCaughtUp() {
    return caughtUp.isDone();
  }

  public ClusterNode self() {
    return node(cluster.selfMember());
  }

  private static ClusterNode node(Member member) {
    return new ClusterNode(member.address().toString(), member.uniqueAddress().longUid());
  }

  /** Returns whether another node of the control plane exists and is reachable. */
  public boolean hasOthers() {
    Set<Member> unreachable = cluster.state().getUnreachable();
    return controlPlane().stream()
        .anyMatch(
            member ->
                !unreachable.contains(member)
                    && !member.uniqueAddress().equals(cluster.selfMember().uniqueAddress()));
  }

  /**
   * Logs that a write to the store is still waiting for a majority of the control plane nodes. A
   * short wait is not logged, because it is normal on a busy node and on one that is shutting down.
   *
   * @param waited time since the first attempt of the same write
   * @param obstacle why a majority of replies does not suffice
   */
  public void missed(Duration waited, Optional<String> obstacle) {
    if (waited.compareTo(interval) < 0
        || cluster.isTerminated()
        || cluster.selfMember().status().equals(MemberStatus.down())) {
      return;
    }
    Set<Member> unreachable = cluster.state().getUnreachable();
    List<Member> all = controlPlane();
    String wait =
        obstacle.orElseGet(
            () ->
                "waiting until a majority of the control plane nodes is up and can write to disk; needed: %s; members: %s; unreachable: %s"
                    .formatted(
                        DiscoverySettings.majority(nodes),
                        all.stream().map(ControlPlaneMembers::text).toList(),
                        all.stream()
                            .filter(unreachable::contains)
                            .map(ControlPlaneMembers::text)
                            .toList()));
    boolean isNormal =
        obstacle.isEmpty()
            && unreachable.isEmpty()
            && waited.compareTo(interval.multipliedBy(PATIENCE)) < 0;
    String entry = obstacle.orElse(isNormal ? "normal" : "abnormal");
    if (!entry.equals(logged)) {
      logged = entry;
      Consumer<String> log = isNormal ? LOG::info : LOG::warn;
      log.accept("system: " + wait);
    }
  }

  /** Records that no write is waiting for a majority. */
  public void reached() {
    if (!logged.isEmpty()) {
      logged = "";
      PROGRESS.info("system: no longer waiting for a majority of the control plane nodes");
    }
  }

  private List<Member> controlPlane() {
    CurrentClusterState state = cluster.state();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> member.hasRole(MeshRoles.SYSTEM))
        .toList();
  }

  private static String text(Member member) {
    return member.address() + " " + member.status();
  }
}
