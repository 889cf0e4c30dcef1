package io.rankmesh.internal.host;

import static io.rankmesh.internal.host.TestHost.EPOCH;
import static io.rankmesh.internal.host.TestHost.LONG;
import static io.rankmesh.internal.host.TestHost.SERVE;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.agent.HostAgent;
import io.rankmesh.internal.host.service.ServiceEvent;
import io.rankmesh.internal.proc.service.MemberSetup.State;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.service.LocalShards;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Point;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How a host prepares the ranks of a service, closes their values, and reports on them. */
class HostedServicesTest {
  private static final Environment SERVICE = new Environment.Service();

  /** The rank that {@link #awaitEarlierWork} prepares. */
  private static final int MARKER = 7;

  private final ActorTestKit kit =
      TestKits.create(
          ConfigFactory.parseString(
                  """
                  akka.coordinated-shutdown.terminate-actor-system = off
                  akka.coordinated-shutdown.run-by-actor-system-terminate = off
                  akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 1h
                  mesh.proc.hang-timeout = 1s
                  """)
              .withFallback(TestHost.config()));
  private final TestHost host =
      new TestHost(
          kit, LONG, LONG, LONG, TestHost.DETECTION, kit.system().ignoreRef(), TestHost.OUTPUT);
  private final Map<Integer, List<String>> steps = new ConcurrentHashMap<>();
  private final Map<Integer, ActorRef<String>> members = new ConcurrentHashMap<>();

  /** Blocks the steps that a test has listed in {@link #held}, also when they are interrupted. */
  private final CompletableFuture<Done> gate = new CompletableFuture<>();

  private final Set<String> held = ConcurrentHashMap.newKeySet();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();
  private volatile boolean isLoadInterruptible;
  private CompletableFuture<Done> ready;

  private final Set<Integer> files = ConcurrentHashMap.newKeySet();

  private final class Disk implements LocalShards {
    @Override
    public Set<Integer> list() {
      return Set.copyOf(files);
    }

    @Override
    public void delete(int shard) {
      step("delete", shard);
      files.remove(shard);
    }
  }

  @BeforeEach
  void declare() {
    ready =
        HostAgent.declare(
            host.agent,
            ServiceSpec.of(
                    SERVE.name(),
                    TestHost.SHAPE.toString(),
                    String.class,
                    Preparation.of(this::load, LONG),
                    (spawn, value) -> member(spawn.rank()))
                .withLocalShards(new Disk()));
    Waiting.until("the declaration", () -> report() != null);
  }

  @AfterEach
  void stop() {
    gate.complete(Done.getInstance());
    host.close();
    kit.shutdownTestKit();
  }

  @Test
  @DisplayName("HA-39: a move that is cancelled after its load closes the value once")
  void aCancelledMoveClosesItsValue() {
    prepare(0, 1);

    plan(1);

    awaitSteps(0, "load", "close");
    assertThat(report().prepared()).containsExactly(1);
    kit.stop(host.agent);
    awaitSteps(1, "load", "close");
    assertThat(steps(0)).containsExactly("load", "close");
  }

  @Test
  @DisplayName("HA-39: a plan that omits the service cancels its moves")
  void aPlanWithoutTheServiceCancelsItsMoves() {
    prepare(0);

    host.agent.tell(
        new HostMessage.ServicePlan(EPOCH, 0, Map.of(), Map.of(), Optional.empty(), Set.of()));

    awaitSteps(0, "load", "close");
  }

  @Test
  @DisplayName("HA-40: a shard is deleted only when its value is closed, and loads only after that")
  void aDeletionExcludesTheLoadsOfItsShard() {
    files.add(0);
    prepare(0);
    awaitReport(report -> report.localShards().contains(0));
    held.add("delete 0");
    planToDelete(0, RankSet.range(0, 1));
    awaitEarlierWork(0);
    assertThat(steps(0)).containsExactly("load");

    Waiting.untilAsserted(() -> {
      planToDelete(0, RankSet.none());
      assertThat(steps(0)).containsExactly("load", "close", "delete");
    });
    awaitEarlierWork(0);
    assertThat(steps(0)).containsExactly("load", "close", "delete");

    gate.complete(Done.getInstance());
    awaitSteps(0, "load", "close", "delete", "load");
  }

  @Test
  void aNodeThatHasBegunToShutDownPreparesNoFurtherRank() {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(kit.system());
    shutdown.addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "wait", () -> gate);
    shutdown.runAll(CoordinatedShutdown.unknownReason());

    plan(0);

    assertThat(report().loads()).isEqualTo(ServiceReport.Loads.NONE);
  }

  @Test
  void aMoveThatIsCancelledDuringItsLoadInterruptsIt() {
    isLoadInterruptible = true;
    plan(0);
    awaitSteps(0, "load");

    plan();

    awaitSteps(0, "load", "interrupted");
  }

  @Test
  @DisplayName("HA-39: a value that comes after its move is closed before the rank loads again")
  void aLateValueIsClosedBeforeTheNextLoad() {
    held.add("load 0");
    plan(0);
    awaitSteps(0, "load");
    assertThat(report().prepared()).isEmpty();

    plan();
    awaitEarlierWork(0);
    assertThat(steps(0)).containsExactly("load");
    gate.complete(Done.getInstance());

    awaitSteps(0, "load", "close", "load");
  }

  @Test
  void aRepeatedPlanKeepsTheValue() {
    prepare(0);

    awaitEarlierWork(0);

    assertThat(report().prepared()).contains(0);
    assertThat(steps(0)).containsExactly("load");
  }

  @Test
  void aPlanOfAFormerControlPlaneCancelsNoMove() {
    prepare(0);

    host.agent.tell(
        new HostMessage.ServicePlan(
            new Epoch(EPOCH.value() - 1), 0, Map.of(), Map.of(), Optional.empty(), Set.of()));

    assertThat(report().prepared()).containsExactly(0);
  }

  @Test
  @DisplayName("HA-39: a member keeps the value of its move until it has terminated")
  void aMemberKeepsItsValueUntilItHasTerminated() {
    prepare(0);
    serve(0);
    assertThat(report().prepared()).isEmpty();

    awaitEarlierWork(); // the move is over, so the plan no longer has the rank
    assertThat(steps(0)).containsExactly("load", "start");
    stopProc(LONG);

    awaitSteps(0, "load", "start", "stop", "close");
    awaitReport(report -> report.serving().isEmpty());
  }

  @Test
  void aPlanPreparesNoRankThatRunsHere() {
    serve(0);
    plan(0);

    stopProc(LONG);

    awaitSteps(0, "load", "start", "stop", "close");
    awaitEarlierWork();
    assertThat(steps(0)).containsExactly("load", "start", "stop", "close");
  }

  @Test
  void aMemberStartsOnlyWithItsValue() {
    held.add("load 0");
    host.spawn(SERVICE, SERVE, 0);
    awaitEarlierWork();
    assertThat(report().serving()).isEmpty();

    gate.complete(Done.getInstance());

    awaitReport(report -> report.serving().contains(0));
    assertThat(steps(0)).containsExactly("load", "start");
  }

  @Test
  @DisplayName("HA-39: a proc that stops during its load starts no member, and its value is closed")
  void aProcThatStopsDuringItsLoadStartsNoMember() {
    held.add("load 0");
    host.spawn(SERVICE, SERVE, 0);
    awaitSteps(0, "load");

    stopProc(LONG);
    host.exits.receiveMessage();
    gate.complete(Done.getInstance());

    awaitSteps(0, "load", "close");
  }

  @Test
  @DisplayName("HA-39: the successor of a member that has stopped itself gets the same value")
  void aRestartedMemberGetsTheSameValue() {
    serve(0);

    members.get(0).tell("stop");

    awaitSteps(0, "load", "start", "stop", "start");
  }

  @Test
  @DisplayName("HA-39: a newer proc loads only after the value of its predecessor is closed")
  void aNewerProcLoadsAfterTheOldValueIsClosed() {
    held.add("close 0");
    serve(0);

    host.spawn(new ProcIncarnation(SERVE.proc(0), TestHost.START + 1), SERVICE);

    awaitSteps(0, "load", "start", "stop", "close");
    awaitEarlierWork();
    assertThat(steps(0)).hasSize(4);
    gate.complete(Done.getInstance());
    awaitSteps(0, "load", "start", "stop", "close", "load", "start");
  }

  @Test
  void aHungMemberIsStillReportedWhileItIsStopped() {
    held.add("work 0");
    serve(0);
    members.get(0).tell("work");
    Waiting.until(
        "the report of the hung member",
        () -> {
          host.now.updateAndGet(now -> now.plusSeconds(1));
          return report().hung().containsKey(0);
        });

    stopProc(LONG);

    awaitReport(report -> report.serving().isEmpty());
    assertThat(report().hung()).containsKey(0);
  }

  @Test
  @DisplayName("HA-39: a member that can't be stopped keeps its value, and its rank")
  void aStuckMemberKeepsItsValue() {
    held.add("work 0");
    serve(0);
    members.get(0).tell("work");
    awaitSteps(0, "load", "start", "work");

    stopProc(Duration.ZERO);

    awaitReport(report -> report.stuck().containsKey(0));
    awaitEarlierWork();
    assertThat(steps(0)).containsExactly("load", "start", "work");
    assertThat(host.announcement(EPOCH).procs().stream().flatMap(ProcIncarnations::stream))
        .containsExactly(TestHost.proc(SERVE, 0));
    host.exits.expectNoMessage(Duration.ZERO);
    gate.complete(Done.getInstance());
    awaitSteps(0, "load", "start", "work", "stop", "close");
    assertThat(host.exits.receiveMessage().proc()).isEqualTo(SERVE.proc(0));
  }

  @Test
  @DisplayName("HA-39: a member whose proc is killed keeps its value until its thread returns")
  void aKilledMemberKeepsItsValueUntilItsThreadReturns() {
    held.add("work 0");
    serve(0);
    members.get(0).tell("work");
    awaitSteps(0, "load", "start", "work");

    host.agent.tell(new HostMessage.KillHungProc(TestHost.proc(SERVE, 0)));

    awaitEarlierWork();
    assertThat(steps(0)).containsExactly("load", "start", "work");
    gate.complete(Done.getInstance());
    awaitSteps(0, "load", "start", "work", "stop", "close");
  }

  @Test
  @DisplayName("HA-39: another mesh gets no value that a member of the former mesh has used")
  void anotherMeshLoadsAgain() {
    serve(0);

    host.agent.tell(new HostMessage.Announce(EPOCH, "another", kit.system().ignoreRef()));

    awaitSteps(0, "load", "start", "stop", "close");
  }

  @Test
  @DisplayName("HA-39: a host that stops closes each value, after the member that uses it")
  void aHostThatStopsClosesEachValue() {
    serve(0);
    prepare(1);

    kit.stop(host.agent);

    awaitSteps(0, "load", "start", "stop", "close");
    awaitSteps(1, "load", "close");
  }

  @Test
  @DisplayName("HA-39: a node that shuts down waits for its values to close, and loads no more")
  void aShutdownWaitsForTheValuesToClose() {
    held.add("close 1");
    serve(0);
    prepare(1);

    CompletableFuture<Done> shutdown =
        CoordinatedShutdown.get(kit.system())
            .runAll(CoordinatedShutdown.unknownReason())
            .toCompletableFuture();

    awaitSteps(0, "load", "start", "stop", "close");
    awaitSteps(1, "load", "close");
    plan(2);
    assertThat(report().prepared()).isEmpty();
    assertThat(shutdown).isNotDone();
    gate.complete(Done.getInstance());
    get(shutdown);
    assertThat(steps(2)).isEmpty();
  }

  @Test
  void aFailedLoadCancelsTheMoveUntilItsBackoffHasPassed() {
    failing.add("load 0");
    plan(0);
    awaitReport(report -> report.failed().ranks().contains(0));
    assertThat(report().failed().hasCausedOutage()).isFalse();
    failing.clear();

    awaitEarlierWork(0);
    assertThat(steps(0)).containsExactly("load");
    host.now.updateAndGet(now -> now.plus(LONG));

    prepare(0);
  }

  @Test
  void aProcDoesNotInheritTheFailedLoadOfAMove() {
    failing.add("load 0");
    plan(0);
    awaitReport(report -> report.failed().ranks().contains(0));
    failing.clear();
    held.add("load 0");

    host.spawn(SERVICE, SERVE, 0);

    assertThat(report().failing()).isEmpty();
  }

  @Test
  void aFailedStartIsForgottenOnlyWhenTheMemberHasSettled() {
    failing.addAll(List.of("load 0", "load 1"));
    plan(0, 1);
    awaitReport(report -> report.failed().ranks().size() == 2);
    spawnWithoutMember();

    memberIs(new State.Serving(/* isSettled= */ false));
    assertThat(report().failed().ranks()).containsOnly(0, 1);
    memberIs(new State.Serving(/* isSettled= */ true));
    assertThat(report().failed().ranks()).containsOnly(1);
  }

  @Test
  void aMemberThatRecoversClearsAllFailuresOfItsHost() {
    failing.add("load 1");
    plan(1);
    awaitReport(report -> report.failed().ranks().contains(1));
    spawnWithoutMember();

    memberIs(new State.Failing("disk full"));
    assertThat(report().failed().ranks()).containsOnly(0, 1);
    memberIs(new State.Serving(/* isSettled= */ true));
    assertThat(report().failed().ranks()).isEmpty();
  }

  @Test
  void aLateStateOfATerminatedMemberIsIgnored() {
    serve(0);
    stopProc(LONG);
    host.exits.receiveMessage();

    memberIs(new State.Serving(/* isSettled= */ true));

    assertThat(report().serving()).isEmpty();
  }

  @Test
  void aRankThatIsDownAndCannotLoadIsReportedAsFailing() {
    failing.add("load 0");

    host.spawn(SERVICE, SERVE, 0);

    awaitReport(report -> report.failing().contains(0));
    assertThat(report().failed().hasCausedOutage())
        .as("another load would stop no member")
        .isFalse();
    assertThat(report().failed().error()).contains("load 0");
  }

  @Test
  void aRankThatIsDownLoadsAheadOfThePlannedMoves() {
    IntStream.range(0, 5).forEach(rank -> held.add("load " + rank));
    plan(0, 1, 2, 3, 4, 5);

    serve(5);

    assertThat(steps(4)).isEmpty();
  }

  @Test
  void aMemberThatHasOnlyJustStartedIsReportedAsSettling() {
    spawnWithoutMember();

    memberIs(new State.Serving(/* isSettled= */ false));
    assertThat(report().isSettling()).isTrue();
    memberIs(new State.Serving(/* isSettled= */ true));
    assertThat(report().isSettling()).isFalse();
  }

  @Test
  void eachChangeIsReportedWithoutAPoll() {
    TestProbe<HostMessage.Announcement> reports = subscribe();

    plan(0);
    next(reports, report -> report.prepared().contains(0));
    plan();
    next(reports, report -> report.prepared().isEmpty());
    assertThat(ready).isNotDone();
    host.agent.tell(
        new HostMessage.ServicePlan(EPOCH, 0, Map.of(), Map.of(), Optional.empty(), Set.of(SERVE)));
    next(reports, ServiceReport::isReady);
    assertThat(ready).isDone();
    host.spawn(SERVICE, SERVE, 0);
    next(reports, report -> report.serving().contains(0));
    stopProc(LONG);
    next(reports, report -> report.serving().isEmpty());
  }

  @Test
  @DisplayName("SA-26: a host confirms the stop of a service only when its stuck member has ended")
  void aStuckMemberKeepsAStopUnconfirmed() {
    held.add("work 0");
    serve(0);
    members.get(0).tell("work");
    awaitSteps(0, "load", "start", "work");
    stopProc(Duration.ZERO);

    assertThat(stopService().stuck())
        .map(WorldCause.CannotStop::proc)
        .containsExactly(SERVE.proc(0));
    assertThat(stopService().confirmsStopOf(SERVE)).as("a repeated stop").isFalse();

    gate.complete(Done.getInstance());
    host.exits.receiveMessage();
    assertThat(stopService().confirmsStopOf(SERVE)).isTrue();
  }

  @Test
  @DisplayName("SA-29: a host that has been shut down reports a stuck member to the next mesh")
  void aStoppedHostReportsAStuckMember() {
    held.add("work 0");
    serve(0);
    members.get(0).tell("work");
    awaitSteps(0, "load", "start", "work");
    stopProc(Duration.ZERO);
    host.stop(Duration.ZERO);
    Waiting.until("the end of the host", () -> host.ends.get() == 1);

    TestProbe<HostMessage.Announcement> reports = host.probe(HostMessage.Announcement.class);
    host.agent.tell(new HostMessage.Announce(EPOCH, "the next mesh", reports.getRef()));
    HostMessage.Announcement stuck = reports.receiveMessage();
    assertThat(stuck.isStopped()).isTrue();
    assertThat(stuck.procs()).hasSize(1);

    gate.complete(Done.getInstance());
    Waiting.until("a report without procs", () -> reports.receiveMessage().procs().isEmpty());
    reports.expectTerminated(host.agent, Waiting.LIMIT);
  }

  private HostStopResult stopService() {
    return host.stopWorld(SERVE, Duration.ZERO).receiveMessage();
  }

  @Test
  @DisplayName("SA-32: a plan with a new number is confirmed without a poll")
  void aPlanWithANewNumberIsConfirmed() {
    TestProbe<HostMessage.Announcement> reports = subscribe();

    for (long number : List.of(1L, 2L)) {
      host.agent.tell(
          new HostMessage.ServicePlan(
              EPOCH, number, Map.of(), Map.of(), Optional.empty(), Set.of()));
      next(reports, report -> report.plan().equals(new ServiceReport.PlanId(EPOCH, number)));
    }
  }

  @Test
  @DisplayName("SA-45: a plan deletes a shard only until its time on the host's clock is up")
  void aPlanThatHasExpiredDeletesNothing() {
    files.addAll(Set.of(0, 1, MARKER));
    awaitEarlierWork();
    awaitReport(report -> report.deletable().orElseThrow().shards().equals(Set.of(0, 1)));
    long followedAtNanos = report().deletable().orElseThrow().followedAtNanos();

    planToDeleteBefore(/* shard= */ 0, followedAtNanos);
    planToDeleteBefore(/* shard= */ 1, followedAtNanos + LONG.toNanos());

    awaitSteps(1, "delete");
    assertThat(steps(0)).isEmpty();
  }

  private void planToDeleteBefore(int shard, long expiryNanos) {
    host.agent.tell(
        new HostMessage.ServicePlan(
            EPOCH,
            /* number= */ 0,
            /* arriving= */ Map.of(),
            Map.of(SERVE, Set.of(shard)),
            Optional.of(Map.of(SERVE, expiryNanos)),
            /* ready= */ Set.of()));
  }

  @Test
  @DisplayName("SA-35: a member that has been told to stop is not reported as serving")
  void aStoppingMemberDoesNotServe() {
    held.add("work 0");
    serve(0);
    members.get(0).tell("work");
    awaitSteps(0, "load", "start", "work");

    host.stopWorld(SERVE, LONG);

    assertThat(report().serving()).isEmpty();
  }

  private AutoCloseable load(Point point) {
    int rank = point.rank();
    step("load", rank);
    if (isLoadInterruptible) {
      try {
        gate.get();
      } catch (InterruptedException | ExecutionException e) {
        step("interrupted", rank);
        throw new IllegalStateException(e);
      }
    }
    return () -> step("close", rank);
  }

  private Behavior<String> member(int rank) {
    return Behaviors.setup(context -> {
      members.put(rank, context.getSelf());
      step("start", rank);
      return Behaviors.receive(String.class)
          .onMessageEquals("stop", Behaviors::stopped)
          .onMessageEquals("work", () -> stepOfMember("work", rank))
          .onSignal(PostStop.class, stopped -> stepOfMember("stop", rank))
          .build();
    });
  }

  private Behavior<String> stepOfMember(String name, int rank) {
    step(name, rank);
    return Behaviors.same();
  }

  private void step(String name, int rank) {
    boolean fails = failing.contains(name + " " + rank);
    steps(rank).add(name);
    if (fails) {
      throw new IllegalStateException(name + " " + rank);
    }
    if (held.contains(name + " " + rank)) {
      gate.join();
      Thread.interrupted();
    }
  }

  private List<String> steps(int rank) {
    return steps.computeIfAbsent(rank, first -> new CopyOnWriteArrayList<>());
  }

  private void awaitSteps(int rank, String... expected) {
    Waiting.untilAsserted(() -> assertThat(steps(rank)).containsExactly(expected));
  }

  private void plan(int... arriving) {
    host.agent.tell(
        new HostMessage.ServicePlan(
            EPOCH,
            0,
            Map.of(SERVE, RankSet.of(IntStream.of(arriving))),
            Map.of(),
            Optional.empty(),
            Set.of()));
  }

  private void planToDelete(int shard, RankSet arriving) {
    host.agent.tell(
        new HostMessage.ServicePlan(
            EPOCH,
            0,
            Map.of(SERVE, arriving),
            Map.of(SERVE, Set.of(shard)),
            Optional.empty(),
            Set.of()));
  }

  private void prepare(int... ranks) {
    plan(ranks);
    awaitReport(report -> IntStream.of(ranks).allMatch(report.prepared()::contains));
  }

  /** Starts the proc of rank 0, whose load does not end. Only the test then reports its state. */
  private void spawnWithoutMember() {
    failing.clear();
    held.add("load 0");
    host.spawn(SERVICE, SERVE, 0);
  }

  private void memberIs(State state) {
    host.agent
        .unsafeUpcast()
        .tell(
            new HostAgentCommand.ServiceChanged(
                new ServiceEvent.MemberChanged(TestHost.proc(SERVE, 0), state)));
  }

  private void stopProc(Duration timeout) {
    ProcIncarnations procs = ProcIncarnations.of(List.of(TestHost.proc(SERVE, 0))).get(0);
    host.agent.tell(new HostMessage.StopProcs(EPOCH, procs, timeout, "a test"));
  }

  private void serve(int rank) {
    host.spawn(SERVICE, SERVE, rank);
    awaitReport(report -> report.serving().contains(rank));
  }

  /**
   * Plans these ranks, and waits for the preparation of a further one. That gives the threads of
   * earlier loads and closes, which a test expects not to exist, the time to show themselves.
   */
  private void awaitEarlierWork(int... arriving) {
    plan(IntStream.concat(IntStream.of(arriving), IntStream.of(MARKER)).toArray());
    awaitReport(report -> report.prepared().contains(MARKER));
  }

  private ServiceReport report() {
    return host.announcement(EPOCH).services().get(SERVE);
  }

  private void awaitReport(Predicate<ServiceReport> condition) {
    Waiting.untilAsserted(() -> assertThat(report()).matches(condition));
  }

  /** Polls the host once. It sends its later announcements to the same probe. */
  private TestProbe<HostMessage.Announcement> subscribe() {
    TestProbe<HostMessage.Announcement> reports = host.probe(HostMessage.Announcement.class);
    host.agent.tell(new HostMessage.Announce(EPOCH, "run", reports.getRef()));
    reports.receiveMessage();
    return reports;
  }

  private static ServiceReport next(
      TestProbe<HostMessage.Announcement> reports, Predicate<ServiceReport> condition) {
    ServiceReport report;
    do {
      report = reports.receiveMessage().services().get(SERVE);
    } while (!condition.test(report));
    return report;
  }
}
