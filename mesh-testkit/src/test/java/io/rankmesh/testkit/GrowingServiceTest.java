package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Mesh;
import io.rankmesh.MeshAdmin;
import io.rankmesh.ReplicaReply;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.service.ServiceClient;
import io.rankmesh.service.LocalShards;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service of two shards on real nodes, whose number of replicas changes while it is in use. */
class GrowingServiceTest {
  private static final int NONE = -1;

  /** Its own node is the front end, and never declares the service. */
  private final TestMesh mesh = TestMesh.start();

  private final MeshAdmin admin = mesh.mesh().admin();
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private final List<Disk> disks = new CopyOnWriteArrayList<>();
  private final AtomicInteger loads = new AtomicInteger();
  private final AtomicBoolean isOver = new AtomicBoolean();

  /** The last number that each member has received, by {@code shard/replica}. */
  private final Map<String, AtomicInteger> received = new ConcurrentHashMap<>();

  /** Each load waits for it. */
  private volatile CompletableFuture<String> data = CompletableFuture.completedFuture("");

  /** Each start of a member waits for it, as for a catch-up. */
  private volatile CompletableFuture<?> catchUp = CompletableFuture.completedFuture(null);

  /** Each stop of a member waits for it. */
  private volatile CompletableFuture<?> cleanUp = CompletableFuture.completedFuture(null);

  sealed interface Command extends MeshSerializable {}

  record Put(int number) implements Command {}

  record Query(ActorRef<Integer> replyTo) implements Command {}

  private record Disk(Set<Integer> shards) implements LocalShards {
    @Override
    public Set<Integer> list() {
      return Set.copyOf(shards);
    }

    @Override
    public void delete(int shard) {
      shards.remove(shard);
    }
  }

  @AfterEach
  void stop() {
    isOver.set(true);
    catchUp.complete(null);
    cleanUp.complete(null);
    data.complete("");
    mesh.close();
  }

  /** Declares no replicas for the number 0. */
  private ServiceSpec<Command> spec(int replicas) {
    Disk disk = new Disk(ConcurrentHashMap.newKeySet());
    disks.add(disk);
    Preparation<String> load =
        Preparation.of(
            at -> {
              loads.incrementAndGet();
              disk.shards.add(at.rank());
              return data.get();
            },
            Duration.ofDays(1));
    ServiceSpec<Command> spec =
        ServiceSpec.of("index", "shard=2", Command.class, load, (spawn, _) -> member(spawn))
            .withLocalShards(disk);
    return replicas == 0 ? spec : spec.withReplicas(replicas);
  }

  private Behavior<Command> member(SpawnContext spawn) {
    String name = spawn.rank() + "/" + spawn.replica();
    AtomicInteger last = new AtomicInteger(NONE);
    received.put(name, last);
    catchUp.join();
    return Behaviors.receive(Command.class)
        .onMessage(
            Query.class,
            query -> {
              query.replyTo().tell(spawn.rank());
              return Behaviors.same();
            })
        .onMessage(
            Put.class,
            put -> {
              int before = last.getAndSet(put.number());
              if (before != NONE && before != put.number() - 1) {
                violations.add(name + " got " + put.number() + " after " + before);
              }
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            _ -> {
              cleanUp.join();
              return Behaviors.same();
            })
        .build();
  }

  private ActorSystem<?> join(int version, int replicas) {
    return join("akka.cluster.app-version = %s.0.0".formatted(version), replicas);
  }

  private ActorSystem<?> join(String settings, int replicas) {
    ActorSystem<?> node = mesh.join(ConfigFactory.parseString(settings));
    Mesh.get(node).service(spec(replicas));
    return node;
  }

  private ActorMesh<Command> frontEnd() {
    return get(mesh.mesh().service("index", Command.class))
        .withReturnHandler(returned -> violations.add(returned.toString()));
  }

  private static Ask<Integer> query(ActorMesh<Command> index) {
    return index.ask(Integer.class, Query::new).withTimeout(Duration.ofDays(1));
  }

  private List<ServiceStatus.Shard> shards() {
    return get(mesh.mesh().snapshot(SnapshotFilter.all()))
        .worlds()
        .getFirst()
        .service()
        .orElseThrow()
        .shards();
  }

  /** Waits until each shard has just this many replicas, and all of them serve and are asked. */
  private void awaitReplicas(ActorMesh<Command> index, Integer... ofEachShard) {
    Waiting.untilAsserted(() -> {
      List<ServiceStatus.Shard> shards = shards();
      assertThat(shards).map(shard -> shard.replicas().size()).containsExactly(ofEachShard);
      assertThat(shards)
          .flatMap(ServiceStatus.Shard::replicas)
          .allMatch(replica -> replica.state() == MemberState.SERVING)
          .hasSameSizeAs(get(query(index).gatherReplicas()));
    });
  }

  private void awaitFiles(int count) {
    Waiting.untilAsserted(() -> assertThat(disks).flatMap(Disk::list).hasSize(count));
  }

  /** Sends rounds of messages, numbered from 0, until {@link #finish}. */
  private CompletableFuture<?> repeat(IntConsumer round) {
    return CompletableFuture.runAsync(
        () -> IntStream.iterate(0, _ -> !isOver.get(), i -> i + 1).forEach(round),
        Background.OWN_THREAD);
  }

  private CompletableFuture<?> sendAllKinds(ActorMesh<Command> index) {
    return repeat(round -> {
      index.cast(new Put(2 * round));
      get(index.deliver(new Put(2 * round + 1)));
      assertThat(get(query(index).gather()).valuesOrThrow().values()).containsExactly(0, 1);
      read(index);
    });
  }

  private static void read(ActorMesh<Command> index) {
    assertThat(get(query(index).asReplicaRead().gather()).valuesOrThrow().values())
        .containsExactly(0, 1);
  }

  private void finish(CompletableFuture<?> traffic) {
    isOver.set(true);
    get(traffic);
    assertThat(violations).isEmpty();
  }

  @Test
  @DisplayName("SA-48, AM-18: an operator changes the replicas, and no message fails")
  void anOperatorChangesTheReplicas() {
    CompletableFuture<?> early = mesh.mesh().service("index", Command.class);
    IntStream.range(0, 3).forEach(_ -> join(/* version= */ 1, /* replicas= */ 1));
    get(early);
    ActorMesh<Command> index = frontEnd();
    awaitReplicas(index, 1, 1);
    Waiting.untilAsserted(() -> assertThat(disks).map(it -> it.list().size()).containsOnly(0, 1));
    List<WorldEvent> events = new CopyOnWriteArrayList<>();
    get(mesh.mesh().events(SnapshotFilter.all(), events::add));
    get(admin.finishedWorlds()); // begins the history
    loads.set(0);
    CompletableFuture<?> traffic = sendAllKinds(index);

    get(admin.setReplicasOfShard("index", /* shard= */ 1, /* replicas= */ 3));
    awaitReplicas(index, 1, 3);
    assertThat(loads).hasValue(2);
    assertThat(timeline("index[replica=2]")).contains("started");
    assertThat(get(admin.restart(SliceName.parse("index[replica=1]")))).hasSize(1);
    assertThatThrownBy(() -> get(admin.restart(SliceName.parse("index[2]"))))
        .hasMessageContaining("there is no rank 2; its ranks are 0-1, 3, 5");

    get(admin.setReplicas("index", 2));
    awaitReplicas(index, 2, 2);
    awaitFiles(4);
    assertThat(shards()).allMatch(ServiceStatus.Shard::isOverridden);

    get(admin.resetReplicas("index"));
    awaitReplicas(index, 1, 1);
    awaitFiles(2);

    finish(traffic);
    Waiting.untilAsserted(
        () -> assertThat(events).filteredOn(WorldEvent.ProcRemoved.class::isInstance).hasSize(3));
    assertThat(events)
        .doesNotHaveAnyElementsOfTypes(WorldEvent.WithCauses.class)
        .noneMatch(
            it -> it instanceof WorldEvent.ProcLost end && !end.health().isStoppedOnRequest());
    Waiting.untilAsserted(() -> assertThat(timeline("index")).contains("given up"));
    assertThat(timeline("index")).doesNotContain("recovered");
  }

  @Test
  @DisplayName("AM-17: a message to a service that is stopping reaches all replicas of the next")
  void aMessageWaitsForTheReplicasOfTheNextService() {
    IntStream.range(0, 2).forEach(_ -> join(/* version= */ 1, /* replicas= */ 2));
    ActorMesh<Command> index = frontEnd();
    get(admin.setReplicas("index", 1));
    awaitReplicas(index, 1, 1);
    ServiceClient known = (ServiceClient) mesh.mesh().serviceClient(spec(/* replicas= */ 2));
    cleanUp = new CompletableFuture<>();
    var stopped = mesh.mesh().stop(List.of(new WorldId("index")), Duration.ofDays(1));
    Waiting.until(
        "the news of the stop", () -> known.world().watch().state().summary().isStopping());

    var replies = query(index).gatherReplicas();
    cleanUp.complete(null);

    get(stopped);
    assertThat(get(replies)).hasSize(4);
  }

  private List<String> timeline(String ranks) {
    return get(admin.timeline(SliceName.parse(ranks), Optional.empty())).entries().stream()
        .map(TimelineEntry::text)
        .toList();
  }

  @Test
  @DisplayName(
      "AM-18: no message waits for a new replica while it loads, and each does once its member starts")
  void messagesWaitForANewReplicaOnlyOnceItHasLoaded() {
    IntStream.range(0, 2).forEach(_ -> join(/* version= */ 1, /* replicas= */ 1));
    ActorMesh<Command> index = frontEnd();
    awaitReplicas(index, 1, 1);
    Waiting.untilAsserted(() -> assertThat(disks).map(it -> it.list().size()).containsOnly(1));
    data = new CompletableFuture<>();

    // The third replicas find no node.
    get(admin.setReplicas("index", 3));
    Waiting.until("the loads", () -> disks.stream().allMatch(disk -> disk.list().size() == 2));
    // A further lookup brings this node's copy of the service up to date.
    frontEnd().cast(new Put(0));
    get(index.deliver(new Put(1)));
    get(Source.range(2, 99).map(Put::new).runWith(index.sink(), mesh.system()));

    assertThat(get(query(index).gather()).successes()).containsExactly(0, 1);
    assertThat(get(query(index).gatherReplicas())).map(ReplicaReply::replica).containsExactly(0, 0);
    assertThat(get(index.status()).worst()).isInstanceOf(Status.Running.class);
    read(index);

    catchUp = new CompletableFuture<>();
    data.complete("");
    Waiting.until("the new members", () -> received.size() == 4);
    CompletableFuture<?> delivered = frontEnd().deliver(new Put(100));
    var replies = query(index).gatherReplicas();
    get(query(index.replica(0)).barrier());
    assertThat(delivered).isNotDone();

    catchUp.complete(null);
    assertThat(get(replies)).hasSize(4);
    assertThat(received.values()).allMatch(last -> last.get() == 100);
    assertThat(violations).isEmpty();
  }

  @Test
  @DisplayName("SA-48: a release changes the replicas when all nodes have it")
  void aReleaseChangesTheReplicas() {
    List<ActorSystem<?>> first =
        List.of(
            join(/* version= */ 1, /* replicas= */ 0), join(/* version= */ 1, /* replicas= */ 0));
    ActorMesh<Command> index = frontEnd();
    awaitReplicas(index, 1, 1);
    CompletableFuture<?> traffic = sendAllKinds(index);

    ActorMesh<Command> byRank =
        get(mesh.mesh().world(new WorldId("index"))).actors("index", Command.class);
    List<ActorSystem<?>> second =
        List.of(
            join(/* version= */ 2, /* replicas= */ 2), join(/* version= */ 2, /* replicas= */ 2));
    mesh.leave(first.getFirst());
    assertThat(shards()).allMatch(shard -> shard.wantedReplicas() == 1);
    mesh.leave(first.getLast());
    awaitReplicas(index, 2, 2);

    Waiting.untilAsserted(() ->
        assertThatThrownBy(() -> byRank.ask(Integer.class, Query::new).gather())
            .hasMessageContaining("mesh.service(name, messages)"));
    for (ActorSystem<?> old : second) {
      join(/* version= */ 3, /* replicas= */ 0);
      mesh.leave(old);
    }
    awaitReplicas(index, 1, 1);

    finish(traffic);
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-48: no read fails if a node crashes while the replicas change")
  void aNodeCrashesDuringAChange() {
    ActorSystem<?> lost =
        join(
            "akka.cluster.app-version = 1.0.0, akka.coordinated-shutdown.run-by-actor-system-terminate = off",
            /* replicas= */ 2);
    // The cluster removes the lost node only when another one finds it unreachable.
    join(
        "akka.cluster { app-version = 1.0.0, failure-detector.acceptable-heartbeat-pause = 5s }",
        /* replicas= */ 2);
    ActorMesh<Command> index = frontEnd();
    awaitReplicas(index, 2, 2);
    data = new CompletableFuture<>();
    get(admin.setReplicas("index", 3));
    IntStream.range(0, 2).forEach(_ -> join(/* version= */ 1, /* replicas= */ 2));
    CompletableFuture<?> traffic = repeat(_ -> read(index));

    lost.terminate();
    get(lost.getWhenTerminated());
    Cluster.get(mesh.system()).manager().tell(new Down(lost.address()));
    data.complete("");

    Waiting.untilAsserted(() ->
        assertThat(shards())
            .flatMap(ServiceStatus.Shard::replicas)
            .noneMatch(it -> it.node().equals(Optional.of(lost.address().toString()))));
    awaitReplicas(index, 3, 3);
    finish(traffic);
  }
}
