package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.internal.controlplane.core.Scene.Caller;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopOutcomeTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId SECOND = TRAIN.proc(1);

  private final Scene scene = new Scene();

  @BeforeEach
  void twoRanksOnOnePoolHost() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
  }

  @Test
  @DisplayName("SA-16: a caller that waits is answered once, with the complete result")
  void theResultIsComplete() {
    scene.join(TRAIN, 2);
    ActorId gone = FIRST.actor("trainer", 0);
    ActorId stuck = FIRST.actor("loader", 0);
    scene.stopAndWait(1, TRAIN);
    scene.answers(
        ProcStopResult.done(FIRST, life(FIRST), List.of(gone), List.of(stuck), List.of()));
    scene.answers(
        ProcStopResult.done(FIRST, life(FIRST), List.of(gone), List.of(stuck), List.of()));
    scene.exits(SECOND, 143);
    assertThat(scene.all(Effect.Reply.class)).isEmpty();
    scene.hostAnswers("p", Optional.of(TRAIN), end(FIRST), end(SECOND));

    assertThat(scene.all(Effect.Reply.class))
        .containsExactly(
            new Effect.Reply(
                new Caller(1),
                new ShutdownReport(
                    List.of(TRAIN),
                    List.of(FIRST),
                    List.of(gone),
                    List.of(stuck),
                    List.of(end(FIRST), end(SECOND)),
                    List.of())));
  }

  @Test
  @DisplayName("SA-16: the report of a host replaces the answers of its procs")
  void theHostAnswersForItsProcs() {
    scene.join(TRAIN, 2);
    scene.stopAndWait(1, TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN), end(FIRST), end(SECOND), end(EVAL.proc(0)));

    assertThat(outcome(1).exited()).containsExactly(end(FIRST), end(SECOND));
    assertThat(outcome(1).unresponsive()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: an answer that arrives after the exit of its process is in the result")
  void anAnswerAfterTheExitIsKept() {
    scene.join(TRAIN, 2);
    ActorId gone = FIRST.actor("trainer", 0);
    scene.stopAndWait(1, TRAIN);
    scene.exits(FIRST, 0);
    scene.answers(ProcStopResult.done(FIRST, life(FIRST), List.of(gone), List.of(), List.of()));
    scene.hostAnswers("p", Optional.of(TRAIN), end(FIRST), end(SECOND));

    assertThat(outcome(1).actorsStopped()).containsExactly(gone);
    assertThat(outcome(1).stopped()).containsExactly(FIRST);
  }

  @Test
  @DisplayName("SA-16: after the grace period, the result lists the missing answers")
  void theUnansweredAreListed() {
    scene.join(TRAIN, 2);
    scene.stopAndWait(1, TRAIN);
    scene.answers(FIRST);
    scene.graceIsOver(TRAIN);

    assertThat(outcome(1).stopped()).containsExactly(FIRST);
    assertThat(outcome(1).unresponsive())
        .containsExactly("proc train[1] on node-train[1]", "host on p");
  }

  @Test
  @DisplayName("SA-16: the grace period is extended as long as processes end")
  void aStopIsNotOverdueWhileProcessesEnd() {
    scene.join(TRAIN, 2);
    scene.stopAndWait(1, TRAIN);
    scene.passes(Scene.LIMITS.stopTimeout(Scene.PROC_TIMEOUT).minusSeconds(1));
    scene.exits(FIRST, 0);
    scene.passes(Duration.ofSeconds(1));
    scene.forgetEffects();

    scene.graceTimerExpires(TRAIN);
    assertThat(scene.effects())
        .containsExactly(
            new Effect.StartDeadline(new Deadline.StopTimeout(TRAIN), Scene.LIMITS.stopMargin()));

    scene.graceIsOver(TRAIN);
    assertThat(outcome(1).unresponsive())
        .containsExactly("proc train[1] on node-train[1]", "host on p");
  }

  @Test
  @DisplayName("SA-16: a host that does not answer the request to end receives it again")
  void aSilentHostIsRequestedAgain() {
    scene.stopEverything();
    Effect.StopHost stop = scene.all(Effect.StopHost.class).get(0);
    scene.forgetEffects();

    assertThat(scene.lists("p")).containsExactly(stop);

    scene.removed("p");
    assertThat(scene.lists("p")).isEmpty();
  }

  @Test
  @DisplayName("SA-19: a proc that ignored its stop has answered, but is not listed as stopped")
  void aProcThatIgnoredItsStopIsNotListed() {
    scene.join(TRAIN, 2);
    scene.stopAndWait(1, TRAIN);
    scene.answers(ProcStopResult.ignored(FIRST, life(FIRST), "older epoch"));
    scene.answers(SECOND);
    scene.hostAnswers("p", Optional.of(TRAIN));

    assertThat(outcome(1).stopped()).containsExactly(SECOND);
    assertThat(outcome(1).unresponsive()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: each caller that waits is answered once")
  void eachCallerThatWaitsIsAnsweredOnce() {
    scene.stopAndWait(1, TRAIN);
    scene.stopAndWait(2, TRAIN);
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.graceIsOver(TRAIN);

    assertThat(scene.all(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(new Caller(1), new Caller(2));
    assertThat(outcome(1)).isEqualTo(outcome(2));
  }

  @Test
  @DisplayName("SA-16: a stop of several worlds is answered when the last one has ended")
  void severalWorldsMakeOneOutcome() {
    scene.create(EVAL, 1, 1);
    scene.stopAndWait(1, TRAIN, EVAL, new WorldId("unknown"));
    scene.stopAndWait(2, EVAL);
    scene.hostAnswers("p", Optional.of(EVAL));
    assertThat(scene.all(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(new Caller(2));

    scene.graceIsOver(TRAIN);
    assertThat(outcome(1).worlds()).containsExactly(EVAL, TRAIN);
    assertThat(outcome(1).unresponsive()).containsExactly("host on p");
  }

  @Test
  @DisplayName("SA-16: a host that answers for none of several worlds is listed once")
  void aHostWithoutAnswersIsListedOnce() {
    scene.create(EVAL, 1, 1);
    scene.stopAndWait(1, TRAIN, EVAL);
    scene.graceIsOver(EVAL);
    scene.graceIsOver(TRAIN);

    assertThat(outcome(1).unresponsive()).containsExactly("host on p");
  }

  @Test
  @DisplayName("SA-16: a stop of unknown worlds is answered immediately, with an empty result")
  void nothingToWaitForIsAnsweredAtOnce() {
    scene.stopAndWait(1, EVAL);

    assertThat(outcome(1)).isEqualTo(ShutdownReport.join(List.of()));
  }

  @Test
  @DisplayName("SA-16: a stop of a world that ends immediately is answered once")
  void aWorldThatEndsAtOnceIsAnsweredOnce() {
    scene.removed("p");

    scene.stopAndWait(1, TRAIN);
    assertThat(outcome(1).worlds()).containsExactly(TRAIN);
  }

  private ShutdownReport outcome(long ticket) {
    List<ShutdownReport> replies =
        scene.all(Effect.Reply.class).stream()
            .filter(reply -> reply.caller().equals(new Caller(ticket)))
            .map(Effect.Reply::report)
            .toList();
    assertThat(replies).hasSize(1);
    return replies.get(0);
  }

  private Incarnation life(ProcId proc) {
    return new Incarnation(scene.incarnationOf(proc), 1);
  }

  private static ProcTermination end(ProcId proc) {
    return new ProcTermination(proc, new ProcExit.Outcome.Exited(0), Step.STOPPED);
  }
}
