package io.rankmesh.internal.launch;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.agent.ProcAgent;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.discovery.SeedDiagnosis;
import io.rankmesh.internal.host.HostSettings;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.ProcStartTimeout;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** The ActorSystem and the agents of the procs of a JVM. */
final class ProcNode {

  /**
   * A proc diagnoses its connection if its host has not replied within the start timeout divided by
   * this number.
   */
  private static final int SILENCE_DIVISOR = 5;

  private ProcNode() {}

  /** Starts the node of a proc. Blocks until it is a member of the cluster, if it has to be. */
  static ActorSystem<Void> start(ClusterNode host, Config application) {
    if (!isClusterMember(
        ConfigFactory.defaultOverrides()
            .withFallback(application)
            .withFallback(ConfigFactory.defaultReference()))) {
      // Avoid the nodes' ephemeral ports: Akka considers a proc at a removed node's port dead.
      return create(host, NodeConfig.detached(), Optional.of(PortRange.DEFAULT), application);
    }
    NodeConfig config = NodeConfig.withRoles(MeshRoles.PROC).withSeeds(List.of(host.address()));
    ActorSystem<Void> system = create(host, config, Optional.empty(), application);
    CompletableFuture<Void> up = new CompletableFuture<>();
    Cluster.get(system).registerOnMemberUp(() -> up.complete(null));
    MeshNode.get(system);
    up.join();
    return system;
  }

  /**
   * Creates the ActorSystem of a proc, with the hostname and settings of its host.
   *
   * @param defaultRange the ports to use if no range is configured
   */
  private static ActorSystem<Void> create(
      ClusterNode host, NodeConfig config, Optional<PortRange> defaultRange, Config application) {
    Address address = AddressFromURIString.parse(host.address());
    Config all =
        InheritedSettings.of(config.withAddress(address.getHost().orElseThrow(), 0), application);
    ActorSystem<Void> system =
        NodePort.start(
            all,
            PortRange.from(all).or(() -> defaultRange),
            bound ->
                ActorSystem.create(
                    Behaviors.empty(),
                    address.system(),
                    ActorSystemSetup.create(
                        BootstrapSetup.create(bound), new ProcHost(host.address()))));
    explainIfUnreachable(system, address);
    return system;
  }

  /**
   * Prints to stderr why the proc can't connect to its host. The host quotes that text if the proc
   * does not join. Akka's own warning may be turned off, or be logged elsewhere.
   */
  private static void explainIfUnreachable(ActorSystem<?> system, Address host) {
    Duration timeout = ProcStartTimeout.from(system.settings().config());
    if (timeout.isZero()) {
      return;
    }
    Background.fromAkka(
            system
                .classicSystem()
                .actorSelection(host + "/system/" + NodeActors.RECEPTIONIST)
                .resolveOne(timeout.dividedBy(SILENCE_DIVISOR)))
        .whenCompleteAsync(
            (found, silent) -> {
              if (silent != null) {
                SeedDiagnosis.ofConnection(system, host)
                    .ifPresent(why ->
                        System.err.println(
                            "the proc can't connect to its host " + host + ", " + why));
              }
            },
            MeshProps.blockingExecutor(system));
  }

  /** Starts the agent of a proc of this JVM. {@code onTerminated} receives the exit code. */
  static ActorRef<ProcMessage> startAgent(
      ActorSystem<?> system,
      ProcEnvironment environment,
      ActorTypes types,
      ProcId proc,
      int localRank,
      IntConsumer onTerminated) {
    Config config = system.settings().config();
    ProcSettings settings = ProcSettings.from(config);
    String node = system.address().toString();
    long uid = Links.get(system).uid();
    String suffix = proc.equals(environment.proc()) ? "" : "-" + proc.rank();
    String host = environment.host().address();
    ActorRef<HostMessage> hostAgent =
        system.systemActorOf(
            NodeActors.hostAgent(system, host).forwarder(),
            "mesh-to-host" + suffix,
            MeshProps.AGENT);
    ActorRef<SystemMessage> controlPlane =
        system.systemActorOf(
            NodeActors.receptionist(system, host).forwarder(),
            "mesh-to-control-plane" + suffix,
            MeshProps.AGENT);
    ProcSetup setup =
        new ProcSetup(
            proc,
            localRank,
            settings.mode(),
            new Incarnation(environment.incarnation(), uid),
            node,
            isClusterMember(config) ? new ClusterNode(node, uid) : environment.host(),
            ProcessHandle.current().pid(),
            HostSettings.from(config).labels(),
            types,
            environment.isPlannedRestart(),
            Optional.of(hostAgent),
            controlPlane,
            settings,
            WallClock::now,
            AwakeClock::instant,
            onTerminated);
    return system.systemActorOf(
        ProcAgent.create(setup), ProcAddress.JVM_AGENT + suffix, MeshProps.AGENT);
  }

  private static boolean isClusterMember(Config config) {
    return Settings.at(config, "mesh.proc").flag("cluster-member");
  }
}
