package io.rankmesh.internal.ask;

import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import io.rankmesh.Gathered;
import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.client.ScriptedControlPlane;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class GatherTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());
  private static final Duration HOUR = Duration.ofHours(1);

  private CompletableFuture<Gathered<String>> settled;
  private final Set<Integer> replied = ConcurrentHashMap.newKeySet();
  private final Set<Integer> timestamped = ConcurrentHashMap.newKeySet();
  private Runnable callersCode = () -> {};
  private final ReplySink<String, Gathered<String>> sink =
      new ReplySink<>() {
        private final ReplySink<String, Gathered<String>> answers = ReplySink.gather(2, all -> all);

        @Override
        public void onReply(int position, Reply<String> answer) {
          callersCode.run();
          answers.onReply(position, answer);
          replied.add(position);
        }

        @Override
        public Gathered<String> result() {
          return answers.result();
        }
      };
  private List<ProbeProc<Ask>> members = List.of();
  private final ScriptedControlPlane controlPlane =
      new ScriptedControlPlane(KIT, Events.world(Events.ALIVE, Events.ALIVE));
  private final WorldClient world = controlPlane.world();
  private final AtomicLong clock = new AtomicLong();
  private AskTimeout timeout = AskTimeout.fixed(HOUR);
  private byte[] data = new byte[0];
  private Duration waited = Duration.ZERO;
  private Duration lateReports = Duration.ofSeconds(1);

  record Ask(byte[] data, ActorRef<String> replyTo) implements MeshSerializable {}

  @AfterEach
  void endAll() {
    members.forEach(ProbeProc::close);
  }

  @Test
  @DisplayName(
      "SA-22: a member of a lost proc fails immediately, and the gather waits for the " + "others")
  void aMemberOfALostProcFailsAtOnce() {
    lateReports = HOUR.multipliedBy(2);
    gather();
    lose(1);
    answer(0);

    assertThat(failures())
        .containsExactly(
            "proc train[1] was killed by signal 9\n  so train[1].echo[0] cannot reply");
  }

  @Test
  @DisplayName("the loss of a proc without members has no effect")
  void aLossElsewhereChangesNothing() {
    gather();
    lose(7);
    answer(0);
    answer(1);

    assertThat(failures()).isEmpty();
  }

  @Test
  @DisplayName("PA-23: a member that terminates fails immediately")
  void aMemberThatEndsFailsAtOnce() {
    gather();
    end(0);
    answer(1);
    passTimeUntilSettled();

    assertThat(failures()).containsExactly("train[0].echo[0]: has terminated");
  }

  @Test
  @DisplayName("SA-22: when an agent terminates, the gather waits for the exit of its proc")
  void anEndedAgentFailsWithTheExitOfItsProc() {
    gatherFromAgents();
    end(0);
    lose(0);
    answer(1);

    assertThat(failures()).containsExactly("proc train[0] was killed by signal 9");
  }

  @Test
  @DisplayName(
      "a terminated agent fails without a cause if the exit of its proc is not reported in time")
  void anEndedAgentFailsWithoutAnExit() {
    gatherFromAgents();
    end(0);
    answer(1);

    passTimeUntilSettled();
    assertThat(failures()).containsExactly("train[0].proc_agent[0]: has terminated");
  }

  @Test
  void anAgentThatWasMissingFailsWithItsLossAlthoughItsRankHasJustRestarted() {
    lose(0);
    Directory directory =
        agent -> {
          controlPlane.publish(Events.joined(0, ProbeProc.LIFE + 1));
          return new Location.Gone(new FailureCause.ProcLost(rank(0), "is not running"));
        };

    ask(Receivers.of(directory, Events.TRAIN, ProcMessage.AGENT_NAME, IntStream.of(0, 5)), HOUR);

    assertThat(failures()).first().isEqualTo("proc train[0] was killed by signal 9");
  }

  @Test
  @DisplayName("SA-16: terminated agents fail without a delay when their world was stopped")
  void terminatedAgentsFailWithTheirWorld() {
    lateReports = HOUR.multipliedBy(2);
    gatherFromAgents();
    end(0);
    stopWorld();
    end(1);

    assertThat(failures())
        .containsExactly("train[0]: the world was stopped", "train[1]: the world was stopped");
  }

  @Test
  @DisplayName("SA-16: replies in transit still count when the world is stopped")
  void answersInTransitCountWhenTheWorldIsStopped() {
    gather();
    stopWorld();
    answer(0);
    answer(1);

    assertThat(values()).containsExactly("0", "1");
  }

  @Test
  @DisplayName("SA-16: members that do not reply fail soon after the world was stopped")
  void theOthersFailSoonAfterTheWorldWasStopped() {
    gather();
    stopWorld();

    passTimeUntilSettled();
    assertThat(failures())
        .containsExactly(
            "train[0].echo[0]: the world was stopped", "train[1].echo[0]: the world was stopped");
  }

  @Test
  @DisplayName("SA-16: a gather in a terminated world sends no requests and fails immediately")
  void aGatherAfterTheEndFailsAtOnce() {
    stopWorld();
    start("echo", Ask.class);

    assertThat(failures()).hasSize(2);
    members.forEach(member -> member.probe.expectNoMessage(Duration.ZERO));
  }

  @Test
  @DisplayName("SA-22: the remaining members fail when no member has replied for the idle timeout")
  void membersFailAfterTheIdleTimeout() {
    start("echo", Ask.class, HOUR.dividedBy(2));
    answer(1);
    Waiting.until(
        "the answer of rank 1",
        () -> {
          pass(Duration.ofMillis(50));
          return timestamped.contains(1);
        });

    pass(HOUR.dividedBy(2));

    assertThat(failures())
        .containsExactly("train[0].echo[0]: did not reply; no member has replied for 1800000 ms");
  }

  @Test
  void theWaitOfAnEarlierAttemptShortensOnlyTheFirstGapBetweenReplies() {
    waited = Duration.ofMinutes(10);

    membersFailAfterTheIdleTimeout();
  }

  @Test
  void theWaitOfAnEarlierAttemptCountsTowardsTheTimeout() {
    waited = Duration.ofMinutes(50);
    start("echo", Ask.class, /* idleTimeout= */ HOUR);

    pass(Duration.ofMinutes(11));

    assertThat(failures()).hasSize(2).allMatch(text -> text.endsWith("within 3600000 ms"));
  }

  @Test
  @DisplayName("SA-22: a member whose proc was lost before the ask fails immediately")
  void aMemberOfAnEarlierLossFailsAtOnce() {
    lose(1);
    gather();
    answer(0);

    assertThat(failures()).singleElement().asString().startsWith("proc train[1] was killed");
  }

  @Test
  @DisplayName("a timeout grows with each full MiB of the request")
  void aTimeoutGrowsWithTheRequest() {
    timeout = new AskTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2));
    data = new byte[3 << 20];

    gather();

    assertThat(failures()).hasSize(2).allMatch(cause -> cause.endsWith("within 7000 ms"));
  }

  @Test
  @DisplayName("a member may reply in the time that the size of its request has added")
  void aMemberMayUseTheAddedTime() {
    timeout = new AskTimeout(Duration.ofSeconds(1), Duration.ofMinutes(10));
    data = new byte[1 << 20];
    gather();

    pass(Duration.ofMinutes(9));
    answer(0);
    answer(1);

    assertThat(values()).containsExactly("0", "1");
  }

  @ParameterizedTest
  @CsvSource({"PT5M, true", "PT5M1S, false"})
  @DisplayName("PA-27: a planned stop waits for a reply unless it may take over five minutes")
  void aLongRunningAskHoldsUpNoStop(Duration limit, boolean isOwed) {
    timeout = AskTimeout.fixed(limit);
    gather();
    members.get(0).probe.receiveMessage();

    assertThat(members.get(0).owesReply()).isEqualTo(isOwed);
  }

  @Test
  @DisplayName("AM-10: a timeout names an unreachable proc, and waits for nobody")
  void aTimeoutIsDiagnosedFromWhatIsKnown() {
    gather();
    controlPlane.publish(Events.lost(0, Events.UNREACHABLE));

    pass(HOUR);

    assertThat(Waiting.get(settled).failures().get(0))
        .startsWith("proc train[0] is unreachable")
        .contains("did not reply");
  }

  @Test
  @DisplayName("an explicit timeout does not grow")
  void anExplicitTimeoutDoesNotGrow() {
    timeout = AskTimeout.fixed(Duration.ofSeconds(1));
    data = new byte[3 << 20];

    gather();

    assertThat(failures()).hasSize(2).allMatch(cause -> cause.endsWith("within 1000 ms"));
  }

  @Test
  @DisplayName("an ask to a rank without a node fails immediately, for that rank only")
  void aRankWithoutANodeFailsImmediately() {
    members = List.of(new ProbeProc<>(KIT, rank(1).actor("echo", 0), Ask.class));
    ask(group("echo", 1), HOUR);
    members.get(0).probe.expectMessageClass(Ask.class).replyTo().tell("1");
    passTimeUntilSettled();

    assertThat(failures())
        .containsExactly("train[0].echo[0]: the request could not be delivered: no node");
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  void aGatherFailsWithWhatItsSinkThrows(Defect defect) {
    callersCode = defect::raise;

    gather();

    answer(0);

    passTimeUntilSettled();
    assertThatThrownBy(() -> Waiting.get(settled)).hasStackTraceContaining(defect.text());
  }

  @Test
  void aRequestToAnEndingProcFailsWithItsExit() {
    lateReports = HOUR;
    Directory ending = member -> new Location.Gone(new NoSuchName(member.owner()));
    ask(Receivers.of(ending, rank(0).world(), "echo", IntStream.of(0, 1)), HOUR);
    Waiting.get(world.watch().sync());

    lose(0);
    lose(1);

    assertThat(failures()).hasSize(2).allMatch(text -> text.contains("killed by signal 9"));
  }

  private void gather() {
    start("echo", Ask.class);
  }

  private void gatherFromAgents() {
    start(ProcMessage.AGENT_NAME, Ask.class);
  }

  private void start(String actor, Class<Ask> messages) {
    start(actor, messages, HOUR);
  }

  private void start(String actor, Class<Ask> messages, Duration idleTimeout) {
    members =
        IntStream.range(0, 2)
            .mapToObj(i -> new ProbeProc<>(KIT, rank(i).actor(actor, 0), messages))
            .toList();
    ask(group(actor, 0), idleTimeout);
  }

  /** Returns the actors with this name, starting at this rank. */
  private static Receivers group(String actor, int first) {
    Location here =
        new Location.Running(
            KIT.system().address().toString(), ProbeProc.LIFE, true, Restart.NEVER);
    Location gone = new Location.Gone(new MemberUnavailable("no node"));
    Directory directory = member -> member.owner().rank().value() < first ? gone : here;
    return Receivers.of(directory, rank(0).world(), actor, IntStream.range(0, 2));
  }

  private void ask(Receivers group, Duration idleTimeout) {
    AskMessages<Ask, String> inquiry =
        new AskMessages.OfAll<>(String.class, replyTo -> new Ask(data, replyTo));
    Gather.Request<String, Gathered<String>> request =
        new Gather.Request<>(
            group,
            inquiry,
            timeout,
            AskTimeout.fixed(idleTimeout),
            waited,
            /* session= */ Optional.empty(),
            Optional.empty(),
            Fanout.ALL,
            sink,
            Optional.empty());
    Gather.Timing timing = new Gather.Timing(this::now, lateReports);
    settled = Gather.ask(world, world.controlPlaneClient().executor(), timing, request);
  }

  /** The gather reads the clock after it has passed a reply to the sink. */
  private long now() {
    long now = clock.get();
    timestamped.addAll(replied);
    return now;
  }

  private void pass(Duration time) {
    clock.addAndGet(time.toNanos());
    TIME.timePasses(time);
  }

  private void answer(int rank) {
    Ask ask = members.get(rank).probe.receiveMessage();
    ask.replyTo().tell(Integer.toString(rank));
  }

  private void end(int rank) {
    members.get(rank).probe.receiveMessage();
    members.get(rank).close();
  }

  private void lose(int rank) {
    controlPlane.publish(Events.lost(rank, KILLED));
  }

  private void stopWorld() {
    controlPlane.publish(Events.stopped());
  }

  /** Advances the clock until the gather has completed, because casts and gathers use timers. */
  private void passTimeUntilSettled() {
    controlPlane.requests.awaitAssert(
        Waiting.LIMIT,
        Duration.ofMillis(5),
        () -> {
          pass(Duration.ofMillis(250));
          assertThat(settled).isDone();
          return null;
        });
  }

  private List<String> failures() {
    passTimeUntilSettled();
    return settled.join().failures();
  }

  private List<String> values() {
    passTimeUntilSettled();
    return settled.join().valuesOrThrow().values();
  }
}
