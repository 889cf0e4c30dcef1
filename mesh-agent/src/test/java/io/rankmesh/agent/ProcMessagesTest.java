package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.SuppressedDeadLetter;
import akka.actor.UnhandledMessage;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Checks that the agent handles each message of its protocol. */
class ProcMessagesTest {
  private static final ProcId OTHER = ProcId.parse("train[4]");

  private static ActorTestKit kit;

  private TestProbe<UnhandledMessage> unhandled;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void watchUnhandled() {
    unhandled = kit.createUnhandledMessageProbe();
  }

  /** Returns a sample of each message. The last three end the proc. */
  private static List<ProcMessage> all() {
    ResourceName name = new ResourceName("trainer");
    Payload empty = new Payload(0, "", new byte[0]);
    var spec = new ResourceMessage.ActorSpec("unknown type", empty, TestProc.SHAPE);
    ProcAddress address = new ProcAddress("akka://mesh@127.0.0.1:25520/user/agent#1");
    return List.of(
        new ProcMessage.Snapshot(anyone()),
        new ProcMessage.JoinAgain(TestProc.EPOCH),
        new ProcMessage.FindMember("trainer", Optional.empty(), "job", 0, anyone()),
        new IntrospectMessage.Query(TestProc.ID, anyone()),
        new IntrospectMessage.Links(anyone()),
        new IntrospectMessage.Stacks(RankSet.range(0, 1), Optional.empty(), anyone()),
        new IntrospectMessage.ReadUsage(anyone()),
        new MeshAgentMessage.Gspawn(
            "unknown type",
            "trainer",
            empty,
            TestProc.SHAPE,
            Optional.empty(),
            Optional.of("owner"),
            anyone()),
        new MeshAgentMessage.StopActor(
            TestProc.actor("trainer"), Optional.of("owner"), Duration.ZERO, "a test", anyone()),
        new MeshAgentMessage.Configure(
            new Rank(3), address, Optional.empty(), Map.of(), true, anyone()),
        new MeshAgentMessage.Status(anyone()),
        new ResourceMessage.CreateOrUpdate(name, Optional.of(new Rank(0)), spec, anyone()),
        new ResourceMessage.Stop(name, "a test"),
        new ResourceMessage.GetRankStatus(name, anyone()),
        new ResourceMessage.GetState(name, anyone()),
        new ResourceMessage.KeepaliveGetState(
            name, Optional.of("owner"), Duration.ofMinutes(1), anyone()),
        new MailboxAdminMessage.UpdateAddress(TestProc.EPOCH, OTHER, TestProc.INCARNATION, address),
        new MailboxAdminMessage.NoSuchProc(TestProc.EPOCH, OTHER, OTHER.world(), Optional.empty()),
        new MailboxAdminMessage.Unbind(
            TestProc.EPOCH, OTHER.world(), Set.of(42L), Set.of(43L), Optional.empty()),
        new ActorSupervisionEvent(
            TestProc.actor("trainer"),
            new ActorSupervisionEvent.Cause.Stopped("a test"),
            Instant.EPOCH),
        new ProcMessage.Stop(
            TestProc.EPOCH, TestProc.INCARNATION, Duration.ZERO, "a test", anyone()),
        new ProcMessage.HandOver("a test", Duration.ZERO, Duration.ZERO),
        new ResourceMessage.StopAll("a test"));
  }

  @Test
  void theTestsCoverEveryMessage() {
    assertThat(all().stream().map(Object::getClass))
        .doesNotHaveDuplicates()
        .containsExactlyInAnyOrderElementsOf(concrete(ProcMessage.class).toList());
  }

  @Test
  @DisplayName("PA-13: each message is handled, and only stop requests terminate the proc")
  void everyMessageIsHandled() {
    for (ProcMessage message : all()) {
      try (TestProc fresh = new TestProc(kit)) {
        fresh.agent.tell(message);
        boolean ends =
            message instanceof ProcMessage.Stop
                || message instanceof ProcMessage.HandOver
                || message instanceof ResourceMessage.StopAll;
        if (ends) {
          fresh.awaitTermination();
        } else {
          assertThat(fresh.runningActors()).isEmpty();
          fresh.assertResponds(fresh.spawnWorker("other"));
        }
        assertThat(fresh.exitCodes).hasSize(ends ? 1 : 0);
      }
    }
    unhandled.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "PA-13: a reply to a terminated caller becomes a dead letter, and the agent keeps running")
  void aReplyToAnEndedCallerBecomesADeadLetter() {
    TestProbe<ResourceState> gone = kit.createTestProbe(ResourceState.class);
    gone.stop();
    try (TestProc fresh = new TestProc(kit)) {
      fresh.controlPlane.expectTerminated(gone.getRef());
      TestProbe<SuppressedDeadLetter> deadLetters = kit.createTestProbe();
      kit.system()
          .classicSystem()
          .eventStream()
          .subscribe(Adapter.toClassic(deadLetters.ref()), SuppressedDeadLetter.class);

      fresh.agent.tell(new ResourceMessage.GetState(new ResourceName("trainer"), gone.getRef()));

      deadLetters.fishForMessage(
          deadLetters.getRemainingOrDefault(),
          letter ->
              letter.message() instanceof ResourceState
                  ? FishingOutcomes.complete()
                  : FishingOutcomes.continueAndIgnore());
      fresh.assertResponds(fresh.spawnWorker("other"));
    }
  }

  private static Stream<Class<?>> concrete(Class<?> message) {
    return message.isSealed()
        ? Arrays.stream(message.getPermittedSubclasses()).flatMap(ProcMessagesTest::concrete)
        : Stream.of(message);
  }

  private static <T> ActorRef<T> anyone() {
    return kit.<T>createTestProbe().getRef();
  }
}
