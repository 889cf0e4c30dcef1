package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.proc.ProcClient;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply.Configured;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply.NotConfigured;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.proc.MeshAgentMessage.Status;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Resolve;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A proc that waits for its Configure. */
class ConfigureTest {
  private static final PortId ELSEWHERE = PortId.parse("train[4].receiver[0][1]");

  /** Its queue is empty, while the node still holds what other tests have sent elsewhere. */
  private static final PortId UNUSED = PortId.parse("train[4].unused[0][1]");

  private static final ProcId THERE = ELSEWHERE.owner().owner();
  private static final ProcAddress NOWHERE = new ProcAddress("akka://mesh@127.0.0.1:1/user/proc#1");

  private static ActorTestKit kit;

  private TestProc proc;
  private TestProbe<SystemMessage> forwarder;
  private ProcClient client;
  private TestProbe<Undeliverable> returned;

  @BeforeAll
  static void startKit() {
    kit =
        TestKits.create(
            ConfigFactory.parseString("mesh.link.advanced.queue = 2")
                .withFallback(TestProc.config()));
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    proc = new TestProc(kit, ProcMode.CONFIGURED);
    forwarder = kit.createTestProbe(SystemMessage.class);
    returned = kit.createTestProbe(Undeliverable.class);
    client = Waiting.get(proc.local().newClient(returned.getRef()));
  }

  @AfterEach
  void endProc() {
    proc.close();
  }

  @Test
  @DisplayName("PA-1, PA-2: a proc does not join and refuses requests until it is configured")
  void refusesRequestsUntilItIsConfigured() {
    assertThat(status())
        .isInstanceOfSatisfying(
            NotConfigured.class,
            no ->
                assertThat(no.refusal())
                    .hasToString(
                        "agent of proc train[3]: it is not configured yet; send it Configure"));
    assertThat(TestProc.error(proc.spawn("worker", "trainer")))
        .isEqualTo("train[3].trainer: the proc is not configured yet");

    assertThat(configure(9)).isEqualTo(new Configured(new Rank(9)));

    assertThat(status()).isEqualTo(new Configured(new Rank(9)));
    assertThat(
            proc.spawn("worker", "trainer").expectMessageClass(GspawnResult.Success.class).rank())
        .isEqualTo(new Rank(9));
    proc.system.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("PA-2, RT-4: a second Configure is refused and changes nothing")
  void aSecondConfigureIsRefused() {
    assertThat(configure(9)).isEqualTo(new Configured(new Rank(9)));

    assertThat(configure(10))
        .isInstanceOfSatisfying(
            NotConfigured.class,
            no ->
                assertThat(no.refusal().reason())
                    .isEqualTo("it is already configured, with rank 9"));

    assertThat(status()).isEqualTo(new Configured(new Rank(9)));
  }

  @Test
  @DisplayName("PA-2: a proc that joins a control plane refuses Configure")
  void aProcThatJoinsRefusesConfigure() {
    try (TestProc owned = new TestProc(kit, ProcMode.JOINING)) {
      TestProbe<ConfigureReply> caller = owned.probe(ConfigureReply.class);
      owned.agent.tell(
          new Configure(
              new Rank(9),
              address(forwarder.getRef()),
              Optional.empty(),
              Map.of(),
              true,
              caller.getRef()));
      owned.agent.tell(new Status(caller.getRef()));

      assertThat(caller.receiveMessage()).isInstanceOf(NotConfigured.class);
      assertThat(caller.receiveMessage()).isInstanceOf(NotConfigured.class);
    }
  }

  @Test
  @DisplayName(
      "RT-4: envelopes wait for Configure, then the proc requests their addresses from the "
          + "forwarder")
  void envelopesWaitUntilConfigured() {
    client.send(UNUSED, "5");
    client.send(UNUSED, "6");
    proc.actors();
    forwarder.expectNoMessage(Duration.ZERO);

    configure(9);

    forwarder.expectMessage(new Resolve(TestProc.START, THERE, proc.agent));
    proc.agent.tell(new NoSuchProc(TestProc.EPOCH, THERE, THERE, Optional.empty()));
    assertThat(IntStream.range(0, 2).mapToObj(i -> returned.receiveMessage()))
        .extracting(Undeliverable::message)
        .containsExactly("5", "6");
    forwarder.expectNoMessage(Duration.ZERO);
    proc.system.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-4: an envelope over the queue limit is returned to its sender")
  void anEnvelopeOverTheLimitIsReturned() {
    for (String text : List.of("1", "2", "3")) {
      client.send(UNUSED, text);
    }

    Undeliverable overflow = returned.receiveMessage();
    assertThat(overflow.cause())
        .isInstanceOf(FailureCause.Overflow.class)
        .asString()
        .contains("mesh.link.advanced.queue");
    assertThat(overflow.message()).isEqualTo("3");
    returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "RT-1: the proc does not request addresses that Configure or UpdateAddress has provided")
  void aKnownAddressIsNotRequested() {
    ProcId toldBefore = ProcId.parse("train[5]");
    proc.agent.tell(new UpdateAddress(TestProc.EPOCH, toldBefore, TestProc.INCARNATION, NOWHERE));
    client.send(toldBefore.actor("receiver", 0), "1");
    configure(9, Map.of(THERE, NOWHERE));

    client.send(ELSEWHERE, "2");
    client.send(toldBefore.actor("receiver", 0), "3");

    assertThat(posted()).isEqualTo(3);
    forwarder.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("PA-14: the supervisor receives each event in order")
  void theSupervisorReceivesEachEvent() {
    TestProbe<ActorSupervisionEvent> supervisor = kit.createTestProbe(ActorSupervisionEvent.class);
    configure(9, Map.of(), Optional.of(supervisor.getRef()), false);
    proc.worker("leaving").tell(new Worker.Leave());
    assertThat(supervisor.receiveMessage().cause()).isInstanceOf(Cause.Stopped.class);

    proc.worker("bad").tell(new Worker.Fail(new IllegalStateException("on fire")));

    assertThat(supervisor.receiveMessage().actor()).isEqualTo(TestProc.actor("bad"));
    assertThat(proc.exitCodes).isEmpty();
  }

  @Test
  @DisplayName("PA-14: without a supervisor, a failed actor stops the proc with exit code 1")
  void withoutSupervisorAFailureEndsTheProc() {
    configure(9, Map.of(), Optional.empty(), false);
    proc.worker("leaving").tell(new Worker.Leave());
    Waiting.untilAsserted(() -> assertThat(proc.actors()).containsExactly(client.id()));
    assertThat(proc.exitCodes).isEmpty();

    proc.worker("bad").tell(new Worker.Fail(new IllegalStateException("on fire")));

    proc.awaitEnd();
    assertThat(proc.exitCodes).containsExactly(1);
  }

  private ConfigureReply configure(int rank) {
    return configure(rank, Map.of());
  }

  private ConfigureReply configure(int rank, Map<ProcId, ProcAddress> book) {
    return configure(rank, book, Optional.empty(), true);
  }

  private ConfigureReply configure(
      int rank,
      Map<ProcId, ProcAddress> book,
      Optional<ActorRef<ActorSupervisionEvent>> supervisor,
      boolean record) {
    TestProbe<ConfigureReply> caller = proc.probe(ConfigureReply.class);
    proc.agent.tell(
        new Configure(
            new Rank(rank),
            address(forwarder.getRef()),
            supervisor,
            book,
            record,
            caller.getRef()));
    return caller.receiveMessage();
  }

  private ConfigureReply status() {
    TestProbe<ConfigureReply> caller = proc.probe(ConfigureReply.class);
    proc.agent.tell(new Status(caller.getRef()));
    return caller.receiveMessage();
  }

  /** Returns the number of messages that were posted to the node of {@link #NOWHERE}. */
  private long posted() {
    TestProbe<NodeLinks> caller = proc.probe(NodeLinks.class);
    proc.agent.tell(new IntrospectMessage.Links(caller.getRef()));
    return caller.receiveMessage().links().stream()
        .filter(link -> NOWHERE.reference().startsWith(link.peer()))
        .mapToLong(LinkStats::posted)
        .sum();
  }

  private static ProcAddress address(ActorRef<?> ref) {
    return new ProcAddress(ActorRefResolver.get(kit.system()).toSerializationFormat(ref));
  }
}
