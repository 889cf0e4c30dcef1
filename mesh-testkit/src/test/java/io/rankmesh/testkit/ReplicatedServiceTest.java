package io.rankmesh.testkit;

import static io.rankmesh.service.ShardHealth.COMPLETE;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.ReplicaReply;
import io.rankmesh.Reply;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.service.ServiceClient;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.ReplicatedCatalog.Command;
import io.rankmesh.testkit.ReplicatedCatalog.Contains;
import io.rankmesh.testkit.ReplicatedCatalog.Count;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Services with replicas, and reads of them. Each member replies with its rank in the world. */
class ReplicatedServiceTest {
  private final TestMesh mesh = TestMesh.start();
  private final ActorSystem<?> first = mesh.system();
  private final CompletableFuture<String> gate = new CompletableFuture<>();
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private volatile Work onQuery = rank -> {};

  record Query(ActorRef<Integer> replyTo) implements MeshSerializable {}

  private interface Work {
    void on(int rank) throws Exception;
  }

  @AfterEach
  void stop() {
    gate.complete("");
    mesh.close();
  }

  private ServiceSpec<Query> spec(String shape, Work onStart) {
    return ServiceSpec.of(
        "index",
        shape,
        Query.class,
        spawn -> {
          onStart.on(spawn.rank());
          return member(spawn);
        });
  }

  private Behavior<Query> member(SpawnContext spawn) {
    int rank = spawn.proc().rank().value();
    return Behaviors.receive(Query.class)
        .onMessage(
            Query.class,
            query -> {
              onQuery.on(rank);
              query.replyTo().tell(rank);
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            signal -> {
              steps.add("stop");
              return Behaviors.same();
            })
        .build();
  }

  /** Declares a service on the first node and on a new one, and returns the first's handle. */
  private ActorMesh<Query> onTwoNodes(ServiceSpec<Query> spec) {
    Mesh.get(mesh.join()).service(spec.withReplicas(2));
    return Mesh.get(first).service(spec.withReplicas(2));
  }

  private ActorMesh<Query> start(String shape) {
    ActorMesh<Query> index = onTwoNodes(spec(shape, rank -> {}));
    Waiting.until(
        "all replicas",
        () -> get(index.status()).service().filter(it -> it.health() == COMPLETE).isPresent());
    get(index.ask(Integer.class, Query::new).barrier());
    return index;
  }

  private static Ask<Integer> read(ActorMesh<Query> members) {
    return members.ask(Integer.class, Query::new).asReplicaRead();
  }

  @Test
  @DisplayName("AM-11: a read has one result for each shard, and a key selects a shard")
  void resultsHaveTheShapeOfTheShards() {
    ActorMesh<Query> index = start("shard=3");
    int shard = Shape.of(3).rankOfKey("a");
    Set<Integer> asked = new HashSet<>();

    Waiting.until(
        "replies of all ranks",
        () -> {
          List<Integer> ranks = get(read(index).gather()).successes();
          assertThat(ranks).map(rank -> rank % 3).containsExactly(0, 1, 2);
          asked.addAll(ranks);
          return asked.size() == 6;
        });
    assertThat(get(read(index.replica(1)).reduce(0, Integer::sum)).value()).isEqualTo(3 + 4 + 5);
    assertThat(get(read(index.forKey("a")).one())).isIn(shard, shard + 3);
    assertThat(get(index.forKey("a").ask(Integer.class, Query::new).gatherReplicas()))
        .map(ReplicaReply::reply)
        .containsExactly(new Reply.Value<>(shard), new Reply.Value<>(shard + 3));
  }

  @Test
  void askEachGetsTheNumbersOfTheShards() {
    Set<Integer> numbers = ConcurrentHashMap.newKeySet();
    Ask<Integer> each =
        start("shard=3")
            .askEach(
                Integer.class,
                (shard, replyTo) -> {
                  numbers.add(shard);
                  return new Query(replyTo);
                });

    assertThat(get(each.asReplicaRead().gather()).successes())
        .map(rank -> rank % 3)
        .containsExactly(0, 1, 2);
    assertThat(numbers).containsOnly(0, 1, 2);
  }

  @Test
  void anEarlyAskKeepsTheMessagesThatItsFunctionCreatedAtTheCall() {
    ActorSystem<?> second = mesh.join();
    List<Integer> calls = new CopyOnWriteArrayList<>();
    ServiceSpec<Query> spec = spec("shard=2", rank -> {}).withReplicas(2);
    ServiceClient client = (ServiceClient) Mesh.get(first).serviceClient(spec);
    var replies =
        Mesh.get(first)
            .service("index", Query.class)
            .join()
            .askEach(
                Integer.class,
                (shard, replyTo) -> {
                  calls.add(shard);
                  return new Query(replyTo);
                })
            .withTimeout(Duration.ofDays(1))
            .gatherReplicas();
    assertThat(client.early().isNeeded()).isTrue();

    List.of(first, second).forEach(node -> Mesh.get(node).service(spec));

    assertThat(get(replies))
        .isNotEmpty()
        .allMatch(it -> it.reply().equals(new Reply.Value<>(it.shard() + 2 * it.replica())));
    assertThat(calls).containsExactly(0, 1);
  }

  @Test
  void aKeySelectsTheSameShardThroughAHandleThatIsFoundByName() {
    ActorMesh<Query> index = start("shard=3");

    ActorMesh<Query> found = get(Mesh.get(mesh.join()).service("index", Query.class));

    assertThat(found.forKey("a").slice()).isEqualTo(index.forKey("a").slice());
    assertThatThrownBy(
            () -> get(mesh.mesh().world(new WorldId("index"))).actors("index", Query.class))
        .hasMessageContaining("mesh.service(name, messages)");
  }

  @Test
  void aFlowByKeyReachesAllReplicas() {
    ActorMesh<Query> index = start("shard=3");
    int shard = Shape.of(3).rankOfKey("a");
    onQuery = rank -> steps.add("query " + rank);

    var flow = index.flow(1, (String key) -> index.forKey(key).ask(Integer.class, Query::new));

    assertThat(get(Source.single("a").via(flow).runWith(Sink.head(), first)).values())
        .containsExactly(shard);
    assertThat(steps).containsExactlyInAnyOrder("query " + shard, "query " + (shard + 3));
  }

  @Test
  @DisplayName("AM-11: another replica answers for one that hangs or throws")
  void anotherReplicaAnswers() {
    ActorMesh<Query> index = start("shard=1");
    AtomicBoolean isFirst = new AtomicBoolean(true);
    onQuery =
        rank -> {
          if (isFirst.getAndSet(false)) {
            throw new IllegalStateException("corrupt");
          }
        };
    get(read(index).one());

    isFirst.set(true);
    onQuery = rank -> steps.add(isFirst.getAndSet(false) ? gate.get() : "answered");
    get(read(index).withTimeout(Duration.ofDays(1)).one());

    assertThat(steps).contains("answered");
  }

  @Test
  void aReadWaitsForTheFirstReplicaThatHasLoaded() {
    ActorSystem<?> second = mesh.join();
    CompletableFuture<String> never = new CompletableFuture<>();
    Function<CompletableFuture<String>, ServiceSpec<Query>> loading =
        data ->
            ServiceSpec.of(
                    "index",
                    "shard=1",
                    Query.class,
                    Preparation.of(_ -> data.get(), Duration.ZERO),
                    (spawn, _) -> member(spawn))
                .withReplicas(2);
    ActorMesh<Query> index = Mesh.get(first).service(loading.apply(never));
    ServiceClient known = (ServiceClient) Mesh.get(first).serviceClient(loading.apply(never));
    Waiting.until("the load of replica 0", () -> known.state(0) == MemberState.LOADING);
    Mesh.get(second).service(loading.apply(gate));
    Waiting.until("the load of replica 1", () -> known.state(1) == MemberState.LOADING);
    CompletableFuture<Integer> early = read(index).one();

    gate.complete("");

    assertThat(get(early)).isEqualTo(1);
    assertThat(IntStream.range(0, 50).map(i -> get(read(index).one()))).containsOnly(1);
  }

  @Test
  @DisplayName("SA-35: a node that leaves keeps its last replica until another one serves")
  void aLeavingNodeWaitsForAReplica() {
    get(read(Mesh.get(first).service(spec("shard=1", rank -> {}).withReplicas(2))).one());
    ActorSystem<?> second = mesh.join();
    Work slowStart =
        rank -> {
          steps.add("start");
          gate.get();
        };
    ActorMesh<Query> index = Mesh.get(second).service(spec("shard=1", slowStart).withReplicas(2));
    Waiting.until("the second replica", () -> steps.contains("start"));

    CompletableFuture<?> left =
        CompletableFuture.runAsync(() -> mesh.leave(first), Background.OWN_THREAD);
    Waiting.until(
        "the refusal to move the first replica",
        () ->
            get(index.status()).service().stream()
                .flatMap(service -> service.shards().get(0).replicas().stream())
                .anyMatch(replica -> replica.waitsFor().isPresent()));
    assertThat(get(read(index).one())).isZero();
    assertThat(steps).containsExactly("start");
    gate.complete("");
    get(left);

    assertThat(get(read(index).one())).isEqualTo(1);
  }

  @Test
  void mistakesAreRefused() {
    ActorMesh<Query> index = start("shard=3");
    ServiceSpec<Query> larger = spec("shard=4", rank -> {}).withReplicas(2);
    assertThatThrownBy(() -> Mesh.get(first).service(larger)).hasMessageContaining("shard=3");
    assertThatThrownBy(() -> Mesh.get(first).service(spec("shard=3", rank -> {})))
        .hasMessageContaining("with replicas");
    assertThatThrownBy(read(index)::one).hasMessageContaining("forKey");
    assertThatThrownBy(read(index)::gatherReplicas).hasMessageContaining("asReplicaRead");
    assertThatThrownBy(() -> index.sliceByLabel("zone", "a")).hasMessageContaining("replicas");

    ActorMesh<Query> ofOtherShape = Mesh.get(mesh.join()).service(larger);

    assertThat(get(ofOtherShape.ask(Integer.class, Query::new).gather()).failures())
        .hasSize(4)
        .allMatch(failure -> failure.contains("the service runs with shard=3"));
  }

  @Test
  void theGuideShowsTheTestedReads() {
    Path source = Path.of("src/test/java/io/rankmesh/testkit/ReplicatedServiceTest.java");

    assertThat(Documentation.blocks("docs/how-to/build-a-service.md", "java"))
        .filteredOn(block -> block.contains("asReplicaRead"))
        .isNotEmpty()
        .allSatisfy(block -> assertThat(source).content().containsIgnoringWhitespaces(block));
  }

  @Test
  void theGuidesReadersSeeTheirOwnWrites() {
    List<String> log = new CopyOnWriteArrayList<>(List.of("apple", "plum"));
    ActorMesh<Command> catalog = ReplicatedCatalog.init(first, log);

    Gathered<Integer> counts =
        catalog.ask(Integer.class, Count::new).asReplicaRead().gather().join();
    int total = counts.valuesOrThrow().values().stream().mapToInt(count -> count).sum();
    assertThat(total).isEqualTo(2);

    log.add("pear");
    int position = log.size();
    boolean isThere =
        catalog
            .forKey("pear")
            .ask(Boolean.class, replyTo -> new Contains("pear", position, replyTo))
            .asReplicaRead()
            .one()
            .join();
    assertThat(isThere).isTrue();
  }
}
