package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.agent.TestProcAgent;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.SpawnProc;
import io.rankmesh.protocol.proc.ResourceMessage.GetState;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.protocol.system.SystemMessage.ReportSupervision;
import io.rankmesh.system.TestSystemActor;
import io.rankmesh.testkit.Tally;
import io.rankmesh.testkit.Tally.Add;
import io.rankmesh.testkit.Tally.Params;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The examples of docs/how-to/test.md for SystemActor and ProcAgent. They use only the public API.
 */
class ProtocolsTest {
  private final ActorTestKit kit =
      ActorTestKit.create(ManualTime.config().withFallback(ActorTestKit.applicationTestConfig()));

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  @Test
  void evictsTheWorldOfARemovedHost() {
    TestSystemActor system = TestSystemActor.spawn(kit);
    TestProbe<HostMessage> host = system.hostUp("a");
    system.createWorld("train", "gpu=2", 2); // 2 procs per host
    system.startProcs("a", host.expectMessageClass(SpawnProc.class));
    assertInstanceOf(WorldStatus.Live.class, system.snapshot().worlds().get(0).status());

    system.hostRemoved("a");
    assertInstanceOf(WorldStatus.Unhealthy.class, system.snapshot().worlds().get(0).status());

    system.timePasses(Duration.ofSeconds(30)); // mesh.system.world-eviction-timeout
    assertEquals(List.of(), system.snapshot().worlds());
  }

  @Test
  void spawnsAnActorByNameAndReportsItsState() {
    TestProcAgent agent = TestProcAgent.spawn(kit, Tally.TYPE);
    ActorRef<Add> votes = agent.spawnActor("votes", Tally.TYPE, new Params(40));

    TestProbe<ResourceState> state = kit.createTestProbe();
    agent.ref().tell(new GetState(new ResourceName("votes"), state.ref()));
    assertEquals(new Status.Running(), state.receiveMessage().status());

    TestProbe<Long> total = kit.createTestProbe();
    votes.tell(new Add(2, total.ref()));
    total.expectMessage(42L);
  }

  @Test
  void reportsACrashToTheControlPlane() {
    TestProcAgent agent = TestProcAgent.spawn(kit, Tally.TYPE);
    agent.join(new Epoch(1)); // a proc reports nothing until it has joined
    ActorRef<Add> votes = agent.spawnActor("votes", Tally.TYPE, new Params(0));

    votes.tell(new Add(2, null)); // throws NullPointerException
    TestProbe<ResourceState> state = kit.createTestProbe();
    state.awaitAssert(() -> {
      agent.ref().tell(new GetState(new ResourceName("votes"), state.ref()));
      return assertInstanceOf(Status.Failed.class, state.receiveMessage().status());
    });
    agent.timePasses(Duration.ofMillis(100)); // mesh.proc.advanced.report-delay

    ReportSupervision report = agent.controlPlane().expectMessageClass(ReportSupervision.class);
    assertEquals("votes", report.state().failedActors().get(0).actor().name());
  }
}
