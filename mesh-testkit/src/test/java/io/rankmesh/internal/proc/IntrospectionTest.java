package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.IntrospectReply;
import io.rankmesh.protocol.proc.IntrospectReply.ProcNode;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class IntrospectionTest {
  private static final ActorId AGENT = TestProc.actor("proc_agent");

  private static ActorTestKit kit;
  private TestProc proc;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    proc = new TestProc(kit);
  }

  @AfterEach
  void endProc() {
    proc.close();
  }

  @Test
  @DisplayName("PA-17: a query returns a running actor")
  void aQueryReturnsARunningActor() {
    proc.worker("a");
    assertThat(query(TestProc.actor("a")))
        .isEqualTo(
            new IntrospectReply.ActorNode(
                new ActorInfo(
                    TestProc.actor("a"),
                    "worker",
                    new Status.Running(),
                    Optional.empty(),
                    proc.fixture.now())));
  }

  @Test
  @DisplayName("PA-18: a query returns a failed actor with its cause")
  void aQueryReturnsAFailedActorWithItsCause() {
    fail("a");
    assertThat(query(TestProc.actor("a")))
        .isEqualTo(
            new IntrospectReply.ActorNode(
                new ActorInfo(
                    TestProc.actor("a"),
                    "worker",
                    new Status.Failed("java.lang.IllegalStateException: on fire"),
                    Optional.empty(),
                    proc.fixture.now())));
  }

  @Test
  @DisplayName("PA-16, PA-18: the proc lists running and ended actors, and counts the failed ones")
  void theProcListsItsActors() {
    proc.worker("runs");
    fail("failed");
    assertThat(query(TestProc.ID))
        .isEqualTo(
            new ProcNode(
                TestProc.ID,
                2,
                List.of(AGENT, TestProc.actor("runs"), TestProc.actor("failed")),
                List.of(AGENT),
                List.of(TestProc.actor("failed")),
                2,
                1,
                proc.fixture.now()));
  }

  @Test
  @DisplayName("PA-18: a restarted actor is not listed as stopped")
  void aRestartedActorIsNotListedAsStopped() {
    fail("a");
    proc.worker("a");

    ProcNode node = (ProcNode) query(TestProc.ID);
    assertThat(node.children()).containsExactly(AGENT, TestProc.actor("a"));
    assertThat(node.stoppedChildren()).isEmpty();
  }

  @Test
  @DisplayName("PA-18: the proc forgets the oldest ended actor first when it reaches its limit")
  void theOldestEndedActorIsForgottenFirst() {
    fail("first");
    fail("second");
    fail("third");
    assertThat(query(TestProc.actor("first"))).isInstanceOf(IntrospectReply.NotFound.class);
    assertThat(query(TestProc.actor("second"))).isInstanceOf(IntrospectReply.ActorNode.class);
    assertThat(query(TestProc.actor("third"))).isInstanceOf(IntrospectReply.ActorNode.class);
  }

  @Test
  @DisplayName("PA-21: a query for an unknown name returns NotFound with that name")
  void anUnknownNameIsNotFound() {
    ActorId unknown = TestProc.actor("nobody");
    assertThat(query(unknown))
        .isEqualTo(
            new IntrospectReply.NotFound(
                unknown, unknown + " is not known on proc " + TestProc.ID));
  }

  @Test
  @DisplayName("PA-17, PA-18: the agent is listed among the actors and can be queried")
  void theAgentIsAmongTheChildren() {
    assertThat(query(AGENT))
        .isEqualTo(
            new IntrospectReply.ActorNode(
                new ActorInfo(
                    AGENT, "mesh agent", new Status.Running(), Optional.empty(), proc.fixture.now())));
    assertThat(TestProc.error(proc.spawn("worker", "proc_agent"))).contains("the name is in use");
  }

  @Test
  @DisplayName("PA-17: a query shows an actor that was started directly on the proc")
  void showsAnActorThatWasStartedDirectly() {
    int before = ((ProcNode) query(TestProc.ID)).children().size();

    Waiting.get(proc.local().spawn("extra", Worker.Order.class, Behaviors.empty()));

    ProcNode after = (ProcNode) query(TestProc.ID);
    assertThat(after.children()).contains(TestProc.actor("extra")).hasSize(before + 1);
    assertThat(query(TestProc.actor("extra"))).isInstanceOf(IntrospectReply.ActorNode.class);
  }

  private void fail(String name) {
    proc.worker(name).tell(new Worker.Fail(new IllegalStateException("on fire")));
    Waiting.untilAsserted(() -> assertThat(proc.actors()).doesNotContain(TestProc.actor(name)));
  }

  private IntrospectReply query(MeshName name) {
    TestProbe<IntrospectReply> caller = proc.probe(IntrospectReply.class);
    proc.agent.tell(new IntrospectMessage.Query(name, caller.getRef()));
    return caller.receiveMessage();
  }
}
