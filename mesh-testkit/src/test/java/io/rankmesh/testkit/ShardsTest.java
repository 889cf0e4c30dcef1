package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Gathered;
import io.rankmesh.KeyedSlice;
import io.rankmesh.ReplicaReply;
import io.rankmesh.Reply;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Status;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Point;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The handle of a service of four shards, each of which loads its part of 300 keys. */
class ShardsTest {
  private static final List<String> KEYS =
      IntStream.range(0, 300).mapToObj(i -> "key-" + i).toList();

  private final ActorTestKit kit = ActorTestKit.create();
  private final List<String> casts = new CopyOnWriteArrayList<>();

  /** The members that reply with an error, as {@code shard/replica}. */
  private final Set<String> corrupt = ConcurrentHashMap.newKeySet();

  sealed interface Command extends MeshSerializable {}

  record Count(ActorRef<Integer> replyTo) implements Command {}

  record Has(String key, ActorRef<Boolean> replyTo) implements Command {}

  record Describe(int argument, ActorRef<String> replyTo) implements Command {}

  record Identify(ActorRef<StatusReply<String>> replyTo) implements Command {}

  record Lookup(List<String> keys, ActorRef<StatusReply<String>> replyTo) implements Command {}

  record Note() implements Command {}

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private TestActorMesh<Command> start(UnaryOperator<ServiceSpec<Command>> options) {
    Preparation<List<String>> load = Preparation.of(ShardsTest::keysOf, Duration.ZERO);
    return TestActorMesh.of(
        kit,
        options.apply(ServiceSpec.of("index", "row=2,part=2", Command.class, load, this::member)));
  }

  private static List<String> keysOf(Point at) {
    return KEYS.stream().filter(key -> at.shape().rankOfKey(key) == at.rank()).toList();
  }

  private Behavior<Command> member(SpawnContext spawn, List<String> keys) {
    String name = spawn.rank() + "/" + spawn.replica();
    return Behaviors.receiveMessage(command -> {
      CastPoint cast = spawn.currentCast().orElseThrow();
      switch (command) {
        case Count count -> count.replyTo().tell(keys.size());
        case Has has -> has.replyTo().tell(keys.contains(has.key()));
        case Describe it ->
            it.replyTo()
                .tell(
                    "%s got %s as %s of %s"
                        .formatted(spawn.point(), it.argument(), cast.rank(), cast.size()));
        case Identify it ->
            it.replyTo()
                .tell(
                    corrupt.contains(name)
                        ? StatusReply.error("corrupt")
                        : StatusReply.success(name));
        case Lookup it -> {
          casts.add(name);
          it.replyTo()
              .tell(
                  corrupt.contains(name)
                      ? StatusReply.error("corrupt")
                      : StatusReply.success(
                          String.join(" ", it.keys().stream().filter(keys::contains).toList())));
        }
        case Note _ -> casts.add(name);
      }
      return Behaviors.same();
    });
  }

  private static Ask<String> identify(ActorMesh<Command> members) {
    return members.askWithStatus(String.class, Identify::new);
  }

  private static List<String> keysOfShards(int... shards) {
    Shape shape = Shape.parse("row=2,part=2");
    return KEYS.stream()
        .filter(key -> IntStream.of(shards).anyMatch(shard -> shard == shape.rankOfKey(key)))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2", "0 3", "1 2 3", "0 1 2 3"})
  @DisplayName("AM-22: a multi-get gives each shard its own keys, and asks no shard that has none")
  void aMultiGetAsksOnlyTheShardsOfItsKeys(String numbers) {
    int[] shards = numbers.chars().filter(Character::isDigit).map(digit -> digit - '0').toArray();
    ActorMesh<Command> index = start(spec -> spec.withReplicas(2)).handle();
    KeyedSlice<String, Command> keyed = index.forKeys(keysOfShards(shards));

    var found =
        get(keyed.askWithStatus(String.class, Lookup::new).gather()).valuesOrThrow().values();

    assertThat(keyed.groups())
        .isEqualTo(IntStream.of(shards).mapToObj(ShardsTest::keysOfShards).toList());
    assertThat(found)
        .isEqualTo(keyed.groups().stream().map(keys -> String.join(" ", keys)).toList());
    assertThat(casts).hasSize(2 * shards.length);
  }

  @Test
  @DisplayName("AM-22: a multi-get avoids a replica that replies with errors")
  void aMultiGetHidesAFaultyReplica() {
    ActorMesh<Command> index = start(spec -> spec.withReplicas(2)).handle();
    Ask<String> read =
        index.forKeys(keysOfShards(0, 3)).askWithStatus(String.class, Lookup::new).asReplicaRead();
    corrupt.add("3/1");

    assertThat(Stream.generate(() -> get(read.gather()).failures()).limit(20))
        .allMatch(List::isEmpty);

    corrupt.add("3/0");
    assertThat(get(read.gather()).replies().get(1))
        .isInstanceOfSatisfying(
            Reply.Failure.class, failure -> assertThat(failure.rank()).isEqualTo(3));
  }

  @Test
  void aMultiGetRoutesItemsByTheirKeysAndRefusesForeignOnes() {
    ActorMesh<Command> row = start(spec -> spec).handle().slice("row", 1);
    List<String> own = keysOfShards(2, 3);

    var byIndex = row.forKeys(IntStream.range(0, own.size()).boxed().toList(), own::get);

    assertThat(byIndex.groups().getLast().stream().map(own::get)).isEqualTo(keysOfShards(3));
    assertThatThrownBy(() -> row.forKeys(KEYS)).hasMessageContaining("which this slice lacks");
  }

  static Stream<Named<UnaryOperator<ServiceSpec<Command>>>> replicas() {
    return Stream.of(
        Named.of("none", spec -> spec),
        Named.of("three", spec -> spec.withReplicas(3)),
        Named.of("unequal", spec -> spec.withReplicas(shard -> 1 + shard)));
  }

  @ParameterizedTest
  @MethodSource("replicas")
  @DisplayName("AM-17: replicas change no result")
  void replicasChangeNoResult(UnaryOperator<ServiceSpec<Command>> replicas) {
    ActorMesh<Command> index = start(replicas).handle();
    Ask<Integer> count = index.ask(Integer.class, Count::new);
    List<Integer> streamed = new ArrayList<>();
    var lookups =
        index.flow(8, (String key) -> index.forKey(key).ask(Boolean.class, to -> new Has(key, to)));
    Ask<String> each =
        index
            .slice("part", 1)
            .slice("row", Selection.list(1, 0))
            .askEach(String.class, Describe::new);

    assertThat(index.size()).isEqualTo(4);
    assertThat(get(count.reduce(0, Integer::sum)).value()).isEqualTo(300);
    assertThat(get(count.asReplicaRead().reduce(0, Integer::sum)).value()).isEqualTo(300);
    get(count.stream((shard, _) -> streamed.add(shard)));
    assertThat(streamed).containsExactlyInAnyOrder(0, 1, 2, 3);
    assertThat(get(Source.from(KEYS).via(lookups).runWith(Sink.seq(), kit.system())))
        .hasSize(300)
        .allMatch(found -> found.values().equals(List.of(true)));
    assertThat(List.of(each, each.asReplicaRead()))
        .allSatisfy(ask ->
            assertThat(get(ask.gather()).successes())
                .containsExactly("row=1,part=1 got 0 as 0 of 2", "row=0,part=1 got 1 as 1 of 2"));
    assertThat(get(index.status()).statuses().values())
        .hasSize(4)
        .hasOnlyElementsOfType(Status.Running.class);
  }

  @Test
  @DisplayName("AM-17: a cast reaches each replica once, and a shard fails if any replica does")
  void aMessageReachesEachReplica() {
    TestActorMesh<Command> members = start(spec -> spec.withReplicas(2));
    ActorMesh<Command> row = members.handle().slice("row", 1);
    corrupt.add("3/1");

    row.cast(new Note());
    Gathered<String> result = get(identify(row).gather());
    List<ReplicaReply<String>> all = get(identify(row).gatherReplicas());

    assertThat(casts).containsExactlyInAnyOrder("2/0", "2/1", "3/0", "3/1");
    assertThat(result.successes()).containsExactly("2/0");
    assertThat(result.failures()).singleElement().asString().contains("shard 3, replica 1");
    assertThat(all)
        .map(
            ReplicaReply::shard,
            ReplicaReply::replica,
            it -> it.reply() instanceof Reply.Failure<?> failure ? failure.rank() : it.reply())
        .containsExactly(
            tuple(0, 0, new Reply.Value<>("2/0")),
            tuple(0, 1, new Reply.Value<>("2/1")),
            tuple(1, 0, new Reply.Value<>("3/0")),
            tuple(1, 1, 3));

    members.kill(/* shard= */ 3, /* replica= */ 1);
    assertThat(get(row.status()).statuses().values())
        .map(Status.Running.class::isInstance)
        .containsExactly(true, false);
  }

  @Test
  void aHandleCanSelectOneReplicaOfEachShard() {
    TestActorMesh<Command> members = start(spec -> spec.withReplicas(shard -> shard < 2 ? 1 : 2));
    ActorMesh<Command> second = members.handle().replica(1);

    Gathered<String> result = get(identify(second).withTimeout(Duration.ofDays(1)).gather());

    assertThat(result.successes()).containsExactly("2/1", "3/1");
    assertThat(result.failures()).hasSize(2).allMatch(text -> text.contains("no such replica"));
    assertThat(get(identify(second.at(3)).asReplicaRead().one())).isEqualTo("3/1");
    assertThat(second.at(0).withReturnHandler(_ -> {}).deliver(new Note()))
        .failsWithin(Waiting.LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(UndeliverableException.class);
    assertThatThrownBy(() -> second.replica(-1)).isInstanceOf(IllegalArgumentException.class);

    members.kill(/* shard= */ 3, /* replica= */ 0);
    assertThat(get(members.handle().member(3))).isEqualTo(get(second.member(3)));
  }
}
