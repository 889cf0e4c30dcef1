package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A probe acts as the control plane. */
class ReceptionistTest {
  private static final String NODE = "akka://mesh@127.0.0.1:25520";

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = TestKits.create();

  private final TestProbe<SystemMessage> controlPlane = kit.createTestProbe();
  private final ActorRef<SystemMessage> receptionist =
      kit.spawn(Receptionist.create(controlPlane.ref()));

  @Test
  @DisplayName("HA-1: the answer to the join of a proc returns through its host")
  void theAnswerToAJoinReturnsThroughTheHost() {
    TestProbe<JoinReply> proc = kit.createTestProbe();
    ProcId id = ProcId.parse("train[0]");
    SystemMessage.Join join =
        new SystemMessage.Join(
            id,
            new Incarnation(1, 2),
            NODE,
            new ClusterNode(NODE, 2),
            100,
            Labels.none(),
            ProcLifecycle.MANAGED_BY_SYSTEM,
            true,
            kit.<ProcMessage>createTestProbe().ref(),
            proc.ref());
    receptionist.tell(join);

    SystemMessage.Join forwarded =
        controlPlane.expectMessageClass(SystemMessage.Join.class, Waiting.LIMIT);
    assertThat(forwarded.withReplyTo(proc.ref())).isEqualTo(join);
    assertThat(forwarded.replyTo()).isNotEqualTo(proc.ref());

    JoinReply answer = new JoinReply.Joined(id, new Epoch(1));
    forwarded.replyTo().tell(answer);
    proc.expectMessage(Waiting.LIMIT, answer);
  }

  @Test
  @DisplayName("SA-16: the answer to the stop result of a proc returns through its host")
  void theAnswerToAStopResultReturnsThroughTheHost() {
    TestProbe<Ack> proc = kit.createTestProbe();
    ProcIncarnations none = new ProcIncarnations(new WorldId("train"), RankSet.none(), 1);
    HostReport.ProcsStopped stopped = new HostReport.ProcsStopped(none, 2, List.of(), proc.ref());
    receptionist.tell(stopped);

    HostReport.ProcsStopped forwarded =
        controlPlane.expectMessageClass(HostReport.ProcsStopped.class, Waiting.LIMIT);
    assertThat(forwarded.withReplyTo(proc.ref())).isEqualTo(stopped);
    assertThat(forwarded.replyTo()).isNotEqualTo(proc.ref());

    forwarded.replyTo().tell(new Ack());
    proc.expectMessage(Waiting.LIMIT, new Ack());
  }

  @Test
  @DisplayName("other requests are forwarded unchanged, so that they are answered directly")
  void otherRequestsAreForwardedUnchanged() {
    SystemMessage request =
        new SystemMessage.Snapshot(
            SnapshotFilter.all(), kit.<SystemSnapshot>createTestProbe().ref());

    receptionist.tell(request);

    controlPlane.expectMessage(Waiting.LIMIT, request);
  }
}
