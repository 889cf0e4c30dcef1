package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.admin.Signal;
import io.rankmesh.agent.HostAgent;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.host.outputstore.OutputSettings;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.SpawnProcReply;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.HostReport.ProcExited;
import io.rankmesh.protocol.system.HostReport.ProcLoading;
import io.rankmesh.protocol.system.HostReport.ProcResponsiveness;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.protocol.system.HostReport.ProcWarning;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** One host with a control plane that never replies. Leaves no process running. */
final class TestHost implements AutoCloseable {
  static final String NODE = "akka://mesh@127.0.0.1:25520";
  static final Incarnation INCARNATION = new Incarnation(1, 42);
  static final HostId DEDICATED = HostId.parse("hosttrain[0]");
  static final WorldId TRAIN = new WorldId("train");
  static final WorldId SERVE = new WorldId("serve");
  static final Shape SHAPE = Shape.parse("host=2,gpu=4");
  static final Epoch EPOCH = new Epoch(5);
  static final Duration LONG = Duration.ofHours(1);
  static final FailureDetection DETECTION = new FailureDetection(LONG, LONG);
  static final long START = 7;
  static final String THREADS = "mesh.blocking-dispatcher.thread-pool-executor.fixed-pool-size";
  static final int SPOOL_BYTES = 512 * 1024;
  static final OutputSettings OUTPUT =
      new OutputSettings(Path.of("target"), SPOOL_BYTES, LONG, LONG);
  static final int ENDED_PROCS = 100;
  static final int CONCURRENT_STARTS = 2;
  static final long SERVICE_MEMORY = 100;
  static final Labels LABELS = Labels.of("zone", "a");
  static final Instant NOW = Instant.parse("2026-11-21T12:00:00Z");

  final TestProbe<Join> joins;
  final TestProbe<ProcLoading> loading;
  final TestProbe<ProcStarted> starts;
  final TestProbe<ProcResponsiveness> answers;
  final TestProbe<ProcExited> exits;
  final TestProbe<ProcWarning> warnings;
  final TestProbe<Line> lines;
  final AtomicInteger ends = new AtomicInteger();
  final AtomicReference<Instant> now = new AtomicReference<>(NOW);
  final BlockedActors blockedActors = new BlockedActors();
  final TestLease lease = new TestLease();
  final ActorRef<HostMessage> agent;
  Optional<ProcessGroup> group = Optional.empty();
  Duration gracePeriod;
  WorldUid uid = new WorldUid("first");
  Optional<String> outputReader = Optional.empty();
  boolean isLeased;

  private final ActorTestKit kit;

  /** A line of a child's output. */
  record Line(ProcId proc, Stream stream, String text) {}

  TestHost(ActorTestKit kit) {
    this(kit, LONG, LONG, Duration.ZERO, DETECTION, kit.system().ignoreRef(), OUTPUT);
  }

  /** Creates a host that adds no time to the grace period of a proc with actors. */
  TestHost(ActorTestKit kit, Duration gracePeriod, Duration procStartTimeout) {
    this(kit, gracePeriod, procStartTimeout, kit.system().ignoreRef());
  }

  TestHost(ActorTestKit kit, FailureDetection detection) {
    this(kit, LONG, LONG, LONG, detection, kit.system().ignoreRef(), OUTPUT);
  }

  TestHost(ActorTestKit kit, OutputSettings output) {
    this(kit, LONG, LONG, Duration.ZERO, DETECTION, kit.system().ignoreRef(), output);
  }

  TestHost(
      ActorTestKit kit,
      Duration gracePeriod,
      Duration procStartTimeout,
      ActorRef<CodeAgent.Command> code) {
    this(kit, gracePeriod, Duration.ZERO, procStartTimeout, DETECTION, code, OUTPUT);
  }

  TestHost(
      ActorTestKit kit,
      Duration gracePeriod,
      Duration exitTimeout,
      Duration procStartTimeout,
      FailureDetection detection,
      ActorRef<CodeAgent.Command> code,
      OutputSettings output) {
    this.kit = kit;
    this.gracePeriod = gracePeriod;
    this.joins = kit.createTestProbe(Join.class);
    this.loading = kit.createTestProbe(ProcLoading.class);
    this.starts = kit.createTestProbe(ProcStarted.class);
    this.answers = kit.createTestProbe(ProcResponsiveness.class);
    this.exits = kit.createTestProbe(ProcExited.class);
    this.warnings = kit.createTestProbe(ProcWarning.class);
    this.lines = kit.createTestProbe(Line.class);
    HostSetup setup =
        new HostSetup(
            NODE,
            INCARNATION,
            Optional.of(DEDICATED),
            ProcessHandle.current().pid(),
            ActorTypes.of(List.of(blockedActors.type())),
            HelloProc.class.getName(),
            kit.spawn(Listener.create(joins, loading, starts, answers, exits, warnings)),
            code,
            (proc, stream, text) -> lines.getRef().tell(new Line(proc, stream, text)),
            new HostSettings(
                exitTimeout,
                procStartTimeout,
                50,
                output,
                ENDED_PROCS,
                LONG,
                LABELS,
                List.of("-XX:TieredStopAtLevel=1"),
                CONCURRENT_STARTS,
                Optional.empty(),
                PortRange.DEFAULT,
                4,
                SERVICE_MEMORY),
            detection,
            lease,
            ProcSettings.from(kit.system().settings().config()),
            now::get,
            extent -> ends.incrementAndGet());
    this.agent = kit.spawn(HostAgent.create(setup));
  }

  /**
   * Lets a single thread start processes, so that a test can block it. No message is repeated, and
   * no actor times out unless a request sets the timeout.
   */
  static Config config() {
    return ConfigFactory.parseString(
        """
        %s = 1
        akka.coordinated-shutdown.phases.before-cluster-shutdown.timeout = 1d
        mesh.proc {
          start-actor-timeout = 1h
          stop-actor-timeout = 1h
          advanced.abort-timeout = 0s
          advanced.join-interval = 1h
          advanced.retry-interval = 1h
        }
        """
            .formatted(THREADS));
  }

  <T> TestProbe<T> probe(Class<T> type) {
    return kit.createTestProbe(type);
  }

  static Environment.Exec sh(String script) {
    return new Environment.Exec("sh", List.of("-c", script));
  }

  static Environment.Exec sleep() {
    return new Environment.Exec("sleep", List.of("600"));
  }

  /** Returns a program for which the host starts no agent. */
  static Environment.Exec neverReady() {
    return sleep().withReady(new Environment.Ready.Printed("never"));
  }

  static ProcIncarnation proc(WorldId world, int rank) {
    return new ProcIncarnation(world.proc(rank), START);
  }

  /** Starts these ranks and checks that the host accepts the request. */
  void spawn(Environment environment, WorldId world, int... ranks) {
    assertThat(spawn(EPOCH, environment, world, ranks))
        .isEqualTo(new SpawnProcReply.Starting(world));
  }

  SpawnProcReply spawn(Epoch epoch, Environment environment, WorldId world, int... ranks) {
    List<ProcIncarnation> procs = IntStream.of(ranks).mapToObj(r -> proc(world, r)).toList();
    return requestSpawn(epoch, environment, procs).receiveMessage();
  }

  SpawnProcReply spawn(ProcIncarnation proc, Environment environment) {
    return requestSpawn(EPOCH, environment, List.of(proc)).receiveMessage();
  }

  TestProbe<SpawnProcReply> requestSpawn(
      Epoch epoch, Environment environment, List<ProcIncarnation> procs) {
    TestProbe<SpawnProcReply> caller = probe(SpawnProcReply.class);
    ProcIncarnations starts = ProcIncarnations.of(procs).get(0);
    agent.tell(
        new HostMessage.SpawnProc(
            epoch,
            environment,
            starts,
            uid,
            SHAPE,
            SHAPE.size(),
            group,
            isLeased,
            gracePeriod,
            outputReader,
            RankSet.none(),
            caller.getRef()));
    return caller;
  }

  TestProbe<HostStopResult> stopWorld(WorldId world, Duration timeout) {
    return stopWorld(world, Long.MAX_VALUE, timeout);
  }

  TestProbe<HostStopResult> stopWorld(WorldId world, long newestIncarnation, Duration timeout) {
    TestProbe<HostStopResult> caller = probe(HostStopResult.class);
    agent.tell(
        new HostMessage.StopWorld(
            EPOCH, world, newestIncarnation, timeout, "a test", caller.getRef()));
    return caller;
  }

  TestProbe<HostStopResult> stop(Duration timeout) {
    TestProbe<HostStopResult> caller = probe(HostStopResult.class);
    agent.tell(
        new HostMessage.Stop(
            EPOCH, HostMessage.Extent.HOST, Optional.of(timeout), "a test", caller.getRef()));
    return caller;
  }

  /** Returns when the host has sent the signal to these ranks of the world train. */
  void signal(String id, RankSet ranks, Signal signal) {
    signal(id, uid, ranks, signal);
  }

  void signal(String id, WorldUid world, RankSet ranks, Signal signal) {
    TestProbe<Ack> caller = probe(Ack.class);
    agent.tell(
        new HostMessage.SignalProcs(
            id, new WorldRef(TRAIN, world), ranks, signal, caller.getRef()));
    caller.receiveMessage();
  }

  static HostStopResult ended(ProcTermination... ends) {
    return HostStopResult.of(NODE, List.of(ends), List.of());
  }

  static ProcExited exited(ProcId proc, ProcExit.Outcome outcome, String... stderr) {
    return new ProcExited(proc, START, new ProcExit(outcome, List.of(stderr)));
  }

  HostNode announce(Epoch epoch) {
    return announcement(epoch).host();
  }

  HostMessage.Announcement announcement(Epoch epoch) {
    TestProbe<HostMessage.Announcement> caller = probe(HostMessage.Announcement.class);
    agent.tell(new HostMessage.Announce(epoch, "run", caller.getRef()));
    return caller.receiveMessage();
  }

  /** Reports that the proc has joined. Returns after the host has handled all earlier messages. */
  void ready(ProcIncarnation proc) {
    ready(proc, EPOCH, kit.system().ignoreRef());
  }

  void ready(ProcIncarnation proc, Epoch epoch, ActorRef<ProcMessage> itsAgent) {
    TestProbe<Ack> caller = probe(Ack.class);
    agent.tell(new HostMessage.ProcReady(proc, epoch, itsAgent, caller.getRef()));
    caller.receiveMessage();
  }

  List<HostProcs.HostProc> list() {
    TestProbe<HostProcs> caller = probe(HostProcs.class);
    agent.tell(new HostMessage.ListProcs(caller.getRef()));
    return caller.receiveMessage().procs();
  }

  /** Returns the procs of the host after it has handled all earlier messages, also its own. */
  List<ProcIncarnation> procs() {
    announce(EPOCH);
    return list().stream()
        .filter(proc -> !proc.state().isOver())
        .map(HostProcs.HostProc::proc)
        .toList();
  }

  /** Waits until the agent has stopped and sent its last messages. */
  void awaitEnd() {
    joins.expectTerminated(agent);
  }

  /** Starts rank 0 of the world and returns its process. */
  ProcessHandle running(Environment environment, WorldId world) {
    spawn(environment, world, 0);
    return ProcessHandle.of(starts.receiveMessage().pid()).orElseThrow();
  }

  /** Starts rank 0 as a JVM that has joined with this agent, and exits only when it is killed. */
  ProcessHandle joinedJvm(WorldId world, ActorRef<ProcMessage> itsAgent) {
    ProcessHandle process =
        running(new Environment.Jvm(List.of("-D" + HelloProc.STAYS + "=true")), world);
    ready(proc(world, 0), EPOCH, itsAgent);
    return process;
  }

  /** Prevents processes from starting until the latch is released. */
  CountDownLatch holdUpStarts() {
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    onStarterThread(() -> {
      held.countDown();
      Waiting.await(release);
    });
    Waiting.await(held);
    return release;
  }

  private CompletableFuture<Void> onStarterThread(Runnable task) {
    return CompletableFuture.runAsync(task, MeshProps.blockingExecutor(kit.system()));
  }

  /** Stops the host, which ends its processes. Fails if a process is still running. */
  @Override
  public void close() {
    blockedActors.release();
    kit.stop(agent);
    Waiting.get(onStarterThread(() -> {})); // what was still being started has started
    try {
      ProcessHandle.current().children().forEach(Processes::awaitEnd);
    } finally {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }
  }

  static ProcExit.Outcome notStarted(String error) {
    return new ProcExit.Outcome.NotStarted(error, Optional.empty(), Optional.of(NODE), false);
  }
}
