package io.rankmesh.internal.host;

import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.CPU;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.GC;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.HEAP;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.MEMORY;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.TRAFFIC;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.WAIT;
import static io.rankmesh.internal.host.TestHost.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorRuntime;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.host.usage.UsageSampler;
import io.rankmesh.internal.host.usage.UsageSampler.Procs;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.HostUsage;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.IntrospectMessage.ProcUsage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A host samples the resource usage of its procs. */
@EnabledOnOs(OS.LINUX)
class ReadUsageTest {
  /** Uses 100 ms of CPU time, on any machine. */
  private static final String BURN =
      "until read -r _ _ _ _ _ _ _ _ _ _ _ _ _ u s _ </proc/self/stat; [ $((u + s)) -gt 10 ]; do :; done";

  private static ActorTestKit kit;
  private final TestHost host = new TestHost(kit);

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestHost.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @AfterEach
  void shutDownHost() {
    host.close();
  }

  private HostUsage read(Duration maxAge) {
    TestProbe<HostUsage> caller = host.probe(HostUsage.class);
    host.agent.tell(new HostMessage.ReadUsage(maxAge, caller.getRef()));
    return caller.receiveMessage();
  }

  private List<Usage> sample() {
    return read(Duration.ZERO).worlds().get(TRAIN);
  }

  private static Map<Measure, Double> own(List<Usage> sample, int rank) {
    return sample.stream()
        .filter(usage -> !usage.isShared() && usage.ranks().contains(rank))
        .findFirst()
        .orElseThrow()
        .values();
  }

  private void spawnLocal(int ranks) {
    host.spawn(new Environment.Local(), TRAIN, IntStream.range(0, ranks).toArray());
    host.joins.receiveSeveralMessages(ranks);
    host.procs();
  }

  private LocalProc local(int rank) {
    return LocalProcs.get(kit.system()).find(TRAIN.proc(rank)).orElseThrow();
  }

  /** Returns the runtime of an actor whose handler is blocked. */
  private ActorRuntime blockedActor(int rank) {
    host.blockedActors.spawn(kit, local(rank).agent());
    return host.blockedActors.context.runtime();
  }

  private static PeerProgress waited(Duration time) {
    return new PeerProgress(Map.of(), List.of(), Optional.of(time));
  }

  @Test
  @DisplayName("a program has the CPU of a reaped child and the memory of an orphan")
  void includesDescendants() {
    String allocate = "x=$(head -c 8000000 /dev/zero | tr '\\0' x); echo ready; sleep 600; :";
    host.running(TestHost.sh("(%s); ( (%s) &); exec sleep 600".formatted(BURN, allocate)), TRAIN);
    host.lines.receiveMessage();

    Map<Measure, Double> values = own(sample(), 0);
    assertThat(values).containsOnlyKeys(CPU, MEMORY);
    assertThat(values.get(CPU)).isPositive();
    assertThat(values.get(MEMORY)).isBetween(8e6, 1e8);
    Waiting.untilAsserted(() -> assertThat(own(sample(), 0)).containsEntry(CPU, 0.0));
  }

  @Test
  @DisplayName("requests share a sample until it is too old")
  void sharesRecentSamples() {
    Duration maxAge = Duration.ofSeconds(1);
    assertThat(read(maxAge).worlds()).isEmpty();
    spawnLocal(1);
    assertThat(read(maxAge).worlds()).isEmpty();

    host.now.set(TestHost.NOW.plus(maxAge));
    assertThat(read(maxAge).worlds()).containsOnlyKeys(TRAIN);
  }

  @Test
  @DisplayName("setting the wall clock back does not keep a sample recent")
  void samplesAfterTheClockWasSetBack() {
    Duration maxAge = Duration.ofSeconds(1);
    assertThat(read(maxAge).worlds()).isEmpty();
    spawnLocal(1);

    host.now.set(TestHost.NOW.minus(Duration.ofHours(1)));
    assertThat(read(maxAge).worlds()).containsOnlyKeys(TRAIN);
  }

  @Test
  @DisplayName("a sample that fails does not look like that of a host without ranks")
  void doesNotReplyAfterAFailure() {
    try (UsageSampler sampler = new UsageSampler(kit.system())) {
      var usage = sampler.read(TestHost.NOW, Duration.ZERO, () -> new Procs(null, null));

      Waiting.until("the sample has ended", usage::isDone);
      assertThat(usage.isCompletedExceptionally()).isTrue();
    }
  }

  @Test
  @DisplayName("local procs share the values of their JVM, and equal ranks share an entry")
  void combinesLocalProcs() {
    spawnLocal(8);
    sample();

    List<Usage> sample = sample();
    assertThat(sample).hasSize(2).contains(new Usage(RankSet.range(0, 8), false, Map.of(CPU, 0.0)));
    Usage shared = sample.stream().filter(Usage::isShared).findFirst().orElseThrow();
    assertThat(shared.ranks()).isEqualTo(RankSet.range(0, 8));
    assertThat(shared.values()).containsOnlyKeys(MEMORY, HEAP, GC, TRAFFIC);
  }

  @Test
  @DisplayName("a local rank has the CPU time of its short handlers and its blocking tasks")
  void findsTheBusyLocalRanks() {
    spawnLocal(3);
    Behavior<String> busy =
        Behaviors.receive((context, message) -> {
          IntStream.range(0, 10_000).forEach(i -> System.nanoTime());
          context.getSelf().tell(message);
          return Behaviors.same();
        });
    ActorRef<String> actor = Waiting.get(local(1).spawn("busy", String.class, busy));
    actor.tell("again");
    blockedActor(2)
        .runBlocking(
            "spin",
            () -> {
              while (!Thread.interrupted()) {
                Thread.onSpinWait();
              }
            });

    Waiting.untilAsserted(() -> {
      List<Usage> sample = sample();
      assertThat(own(sample, 0)).containsEntry(CPU, 0.0);
      assertThat(own(sample, 1).get(CPU)).isPositive();
      assertThat(own(sample, 2).get(CPU)).isPositive();
    });
  }

  @Test
  @DisplayName("WAIT is the increase of the reported waits, also of withdrawn reports")
  void derivesWaits() {
    spawnLocal(2);
    ActorRuntime runtime = blockedActor(0);
    runtime.reportProgress(() -> waited(TestHost.LONG));
    Waiting.untilAsserted(() -> assertThat(own(sample(), 0)).containsEntry(WAIT, 0.0));

    Waiting.untilAsserted( // a sample lacks WAIT if the reports are not read in time
        () -> {
          runtime.reportProgress(() -> waited(TestHost.LONG)).run();
          List<Usage> sample = sample();
          assertThat(own(sample, 0)).containsEntry(WAIT, 1.0);
          assertThat(own(sample, 1)).doesNotContainKey(WAIT);
        });
    Waiting.untilAsserted(() -> assertThat(own(sample(), 0)).containsEntry(WAIT, 0.0));
  }

  @Test
  @Tag("faults")
  @DisplayName("a progress report that blocks affects only WAIT, and only while it blocks")
  void survivesABlockedReport() {
    spawnLocal(1);
    CompletableFuture<PeerProgress> report = new CompletableFuture<>();
    blockedActor(0).reportProgress(report::join);
    try {
      sample();
      assertThat(own(sample(), 0)).containsOnlyKeys(CPU);
    } finally {
      report.complete(waited(Duration.ZERO));
    }
    Waiting.untilAsserted(() -> assertThat(own(sample(), 0)).containsOnlyKeys(CPU, WAIT));
  }

  @Test
  @DisplayName("a proc reports its JVM's collections while its actor is blocked")
  void aProcMeasuresItsJvm() {
    spawnLocal(1);
    blockedActor(0).reportProgress(() -> waited(Duration.ZERO));
    TestProbe<ProcUsage> caller = host.probe(ProcUsage.class);
    local(0).agent().tell(new IntrospectMessage.ReadUsage(caller.getRef()));
    caller.receiveMessage();
    byte[] kept = new byte[20_000_000];

    Waiting.untilAsserted(() -> {
      System.gc();
      local(0).agent().tell(new IntrospectMessage.ReadUsage(caller.getRef()));
      Map<Measure, Double> values = caller.receiveMessage().values();
      assertThat(values).containsOnlyKeys(HEAP, GC, TRAFFIC, WAIT);
      assertThat(values.get(HEAP)).isGreaterThan(kept.length);
      assertThat(values.get(GC)).isPositive();
    });
  }

  @Test
  @Tag("faults")
  @DisplayName("a silent JVM has CPU and memory, and its late reply counts")
  void doesNotWaitForASilentJvm() {
    TestProbe<ProcMessage> agent = host.probe(ProcMessage.class);
    host.joinedJvm(TRAIN, agent.getRef());
    Waiting.untilAsserted(() -> assertThat(own(sample(), 0)).containsOnlyKeys(CPU, MEMORY));
    var request = agent.expectMessageClass(IntrospectMessage.ReadUsage.class);
    agent.expectNoMessage(Duration.ZERO);

    request.replyTo().tell(new ProcUsage(Map.of(GC, 0.9, WAIT, 0.1), List.of()));
    Waiting.untilAsserted(() -> assertThat(own(sample(), 0)).containsEntry(WAIT, 0.1));
    assertThat(own(sample(), 0)).containsEntry(GC, 0.9).doesNotContainKey(WAIT);
  }
}
