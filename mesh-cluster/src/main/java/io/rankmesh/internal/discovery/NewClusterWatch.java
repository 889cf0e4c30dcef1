package io.rankmesh.internal.discovery;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downs a cluster that this control plane node has created if no majority of the control plane
 * nodes joins it in time. They may have joined surviving members that this node did not know. Such
 * a cluster has never stored anything or started a rank, so its members can restart and join again.
 *
 * <p>The creator may exit before the other members have learned of that. So each of them also
 * leaves such a cluster by itself, when it has no reachable control plane node.
 */
public final class NewClusterWatch {
  private static final Logger LOG = LoggerFactory.getLogger(NewClusterWatch.class);
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final Cluster cluster;
  private final String name;
  private final DiscoverySettings settings;

  private enum Tick {
    CHECK,
    DEADLINE
  }

  private NewClusterWatch(Cluster cluster, String name, DiscoverySettings settings) {
    this.cluster = cluster;
    this.name = name;
    this.settings = settings;
  }

  /**
   * Starts the actor. Call this method before the node joins.
   *
   * @param name name of the node in its log, such as {@code system}
   */
  public static void start(ActorSystem<?> system, String name, DiscoverySettings settings) {
    NewClusterWatch watch = new NewClusterWatch(Cluster.get(system), name, settings);
    system.systemActorOf(
        Timers.withTimers(watch::joining), "mesh-new-cluster-watch", MeshProps.DEFAULT);
  }

  private Behavior<Tick> joining(Timers<Tick> timers) {
    timers.startTimerWithFixedDelay(Tick.CHECK, INTERVAL);
    return Behaviors.receiveMessage(
        check -> {
          List<Member> members = members();
          if (members.isEmpty()) {
            return Behaviors.same();
          }
          if (!cluster.selfMember().hasRole(MeshRoles.SYSTEM)) {
            return awaitingUp(timers, true);
          }
          return isCreator(members) ? awaitingMajority(timers) : Behaviors.stopped();
        });
  }

  private Behavior<Tick> awaitingUp(Timers<Tick> timers, boolean hadControlPlaneNode) {
    return Behaviors.receiveMessage(
        tick -> {
          if (members().stream().anyMatch(NewClusterWatch::isUpControlPlaneNode)) {
            return Behaviors.stopped();
          }
          if (hasControlPlaneNode()) {
            timers.cancel(Tick.DEADLINE);
            return awaitingUp(timers, true);
          }
          if (hadControlPlaneNode) {
            timers.startSingleTimer(Tick.DEADLINE, settings.silence());
          }
          return tick == Tick.DEADLINE ? onCreatorLost() : awaitingUp(timers, false);
        });
  }

  private Behavior<Tick> onCreatorLost() {
    LOG.warn(
        "{}: leaving the new cluster, whose control plane nodes are gone; restart this node", name);
    cluster.manager().tell(new Down(cluster.selfMember().address()));
    return Behaviors.stopped();
  }

  private boolean hasControlPlaneNode() {
    return members().stream()
        .filter(
            member ->
                member.hasRole(MeshRoles.SYSTEM) && !member.status().equals(MemberStatus.down()))
        .anyMatch(member -> !cluster.state().getUnreachable().contains(member));
  }

  private static boolean isUpControlPlaneNode(Member member) {
    return member.hasRole(MeshRoles.SYSTEM)
        && !member.status().equals(MemberStatus.joining())
        && !member.status().equals(MemberStatus.down());
  }

  private Behavior<Tick> awaitingMajority(Timers<Tick> timers) {
    timers.startSingleTimer(Tick.DEADLINE, settings.silence());
    return Behaviors.receive(Tick.class)
        .onMessage(Tick.class, tick -> hasMajority(), tick -> Behaviors.stopped())
        .onMessageEquals(Tick.CHECK, Behaviors::same)
        .onMessageEquals(Tick.DEADLINE, this::onDeadline)
        .build();
  }

  private Behavior<Tick> onDeadline() {
    LOG.warn(
        "{}: abandoning the new cluster, because no majority of the {} control plane nodes has joined"
            + " it within {} s",
        name,
        settings.nodes(),
        settings.silence().toSeconds());
    members().forEach(member -> cluster.manager().tell(new Down(member.address())));
    return Behaviors.stopped();
  }

  /**
   * Returns whether this node has created the cluster: all other members are still joining, and
   * none is a control plane node.
   */
  private boolean isCreator(List<Member> members) {
    return members.stream()
        .filter(member -> !member.address().equals(cluster.selfMember().address()))
        .allMatch(
            member ->
                member.status().equals(MemberStatus.joining())
                    && !member.hasRole(MeshRoles.SYSTEM));
  }

  private boolean hasMajority() {
    long joined = members().stream().filter(member -> member.hasRole(MeshRoles.SYSTEM)).count();
    return joined >= DiscoverySettings.majority(settings.nodes());
  }

  private List<Member> members() {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false).toList();
  }
}
