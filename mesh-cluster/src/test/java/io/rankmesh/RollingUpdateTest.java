package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import akka.stream.KillSwitches;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.service.ServiceClient;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A service under load in an application whose nodes all run the control plane and ranks. */
@Tag("faults")
class RollingUpdateTest {
  private static final int RANKS = 6;
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical.hostname = "127.0.0.1"
      akka.cluster.downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
      akka.cluster.jmx.enabled = off
      akka.cluster.roles = [mesh-system, mesh-host]
      akka.coordinated-shutdown.default-phase-timeout = 2m
      """;

  /** No step of an orderly deployment may wait for this margin. */
  private static final String LONG_MARGIN = "akka.cluster.split-brain-resolver.stable-after = 1h";

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();
  private final Logger log = (Logger) LoggerFactory.getLogger("io.rankmesh");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger starts = new AtomicInteger();
  private final Map<Integer, String> running = new ConcurrentHashMap<>();

  /** The number of the last request that each rank has handled from each sender. */
  private final Map<String, Long> handled = new ConcurrentHashMap<>();

  /** A request, which gets no reply if its number is negative. */
  record Put(String sender, long number, ActorRef<Long> replyTo) implements MeshSerializable {}

  record Locate(ActorRef<String> replyTo) implements MeshSerializable {}

  @AfterEach
  void stop() {
    log.detachAppender(logged);
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  void allNodesRecordTheHistoryOnceItIsReadSoThatItSurvivesATakeover() {
    ActorSystem<Void> first = start(ReservedPorts.next(), 1, LONG_MARGIN);
    ActorSystem<Void> second = start(ReservedPorts.next(), 1, LONG_MARGIN);
    assertThat(second.printTree()).doesNotContain("-> recorder");

    Waiting.untilAsserted(() -> {
      get(Mesh.get(first).admin().finishedWorlds());
      assertThat(second.printTree()).contains("-> recorder");
    });
  }

  @Test
  @DisplayName("SA-28, AM-8: deployments fail no request, repeat none, and log no warning")
  void survivesDeployments() {
    IntStream.range(0, 3).forEach(i -> sendRequests(start(ReservedPorts.next(), 1, LONG_MARGIN)));
    awaitEvenLayout();
    logged.start();
    log.addAppender(logged);

    for (ActorSystem<Void> old : List.copyOf(nodes)) { // each new node first
      sendRequests(start(ReservedPorts.next(), 2, LONG_MARGIN));
      leave(old);
    }
    awaitEvenLayout();
    for (ActorSystem<Void> old : List.copyOf(nodes)) { // in place
      leave(old);
      sendRequests(start(old.address().getPort().orElseThrow(), 3, LONG_MARGIN));
    }
    awaitEvenLayout();
    while (nodes.size() > 1) {
      leave(nodes.get(0));
      awaitEvenLayout();
    }
    nodes.forEach(node -> get(service(node).deliver(new Put("last", -1, node.ignoreRef()))));

    log.detachAppender(logged);
    assertThat(violations).isEmpty();
    assertThat(List.copyOf(logged.list))
        .noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
  }

  @Test
  void nodesThatStopTogetherWaitForNoHandOver() {
    String endlessHandOver =
        """
        akka.cluster.singleton.min-number-of-hand-over-retries = 1000000
        akka.coordinated-shutdown.phases.cluster-exiting.timeout = 1h
        akka.cluster { gossip-interval = 1s, leader-actions-interval = 1s }
        """;
    IntStream.range(0, 3).forEach(i -> start(ReservedPorts.next(), 1, endlessHandOver));
    awaitEvenLayout();
    List<CompletableFuture<Done>> arrivals =
        nodes.stream().map(node -> new CompletableFuture<Done>()).toList();
    CompletableFuture<Done> allAreAboutToLeave =
        CompletableFuture.allOf(arrivals.toArray(CompletableFuture<?>[]::new))
            .thenApply(all -> Done.done());
    for (int i = 0; i < nodes.size(); i++) {
      CompletableFuture<Done> arrival = arrivals.get(i);
      CoordinatedShutdown.get(nodes.get(i))
          .addTask(
              CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
              "together",
              () -> {
                arrival.complete(Done.done());
                return allAreAboutToLeave;
              });
    }

    nodes.forEach(
        node -> CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.jvmExitReason()));

    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName(
      "AM-8: a crash of the control plane's node fails only the requests that it has taken")
  void survivesACrash() {
    String quickResolver =
        """
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 11s
        akka.cluster.split-brain-resolver { stable-after = 3s, down-all-when-unstable = off }
        akka.remote.artery.advanced.test-mode = on
        """;
    IntStream.range(0, 3).forEach(i -> start(ReservedPorts.next(), 1, quickResolver));
    awaitEvenLayout();
    ActorSystem<Void> lost = nodes.remove(0);
    int rank =
        IntStream.range(0, RANKS)
            .filter(i -> Nodes.address(lost).equals(running.get(i)))
            .findFirst()
            .orElseThrow();
    ActorMesh<Put> member = service(nodes.get(1)).at(rank);
    var taken =
        member.ask(Long.class, to -> new Put("a", -1, to)).withTimeout(Duration.ofDays(1)).gather();
    get(member.deliver(new Put("a", 0, nodes.get(1).ignoreRef())));

    nodes.forEach(node -> Network.disconnect(node, lost.address()));

    assertThat(((Reply.Failure<Long>) get(taken).replies().get(0)).cause())
        .isInstanceOf(FailureCause.ProcLost.class);
    assertThat(get(member.ask(Long.class, to -> new Put("a", 1, to)).one())).isEqualTo(1);
    get(lost.getWhenTerminated());
    awaitEvenLayout();
    assertThat(violations).isEmpty();
  }

  @Test
  @DisplayName(
      "AM-8: messages to the ranks of an unreachable node wait, although it ran the control plane")
  void messagesWaitForAnUnreachableNode() {
    String noResolver =
        LONG_MARGIN
            + """

            akka.cluster.failure-detector.acceptable-heartbeat-pause = 11s
            akka.remote.artery.advanced.test-mode = on
            """;
    IntStream.range(0, 2).forEach(i -> start(ReservedPorts.next(), 1, noResolver));
    awaitEvenLayout();
    ActorSystem<Void> lost = nodes.get(0);
    ActorSystem<Void> sender = nodes.get(1);
    int rank =
        IntStream.range(0, RANKS)
            .filter(i -> Nodes.address(lost).equals(running.get(i)))
            .findFirst()
            .orElseThrow();
    ActorMesh<Put> member = service(sender).at(rank);
    get(member.ask(Long.class, to -> new Put("a", 0, to)).one());
    Ask<Long> ask = member.ask(Long.class, to -> new Put("a", 1, to));

    Network.disconnect(sender, lost.address());
    try {
      Waiting.until(
          "the sender to miss the member",
          () ->
              ServiceClient.of(service(sender).world()).orElseThrow().state(rank)
                  == MemberState.MISSING);

      assertThat(
              ((Reply.Failure<Long>)
                      get(ask.withTimeout(Duration.ofMillis(100)).gather()).replies().get(0))
                  .cause())
          .isInstanceOf(FailureCause.MemberUnavailable.class);
    } finally {
      Network.reconnect(sender, lost.address());
    }
    assertThat(get(ask.one())).isEqualTo(1);
    assertThat(violations).isEmpty();
  }

  @Test
  @DisplayName("AM-8: the messages of an attached client wait for a node that does not acknowledge")
  void messagesFromOutsideWaitForASilentNode() {
    ActorSystem<Void> host = start(ReservedPorts.next(), 1, LONG_MARGIN);
    ActorSystem<Void> client =
        ActorSystem.create(
            Behaviors.empty(),
            "client",
            ConfigFactory.parseString(
                    """
                    akka.actor.provider = remote
                    akka.remote.artery { canonical.port = 0, advanced.test-mode = on }
                    """)
                .withFallback(host.settings().config()));
    nodes.add(client);
    ActorMesh<Put> member =
        get(Mesh.attach(client, List.of(Nodes.address(host))))
            .<Put>service("index", "part=" + RANKS, Put.class, spawn -> Behaviors.ignore())
            .at(0);
    get(member.ask(Long.class, to -> new Put("a", 0, to)).one());

    Network.disconnect(client, host.address());
    CompletableFuture<Long> inFlight = member.ask(Long.class, to -> new Put("a", 1, to)).one();
    Ask<Long> ask = member.ask(Long.class, to -> new Put("a", 2, to));
    try {
      Waiting.until(
          "the client to miss the member",
          () -> ServiceClient.of(member.world()).orElseThrow().state(0) == MemberState.MISSING);

      assertThat(get(ask.withTimeout(Duration.ofMillis(100)).gather()).replies().get(0))
          .isInstanceOfSatisfying(
              Reply.Failure.class,
              failure ->
                  assertThat(failure.cause()).isInstanceOf(FailureCause.MemberUnavailable.class));
    } finally {
      Network.reconnect(client, host.address());
    }
    assertThat(List.of(get(ask.one()), get(inFlight))).containsExactly(2L, 1L);
    assertThat(violations).isEmpty();
  }

  @Test
  @DisplayName(
      "AM-11: reads of replicas succeed while nobody has noticed the loss of the control plane's node")
  void readsOutlastACrash() {
    String blindDetector =
        """
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 1h
        akka.remote.artery.advanced.test-mode = on
        """;
    IntStream.range(0, 3).forEach(i -> replicas(start(ReservedPorts.next(), 1, blindDetector)));
    ActorSystem<Void> lost = nodes.get(0);
    List<ActorSystem<Void>> others = nodes.subList(1, 3);
    awaitEvenLayout();
    Waiting.untilAsserted(() ->
        assertThat(get(replicas(lost).ask(String.class, Locate::new).gatherReplicas()))
            .map(ReplicaReply::reply)
            .hasSize(3)
            .hasOnlyElementsOfType(Reply.Value.class)
            .doesNotHaveDuplicates());
    others.forEach(node -> get(replicas(node).ask(String.class, Locate::new).barrier()));

    others.forEach(node -> Network.disconnect(node, lost.address()));
    try {
      for (ActorSystem<Void> node : others) {
        Ask<String> read = replicas(node).ask(String.class, Locate::new).asReplicaRead();
        assertThat(Stream.generate(read.withTimeout(Duration.ofDays(1))::one).limit(100).toList())
            .allSatisfy(reply -> assertThat(get(reply)).isNotEqualTo(Nodes.address(lost)));
      }
    } finally {
      others.forEach(node -> Network.reconnect(node, lost.address()));
    }
  }

  private static ActorMesh<Locate> replicas(ActorSystem<Void> node) {
    Behavior<Locate> member =
        Behaviors.receiveMessage(locate -> {
          locate.replyTo().tell(Nodes.address(node));
          return Behaviors.same();
        });
    return Mesh.get(node)
        .service(
            ServiceSpec.of("copies", "shard=1", Locate.class, spawn -> member).withReplicas(3));
  }

  @Test
  @DisplayName("SA-30: the one of two nodes that the resolver keeps also keeps its ranks")
  void theSurvivorKeepsItsRanks() {
    String keepOldest =
        """
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 11s
        akka.cluster.split-brain-resolver {
          stable-after = 3s
          down-all-when-unstable = off
          active-strategy = keep-oldest
          keep-oldest.down-if-alone = off
        }
        akka.remote.artery.advanced.test-mode = on
        """;
    ActorSystem<Void> kept = start(ReservedPorts.next(), 1, keepOldest);
    ActorSystem<Void> lost = start(ReservedPorts.next(), 1, keepOldest);
    awaitEvenLayout();
    starts.set(0);

    Network.disconnect(kept, lost.address());
    get(lost.getWhenTerminated());
    nodes.remove(1);

    awaitEvenLayout();
    assertThat(starts).hasValue(RANKS / 2);
    assertThat(violations).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-30: a newcomer gets the state while the control plane waits for the removal margin")
  void aNewcomerCatchesUpDuringATakeover() {
    ActorSystem<Void> downed = start(ReservedPorts.next(), 1, LONG_MARGIN);
    ActorSystem<Void> successor = start(ReservedPorts.next(), 1, LONG_MARGIN);
    get(Mesh.get(successor).whenUp());
    downed.terminate();
    get(downed.getWhenTerminated());
    nodes.remove(0);

    // A new process at its address downs the old one.
    ActorSystem<Void> newcomer = start(downed.address().getPort().orElseThrow(), 1, LONG_MARGIN);

    get(Mesh.get(newcomer).whenUp());
  }

  private ActorSystem<Void> start(int port, int version, String settings) {
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    "akka.remote.artery.canonical.port",
                    port,
                    "akka.cluster.app-version",
                    version + ".0.0"))
            .withFallback(ConfigFactory.parseString(SETTINGS + settings))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", config);
    nodes.add(node);
    service(node);
    Cluster.get(node).manager().tell(new JoinSeedNodes(List.of(nodes.get(0).address())));
    Waiting.until("the join", () -> Cluster.get(node).selfMember().status() == MemberStatus.up());
    return node;
  }

  private void leave(ActorSystem<Void> node) {
    CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.jvmExitReason());
    get(node.getWhenTerminated());
    nodes.removeIf(other -> other.address().equals(node.address()));
  }

  private ActorMesh<Put> service(ActorSystem<Void> node) {
    return Mesh.get(node)
        .service(
            "index",
            "part=" + RANKS,
            Put.class,
            spawn -> member(spawn.rank(), node.address().toString()));
  }

  private Behavior<Put> member(int rank, String node) {
    starts.incrementAndGet();
    if (running.put(rank, node) != null) {
      violations.add("rank " + rank + " runs twice");
    }
    return Behaviors.receive(Put.class)
        .onMessage(
            Put.class,
            put -> put.number() >= 0,
            put -> {
              Long last = handled.put(put.sender() + " to " + rank, put.number());
              if (put.number() != (last == null ? 0 : last + 1)) {
                violations.add("rank " + rank + " got " + put + " after " + last);
              }
              put.replyTo().tell(put.number());
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            stopped -> {
              running.remove(rank);
              return Behaviors.same();
            })
        .build();
  }

  /** Sends requests to all ranks until the node shuts down. Returns after the first replies. */
  private void sendRequests(ActorSystem<Void> node) {
    ActorMesh<Put> index = service(node);
    String sender = UUID.randomUUID().toString();
    get(request(index, sender, 0, node));
    var load =
        Source.tick(Duration.ZERO, Duration.ofMillis(20), "")
            .zipWithIndex()
            .viaMat(KillSwitches.single(), Keep.right())
            .mapAsync(
                100,
                tick ->
                    request(index, sender, tick.second() + 1, node)
                        .whenComplete((done, failure) ->
                            Optional.ofNullable(failure)
                                .ifPresent(e -> violations.add(e.toString()))))
            .toMat(Sink.ignore(), Keep.both())
            .run(node);
    CoordinatedShutdown.get(node)
        .addTask(
            CoordinatedShutdown.PhaseServiceRequestsDone(),
            "requests",
            () -> {
              load.first().shutdown();
              return load.second();
            });
  }

  private static CompletableFuture<Done> request(
      ActorMesh<Put> index, String sender, long number, ActorSystem<?> node) {
    return switch ((int) (number % 3)) {
      case 0 -> index.ask(Long.class, to -> new Put(sender, number, to)).barrier();
      case 1 -> index.askEach(Long.class, (rank, to) -> new Put(sender, number, to)).barrier();
      default -> index.deliver(new Put(sender, number, node.ignoreRef()));
    };
  }

  private void awaitEvenLayout() {
    Waiting.untilAsserted(() ->
        assertThat(nodes)
            .map(node -> Collections.frequency(running.values(), Nodes.address(node)))
            .containsOnly(RANKS / nodes.size()));
  }
}
