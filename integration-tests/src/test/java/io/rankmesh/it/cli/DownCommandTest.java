package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.cli.MainInThisJvm.Ran;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code mesh down} in a cluster that removes no node by itself. */
@Tag("faults")
class DownCommandTest {
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
              akka.loglevel = off
              akka.coordinated-shutdown.run-by-actor-system-terminate = off
              akka.cluster {
                downing-provider-class = ""
                periodic-tasks-initial-delay = 20ms
                failure-detector.heartbeat-interval = 100ms
                failure-detector.expected-response-after = 100ms
              }
              """)
          .withFallback(ConfigFactory.defaultApplication());

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> Waiting.get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName("a host without a control plane downs nodes only if all are unreachable")
  void downsOnlyUnreachableMembers() {
    String host = start(MeshRoles.HOST);
    String control = start(MeshRoles.SYSTEM);
    String other = start(MeshRoles.HOST);
    Cluster cluster = Cluster.get(nodes.get(0));
    Waiting.untilAsserted(() ->
        assertThat(cluster.state().getMembers())
            .filteredOn(member -> member.status() == MemberStatus.up())
            .hasSize(3));
    nodes.subList(1, 3).forEach(ActorSystem::terminate);
    Waiting.untilAsserted(() -> assertThat(cluster.state().getUnreachable()).hasSize(2));

    Ran reachable = RunningMesh.runAt(host, "down", control, host);
    Ran unknown = RunningMesh.runAt(host, "down", control, "10.0.0.1:1");

    assertThat(List.of(reachable, unknown)).extracting(Ran::exitCode).containsOnly(1);
    assertThat(reachable.stderr().toString()).contains("node " + host + " is reachable");
    assertThat(unknown.stderr().toString())
        .contains("node 10.0.0.1:1 is not in the cluster", control, other);

    assertThat(RunningMesh.runAt(host, "down", other, "--json").succeeds().stdout())
        .containsExactly(
            "{\"downed\":[\"%s\"],\"unreachable\":[\"%s\"]}".formatted(other, control));
    String hostAndPort = control.substring(control.indexOf('@') + 1);
    assertThat(RunningMesh.runAt(host, "down", hostAndPort, "--seed", control).succeeds().stdout())
        .startsWith("downed " + hostAndPort);
    Waiting.untilAsserted(() ->
        assertThat(cluster.state().getMembers())
            .extracting(Member::address)
            .containsExactly(cluster.selfAddress()));
  }

  private String start(String role) {
    NodeConfig config = NodeConfig.withRoles(role).withAddress("127.0.0.1", ReservedPorts.next());
    ActorSystem<Void> node =
        ActorSystem.create(Behaviors.empty(), Addresses.SYSTEM_NAME, config.over(SETTINGS));
    nodes.add(node);
    Cluster.get(node).join(nodes.get(0).address());
    return Mesh.get(node).address();
  }
}
