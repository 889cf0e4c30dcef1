package io.rankmesh.internal.bootstrap;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.management.cluster.bootstrap.ClusterBootstrapSettings;
import akka.management.cluster.bootstrap.JoinDecider;
import akka.management.cluster.bootstrap.JoinDecision;
import akka.management.cluster.bootstrap.JoinOtherSeedNodes;
import akka.management.cluster.bootstrap.JoinSelf;
import akka.management.cluster.bootstrap.KeepProbing;
import akka.management.cluster.bootstrap.LowestAddressJoinDecider;
import akka.management.cluster.bootstrap.SeedNodesInformation;
import io.rankmesh.internal.discovery.SeedJoiner;
import java.util.List;
import scala.concurrent.Future;

/**
 * The join decider of a restarted control plane node. Hosts of its former cluster may still run,
 * and they are not contact points. So Akka's decision goes to the {@link SeedJoiner}, which asks
 * these hosts before it creates a cluster.
 */
public final class ReturningJoinDecider implements JoinDecider {
  private final ActorSystem system;
  private final JoinDecider standard;

  /** Creates the decider. Cluster Bootstrap calls this constructor. */
  public ReturningJoinDecider(ActorSystem system, ClusterBootstrapSettings settings) {
    this.system = system;
    this.standard = new LowestAddressJoinDecider(system, settings);
  }

  @Override
  public Future<JoinDecision> decide(SeedNodesInformation info) {
    return standard.decide(info).map(decision -> forward(decision, info), system.dispatcher());
  }

  private JoinDecision forward(JoinDecision decision, SeedNodesInformation info) {
    if (!Cluster.get(system).selfMember().status().equals(MemberStatus.removed())) {
      return JoinSelf.getInstance(); // stops Cluster Bootstrap; Akka ignores the join of a member
    }
    List<String> seeds =
        decision instanceof JoinOtherSeedNodes
            ? info.getAllSeedNodes().stream().map(Address::toString).sorted().toList()
            : List.of();
    system
        .eventStream()
        .publish(new SeedJoiner.Seeds(seeds, decision.equals(JoinSelf.getInstance())));
    return KeepProbing.getInstance();
  }
}
