package io.rankmesh;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.diagnosis.Inspector;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The links of a mesh. Probes act as the control plane, the agents and the only host. */
class LinksTest {
  private static final String NOWHERE = "akka://elsewhere@127.0.0.1:1";
  private static final String OWN = "akka://own@127.0.0.1:2";
  private static final String HUNG = "akka://hung@127.0.0.1:3";

  private static final Duration TIMEOUT = Duration.ofMillis(300);

  @AutoClose("shutdownTestKit")
  private static ActorTestKit kit;

  private static TestProbe<HostMessage> host;
  private static String node;

  private final TestProbe<SystemMessage> system = kit.createTestProbe(SystemMessage.class);
  private final TestProbe<ProcMessage> agent = kit.createTestProbe(ProcMessage.class);
  private final TestProbe<ProcMessage> silent = kit.createTestProbe(ProcMessage.class);

  @BeforeAll
  static void start() {
    kit = SynchronousKits.create("mesh.client.inspect-timeout = 300ms");
    host = kit.createTestProbe(HostMessage.class);
    node = "akka://" + kit.system().name();
    kit.system()
        .systemActorOf(
            Behaviors.receiveMessage((HostMessage message) -> {
              host.ref().tell(message);
              return Behaviors.same();
            }),
            "mesh-host",
            Props.empty());
  }

  @Test
  @DisplayName(
      "RT-5: the links of each node are requested once, from its host or else from one of its "
          + "procs")
  void requestsTheLinksOfEachNodeOnce() {
    var links =
        new Inspector(new ControlPlaneClient(kit.system(), system.ref()))
            .links()
            .toCompletableFuture();
    answer(
        proc(0, node, agent, ALIVE),
        proc(1, OWN, agent, ALIVE),
        proc(2, OWN, agent, ALIVE),
        proc(3, HUNG, silent, ALIVE),
        proc(4, "akka://dead@127.0.0.1:4", agent, KILLED));
    NodeLinks ofHost = new NodeLinks(node, List.of(), 3);
    host.expectMessageClass(HostMessage.ListLinks.class).replyTo().tell(ofHost);
    NodeLinks ofProc = new NodeLinks(OWN, List.of(), 0);
    agent.expectMessageClass(IntrospectMessage.Links.class).replyTo().tell(ofProc);

    assertThat(get(links))
        .isEqualTo(
            new MeshLinks(List.of(ofHost, ofProc), List.of(NOWHERE, HUNG), Duration.ofMillis(300)));
    assertThat(get(links).timeoutText()).isEqualTo("no reply within 300 ms");
    agent.expectNoMessage(Duration.ZERO);
    host.expectNoMessage(Duration.ZERO);
    silent.expectMessageClass(IntrospectMessage.Links.class);
  }

  private void answer(ProcInfo... procs) {
    WorldSnapshot world =
        new WorldSnapshot(
            TRAIN,
            Shape.of(procs.length),
            new WorldStatus.Live(),
            Labels.none(),
            List.of(new HostInfo(HostId.of(TRAIN, 0), node, RankSet.none())),
            List.of(procs),
            List.of());
    system
        .expectMessageClass(SystemMessage.Snapshot.class)
        .replyTo()
        .tell(new SystemSnapshot(List.of(world), List.of(NOWHERE), "run", 1));
  }

  private static ProcInfo proc(
      int rank, String node, TestProbe<ProcMessage> agent, ProcHealth health) {
    return new ProcInfo(
        rank(rank),
        new Incarnation(1, 1),
        node,
        100,
        new ProcAddress(ActorRefResolver.get(kit.system()).toSerializationFormat(agent.ref())),
        Labels.none(),
        health,
        Optional.empty(),
        List.of());
  }

  /** Returns the result after the time for answers has passed. */
  private static <T> T get(CompletionStage<T> stage) {
    ManualTime.get(kit.system()).timePasses(TIMEOUT);
    return Waiting.get(stage);
  }
}
