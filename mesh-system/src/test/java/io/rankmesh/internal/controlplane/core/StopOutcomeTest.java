package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.CALLER;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.OTHER_CALLER;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopOutcomeTest {

  private final Scene scene = new Scene();

  @BeforeEach
  void twoRanksOnOnePoolHost() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
  }

  @Test
  @DisplayName("SA-16: a caller that waits is answered once, with the complete result")
  void theResultIsComplete() {
    scene.allRanksJoin(TRAIN);
    ActorId gone = TRAIN_0.actor("trainer", 0);
    ActorId stuck = TRAIN_0.actor("loader", 0);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.procConfirmsStop(
        ProcStopResult.done(
            TRAIN_0, incarnationOf(TRAIN_0), List.of(gone), List.of(stuck), List.of()));
    scene.procConfirmsStop(
        ProcStopResult.done(
            TRAIN_0, incarnationOf(TRAIN_0), List.of(gone), List.of(stuck), List.of()));
    scene.procExits(TRAIN_1, exitCode(143));
    assertThat(scene.effects(Effect.Reply.class)).isEmpty();
    scene.hostConfirmsStopOf(HOST_A, TRAIN, cleanExitOf(TRAIN_0), cleanExitOf(TRAIN_1));

    assertThat(scene.effects(Effect.Reply.class))
        .containsExactly(
            new Effect.Reply(
                CALLER,
                new ShutdownReport(
                    List.of(TRAIN),
                    List.of(TRAIN_0),
                    List.of(gone),
                    List.of(stuck),
                    List.of(cleanExitOf(TRAIN_0), cleanExitOf(TRAIN_1)),
                    List.of())));
  }

  @Test
  @DisplayName("SA-16: procs whose exits their host has reported are not listed as unresponsive")
  void theHostAnswersForItsProcs() {
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.hostConfirmsStopOf(
        HOST_A, TRAIN, cleanExitOf(TRAIN_0), cleanExitOf(TRAIN_1), cleanExitOf(EVAL_0));

    assertThat(reportTo(CALLER).exited())
        .containsExactly(cleanExitOf(TRAIN_0), cleanExitOf(TRAIN_1));
    assertThat(reportTo(CALLER).unresponsive()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: an answer that arrives after the exit of its process is in the result")
  void anAnswerAfterTheExitIsKept() {
    scene.allRanksJoin(TRAIN);
    ActorId gone = TRAIN_0.actor("trainer", 0);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.procExits(TRAIN_0, exitCode(0));
    scene.procConfirmsStop(
        ProcStopResult.done(TRAIN_0, incarnationOf(TRAIN_0), List.of(gone), List.of(), List.of()));
    scene.hostConfirmsStopOf(HOST_A, TRAIN, cleanExitOf(TRAIN_0), cleanExitOf(TRAIN_1));

    assertThat(reportTo(CALLER).actorsStopped()).containsExactly(gone);
    assertThat(reportTo(CALLER).stopped()).containsExactly(TRAIN_0);
  }

  @Test
  @DisplayName("SA-16: the result has the exits whose reports arrive after the host's answer")
  void anExitAfterTheAnswerOfTheHostIsKept() {
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.procConfirmsStop(TRAIN_0);
    scene.procConfirmsStop(TRAIN_1);
    scene.nodeIsRemoved(Given.ownNode(TRAIN_1));
    scene.hostConfirmsStopOf(HOST_A, TRAIN); // both had exited when this request arrived
    scene.procExits(TRAIN_0, exitCode(0));
    scene.procExits(TRAIN_1, exitCode(0));

    assertThat(reportTo(CALLER).exited())
        .containsExactly(cleanExitOf(TRAIN_0), cleanExitOf(TRAIN_1));
  }

  @Test
  @DisplayName("SA-17: no further report is awaited from a host that has shut down")
  void aHostThatHasShutDownReportsNoMoreExits() {
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.requestStopOfEverything();
    scene.procStops(TRAIN_0);
    scene.procConfirmsStop(TRAIN_1);
    scene.hostConfirmsShutdown(HOST_A); // its node has other roles, and stays in the cluster

    assertThat(reportTo(CALLER).unresponsive()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: after the grace period, the result lists what may still be running")
  void theUnansweredAreListed() {
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.procConfirmsStop(TRAIN_0);
    scene.gracePeriodEnds(TRAIN);

    assertThat(reportTo(CALLER).stopped()).containsExactly(TRAIN_0);
    assertThat(reportTo(CALLER).unresponsive())
        .containsExactly("proc train[0] on a", "proc train[1] on node-train[1]", "host on a");
  }

  @Test
  @DisplayName("SA-16: the grace period is extended as long as processes end")
  void aStopIsNotOverdueWhileProcessesEnd() {
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.timePasses(Scene.LIMITS.stopTimeout(Scene.PROC_TIMEOUT).minusSeconds(1));
    scene.procExits(TRAIN_0, exitCode(0));
    scene.timePasses(Duration.ofSeconds(1));
    scene.forgetEffects();

    scene.stopDeadlineExpires(TRAIN);
    assertThat(scene.effects())
        .containsExactly(
            new Effect.StartDeadline(new Deadline.StopTimeout(TRAIN), Scene.LIMITS.stopMargin()));

    scene.gracePeriodEnds(TRAIN);
    assertThat(reportTo(CALLER).unresponsive())
        .containsExactly("proc train[1] on node-train[1]", "host on a");
  }

  @Test
  @DisplayName(
      "SA-16: a host receives the request to shut down again until it answers or is removed")
  void aSilentHostIsRequestedAgain() {
    scene.requestStopOfEverything();
    Effect.StopHost stop = scene.effects(Effect.StopHost.class).get(0);
    scene.forgetEffects();

    assertThat(scene.hostListsNoProcs(HOST_A)).containsExactly(stop);

    scene.nodeIsRemoved(HOST_A);
    assertThat(scene.hostListsNoProcs(HOST_A)).isEmpty();
  }

  @Test
  @DisplayName("SA-19: a proc that ignored its stop has answered, but is not listed as stopped")
  void aProcThatIgnoredItsStopIsNotListed() {
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.procConfirmsStop(ProcStopResult.ignored(TRAIN_0, incarnationOf(TRAIN_0), "older epoch"));
    scene.procConfirmsStop(TRAIN_1);
    scene.hostConfirmsStopOf(HOST_A, TRAIN, cleanExitOf(TRAIN_0), cleanExitOf(TRAIN_1));

    assertThat(reportTo(CALLER).stopped()).containsExactly(TRAIN_1);
    assertThat(reportTo(CALLER).unresponsive()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: each caller that waits is answered once")
  void eachCallerThatWaitsIsAnsweredOnce() {
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.requestStopAndWait(OTHER_CALLER, TRAIN);
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.effects(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(CALLER, OTHER_CALLER);
    assertThat(reportTo(CALLER)).isEqualTo(reportTo(OTHER_CALLER));
  }

  @Test
  @DisplayName("SA-16: a stop of several worlds is answered when the last one has ended")
  void severalWorldsMakeOneOutcome() {
    scene.createWorld(world(EVAL).ranks(1));
    scene.requestStopAndWait(CALLER, TRAIN, EVAL, new WorldId("unknown"));
    scene.requestStopAndWait(OTHER_CALLER, EVAL);
    scene.hostConfirmsStopOf(HOST_A, EVAL);
    assertThat(scene.effects(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(OTHER_CALLER);

    scene.gracePeriodEnds(TRAIN);
    assertThat(reportTo(CALLER).worlds()).containsExactly(EVAL, TRAIN);
    assertThat(reportTo(CALLER).unresponsive()).containsExactly("host on a");
  }

  @Test
  @DisplayName("SA-16: a host that answers for none of several worlds is listed once")
  void aHostWithoutAnswersIsListedOnce() {
    scene.createWorld(world(EVAL).ranks(1));
    scene.requestStopAndWait(CALLER, TRAIN, EVAL);
    scene.gracePeriodEnds(EVAL);
    scene.gracePeriodEnds(TRAIN);

    assertThat(reportTo(CALLER).unresponsive()).containsExactly("host on a");
  }

  @Test
  @DisplayName("SA-16: a stop of unknown worlds is answered immediately, with an empty result")
  void nothingToWaitForIsAnsweredAtOnce() {
    scene.requestStopAndWait(CALLER, EVAL);

    assertThat(reportTo(CALLER)).isEqualTo(ShutdownReport.join(List.of()));
  }

  @Test
  @DisplayName("SA-16: a stop of a world that ends immediately is answered once")
  void aWorldThatEndsAtOnceIsAnsweredOnce() {
    scene.nodeIsRemoved(HOST_A);

    scene.requestStopAndWait(CALLER, TRAIN);
    assertThat(reportTo(CALLER).worlds()).containsExactly(TRAIN);
  }

  private ShutdownReport reportTo(Caller caller) {
    List<ShutdownReport> replies =
        scene.effects(Effect.Reply.class).stream()
            .filter(reply -> reply.caller().equals(caller))
            .map(Effect.Reply::report)
            .toList();
    assertThat(replies).hasSize(1);
    return replies.get(0);
  }

  private Incarnation incarnationOf(ProcId proc) {
    return new Incarnation(scene.incarnationOf(proc), 1);
  }

  private static ProcTermination cleanExitOf(ProcId proc) {
    return new ProcTermination(proc, new ProcExit.Outcome.Exited(0), Step.STOPPED);
  }
}
