package io.rankmesh.internal.host.service;

import static io.rankmesh.internal.host.service.Watchdog.SHORT_CALL;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.proc.service.MemberSetup.State;
import io.rankmesh.internal.proc.service.PreparedValue;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage.ServicePlan;
import io.rankmesh.service.LocalShards;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * What a host reports when calls hang, or its disk is full. The test plays the host's agent, and
 * sees only the reports that the services ask for. No plan calls the host ready.
 */
class HostedServiceTest {
  private static final WorldId INDEX = new WorldId("index");
  private static final WorldId WORDS = new WorldId("words");
  private static final ProcIncarnation PROC =
      new ProcIncarnation(INDEX.proc(0), /* incarnation= */ 1);

  private final ManualAlarms alarms = new ManualAlarms();
  private final Agent agent = new Agent();
  private final HostedServices services =
      new HostedServices(
          agent,
          /* concurrentPreparations= */ 1,
          /* capacity= */ 0,
          /* workTimeout= */ Duration.ofDays(1),
          getClass().getClassLoader(),
          alarms,
          /* isShuttingDown= */ () -> false);
  private final Set<Integer> indexFiles = ConcurrentHashMap.newKeySet();
  private final Set<Integer> wordFiles = ConcurrentHashMap.newKeySet();
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Set<String> hanging = ConcurrentHashMap.newKeySet();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Done> gate = new CompletableFuture<>();
  private Map<WorldId, ServiceReport> reports = Map.of();

  private final class Agent implements HostedServices.Context {
    final Queue<ServiceEvent> mailbox = new ConcurrentLinkedQueue<>();
    boolean isReportDue;

    @Override
    public void tell(ServiceEvent event) {
      mailbox.add(event);
    }

    @Override
    public void schedule(ServiceEvent event, Duration delay) {
      alarms.after(delay, () -> tell(event));
    }

    @Override
    public void reportAfter(Duration delay) {
      isReportDue = true;
    }

    @Override
    public Instant now() {
      return Instant.EPOCH.plusNanos(alarms.nanos());
    }
  }

  @BeforeEach
  void declare() {
    indexFiles.addAll(Set.of(1, 2));
    wordFiles.add(1);
    declare(INDEX, indexFiles);
    declare(WORDS, wordFiles);
    awaitReport(WORDS, _ -> reports.containsKey(INDEX));
  }

  private void declare(WorldId id, Set<Integer> files) {
    Preparation<AutoCloseable> load =
        Preparation.of(
            at -> {
              files.add(at.rank());
              call("load " + at.rank());
              return () -> call("close " + at.rank());
            },
            Duration.ofDays(1));
    LocalShards disk =
        new LocalShards() {
          @Override
          public Set<Integer> list() {
            return Set.copyOf(files);
          }

          @Override
          public void delete(int shard) throws IOException {
            call("delete " + shard);
            files.remove(shard);
          }
        };
    services.declare(
        ServiceSpec.of(id.name(), "shard=4", String.class, load, (_, _) -> Behaviors.empty())
            .withLocalShards(disk),
        new CompletableFuture<>());
  }

  @AfterEach
  void endTheCalls() {
    gate.complete(Done.getInstance());
  }

  @Test
  @DisplayName("HA-43: a close that hangs blocks its shard until it returns")
  void aHangingCloseIsReported() {
    hanging.add("close 0");
    planToLoad(0);
    awaitReport(INDEX, report -> report.prepared().contains(0));
    planToLoad();

    assertBlocksUntilItReturns("close 0", /* shard= */ 0);
  }

  @Test
  @DisplayName("HA-43: a cancelled load that ignores its interrupt is blocked, and not overdue")
  void aHangingCancelledLoadIsReported() {
    hanging.add("load 0");
    planToLoad(0);
    awaitCalls("load 0", /* count= */ 1);
    planToLoad();

    assertBlocksUntilItReturns("load 0", /* shard= */ 0);
  }

  @Test
  @DisplayName("HA-43: a deletion that hangs blocks its shard, and takes no other shard's turn")
  void aHangingDeletionIsReported() {
    hanging.add("delete 1");
    planToDelete(INDEX, /* shard= */ 1);
    awaitCalls("delete 1", /* count= */ 1);
    planToLoad(1, 3);
    awaitReport(INDEX, report -> report.prepared().contains(3));
    assertThat(calls).doesNotContain("load 1");

    assertBlocksUntilItReturns("delete 1", /* shard= */ 1);
    awaitReport(INDEX, report -> report.prepared().contains(1));
  }

  private void assertBlocksUntilItReturns(String call, int shard) {
    awaitCalls(call, /* count= */ 1);
    awaitReport(INDEX, report -> report.loads().blocked().isEmpty());

    alarms.pass(SHORT_CALL);
    awaitReport(INDEX, report -> report.loads().blocked().equals(Optional.of(Set.of(shard))));
    assertThat(reports.get(INDEX).loads().overdue()).isEmpty();
    assertThat(reports.get(WORDS).loads().blocked()).isEmpty();

    gate.complete(Done.getInstance());
    awaitReport(INDEX, report -> report.loads().blocked().isEmpty());
  }

  @Test
  @DisplayName("HA-44: the deletion of another service's shard ends the wait after a failed move")
  void aDeletionEndsTheWaitOfAMove() {
    failing.add("load 0");
    planToLoad(0);
    awaitReport(INDEX, report -> report.failed().isBackingOff());

    planToDelete(WORDS, /* shard= */ 1);

    awaitReport(WORDS, report -> report.localShards().isEmpty());
    assertThat(reports.get(INDEX).failed().isBackingOff()).isFalse();
    planToLoad(0);
    awaitCalls("load 0", /* count= */ 2);
  }

  @Test
  @DisplayName("HA-44: a rank that is down loads again as soon as its own files are deleted")
  void aDeletionEndsTheWaitOfARankThatIsDown() {
    failing.add("load 0");
    services.start(PROC);
    awaitReport(INDEX, report -> report.deletable().orElseThrow().shards().contains(0));
    assertThat(reports.get(INDEX).failed().isBackingOff()).isTrue();
    hanging.add("load 0");

    planToDelete(INDEX, /* shard= */ 0);

    awaitReport(INDEX, report -> !report.localShards().contains(0));
    assertThat(reports.get(INDEX).failed().isBackingOff()).isFalse();
    assertThat(reports.get(INDEX).failing()).containsExactly(0);
    awaitCalls("load 0", /* count= */ 2);
    gate.complete(Done.getInstance());
    awaitReport(INDEX, report -> report.failed().isBackingOff());
  }

  @Test
  @DisplayName("HA-44: a deletion does not end the wait after a member that has failed to start")
  void aDeletionLeavesTheWaitAfterAFailedMember() {
    services.start(PROC);
    agent.tell(new ServiceEvent.MemberChanged(PROC, new State.Failing("no such column")));
    awaitReport(INDEX, report -> report.failed().isBackingOff());
    services.onTerminated(PROC);

    planToDelete(WORDS, /* shard= */ 1);

    awaitReport(WORDS, report -> report.localShards().isEmpty());
    assertThat(reports.get(INDEX).failed().isBackingOff()).isTrue();
  }

  @Test
  void aFailingMemberKeepsItsHostBackingOffAfterAReloadThatHasFailedOnce() {
    PreparedValue value = services.start(PROC).orElseThrow().prepared().orElseThrow();
    Waiting.get(value.value());
    agent.tell(new ServiceEvent.MemberChanged(PROC, new State.Failing("no such column")));
    awaitReport(INDEX, report -> report.failed().error().equals("no such column"));
    failing.add("load 0");
    value.reload();
    awaitReport(INDEX, report -> report.failed().error().contains("no space"));
    failing.clear();

    alarms.pass(Duration.ofHours(1));
    Waiting.get(value.value());

    assertThat(services.report(/* isStopping= */ _ -> false).get(INDEX).failed().isBackingOff())
        .isTrue();
  }

  private void call(String name) throws IOException {
    calls.add(name);
    if (hanging.contains(name)) {
      gate.join();
    }
    if (failing.contains(name)) {
      throw new IOException("no space left on device");
    }
  }

  private void awaitCalls(String name, int count) {
    Waiting.until(name, () -> Collections.frequency(calls, name) == count);
  }

  private void planToLoad(int... ranks) {
    follow(Map.of(INDEX, RankSet.of(IntStream.of(ranks))), /* obsolete= */ Map.of());
  }

  private void planToDelete(WorldId service, int shard) {
    follow(/* arriving= */ Map.of(), Map.of(service, Set.of(shard)));
  }

  private void follow(Map<WorldId, RankSet> arriving, Map<WorldId, Set<Integer>> obsolete) {
    services.follow(
        new ServicePlan(
            new Epoch(1),
            /* number= */ 0,
            arriving,
            obsolete,
            Optional.empty(),
            /* ready= */ Set.of()));
  }

  /** Handles events one by one, and stops at the first report that fulfils the condition. */
  private void awaitReport(WorldId service, Predicate<ServiceReport> condition) {
    Waiting.until(
        "a report of " + service,
        () -> {
          while (true) {
            if (agent.isReportDue) {
              agent.isReportDue = false;
              reports = services.report(/* isStopping= */ _ -> false);
            }
            if (reports.containsKey(service) && condition.test(reports.get(service))) {
              return true;
            } else if (agent.mailbox.isEmpty()) {
              return false;
            }
            services.on(agent.mailbox.remove());
          }
        });
  }
}
