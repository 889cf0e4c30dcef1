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
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.NodeConfig;
import io.rankmesh.internal.host.HostSettings;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.agent.ProcAgent;
import io.rankmesh.internal.process.environment.ProcConfig;
import io.rankmesh.internal.process.environment.ProcEnvironment;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.protocol.time.WallClock;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** The ActorSystem and the agent of a proc with its own JVM. */
final class ProcNode {
  private static final String CLUSTER_MEMBER = "mesh.proc.cluster-member";
  private static final String EXTENSIONS = "akka.extensions";

  private ProcNode() {}

  /** Starts the node of a proc. Blocks until it is a member of the cluster, if it has to be. */
  static ActorSystem<Void> start(ClusterNode host, Config application) {
    if (!ConfigFactory.defaultOverrides()
        .withFallback(application)
        .withFallback(ConfigFactory.defaultReference())
        .getBoolean(CLUSTER_MEMBER)) {
      // Members get ephemeral ports. Akka would consider a proc at that of a removed one dead.
      return create(host, NodeConfig.detached(), Optional.of(PortRange.DEFAULT), application);
    }
    NodeConfig config = NodeConfig.withRoles(MeshRoles.PROC).seeds(List.of(host.address()));
    ActorSystem<Void> system = create(host, config, Optional.empty(), application);
    CompletableFuture<Void> up = new CompletableFuture<>();
    Cluster.get(system).registerOnMemberUp(() -> up.complete(null));
    MeshNode.get(system);
    up.join();
    return system;
  }

  /**
   * Uses the hostname of the host, because the proc runs on the same machine, and the transport of
   * the host instead of the user's keys.
   *
   * @param defaultRange the ports to use if no range is configured
   */
  private static ActorSystem<Void> create(
      ClusterNode host, NodeConfig config, Optional<PortRange> defaultRange, Config application) {
    Address address = AddressFromURIString.parse(host.address());
    config.address(address.getHost().orElseThrow(), 0);
    Config all =
        withoutBootstrap(
            ProcConfig.transport(application)
                .withFallback(config.insecure().over(application))
                .resolve());
    return NodePort.start(
        all,
        PortRange.from(all).or(() -> defaultRange),
        bound ->
            ActorSystem.create(
                Behaviors.empty(),
                address.system(),
                ActorSystemSetup.create(
                    BootstrapSetup.create(bound), new ProcHost(host.address()))));
  }

  /**
   * A proc inherits the extensions of an embedding application. Cluster Bootstrap would terminate
   * it, because the management port is taken and the proc forms no cluster.
   */
  private static Config withoutBootstrap(Config config) {
    List<String> others =
        config.getStringList(EXTENSIONS).stream()
            .filter(name -> !name.startsWith("akka.management."))
            .toList();
    return config.withValue(EXTENSIONS, ConfigValueFactory.fromIterable(others));
  }

  /** Starts the agent of the proc. {@code onTerminated} receives the exit code. */
  static ActorRef<ProcMessage> startAgent(
      ActorSystem<?> system, ProcEnvironment environment, IntConsumer onTerminated) {
    Config config = system.settings().config();
    ProcSettings settings = ProcSettings.from(config);
    String node = system.address().toString();
    long uid = Links.get(system).uid();
    ProcSetup setup =
        new ProcSetup(
            environment.proc(),
            settings.mode(),
            new Incarnation(environment.start(), uid),
            node,
            config.getBoolean(CLUSTER_MEMBER) ? new ClusterNode(node, uid) : environment.host(),
            ProcessHandle.current().pid(),
            HostSettings.from(config).labels(),
            MeshNode.actorTypes(system),
            environment.isPlannedRestart(),
            Optional.of(NodeActors.hostAgent(system, environment.host().address())),
            NodeActors.receptionist(system, environment.host().address()),
            settings,
            WallClock::now,
            AwakeClock::instant,
            onTerminated);
    return system.systemActorOf(
        ProcAgent.create(setup), ProcAddress.SOLE_AGENT, ProcSettings.AGENT_DISPATCHER);
  }
}
