package io.rankmesh.internal.compute.transport;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Source;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.RankException;
import io.rankmesh.compute.RankFunction;
import io.rankmesh.compute.RankLocal;
import io.rankmesh.compute.RankProcedure;
import io.rankmesh.compute.TaskResult;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.link.Links;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.ValueMesh;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs whose ranks are on two nodes. The first one is also that of the driver. */
@MeshTest
class JobsOnConnectionsTest {
  static final ActorType<String, String> TYPE =
      ActorType.of("node-finder", String.class, String.class, JobsOnConnectionsTest::findNode);

  private static final int LARGE = 1 << 20;
  private static final List<ActorSystem<?>> NODES = new CopyOnWriteArrayList<>();
  private static final AtomicBoolean IS_OVER = new AtomicBoolean();
  private static final AtomicInteger STEPS = new AtomicInteger();

  private static World world;

  private static Behavior<String> findNode(SpawnContext spawn, String unused) {
    return Behaviors.setup(context -> {
      NODES.add(context.getSystem());
      return Behaviors.empty();
    });
  }

  @BeforeAll
  static void createWorld(TestMesh mesh) {
    mesh.join();
    world = mesh.world(WorldSpec.named("w").withShape("host=2,slot=32"));
    get(get(world.slice("slot", 0).spawn("finder", TYPE, "")).stop());
  }

  private static Compute onTwoRanks() {
    return Compute.on(world.slice("slot", 0));
  }

  private static void resetAll() {
    NODES.forEach(node -> Connections.get(node).disconnect());
  }

  private static long linkBytes(TestMesh mesh) {
    return get(mesh.mesh().admin().links()).nodes().stream()
        .flatMap(node -> node.links().stream())
        .mapToLong(LinkStats::bytes)
        .sum();
  }

  private static long traffic(Runnable work) {
    LongSupplier total = () -> NODES.stream().mapToLong(node -> Links.get(node).sentBytes()).sum();
    long before = total.getAsLong();
    work.run();
    return total.getAsLong() - before;
  }

  @Test
  @DisplayName("each of 64 ranks sends about twice a large array, and nothing within its node")
  void sendsTwiceTheArray() {
    RankProcedure allReduce = rank -> rank.allReduce(new byte[LARGE], Op.SUM);

    long withinANode = traffic(() -> get(Compute.on(world.slice("host", 0)).execute(allReduce)));
    long betweenNodes = traffic(() -> get(Compute.on(world).execute(allReduce)));

    assertThat(withinANode).isLessThan(LARGE / 8); // only the control of the job
    // The ring crosses between the nodes twice, so this is what two ranks send.
    assertThat(betweenNodes / 2.0 / LARGE).isBetween(1.9, 2.2);
  }

  @Test
  @DisplayName(
      "no large value of a job or map is an actor message, and a node gets a function once")
  void keepsLargeValuesOffTheLinks(TestMesh mesh) {
    byte[] data = new byte[LARGE];
    new Random(1).nextBytes(data);
    int hash = Arrays.hashCode(data);
    RankLocal<byte[]> kept = RankLocal.of(rank -> data);
    long before = linkBytes(mesh);

    long forFunction =
        traffic(() ->
            assertThat(get(Compute.on(world).run(rank -> Arrays.hashCode(data))).values())
                .containsOnly(hash));
    List<byte[]> results =
        get(onTwoRanks().run(rank -> rank.broadcast(kept.get(rank), 1))).values();
    List<byte[]> mapped =
        Compute.on(world.at(32)).map(Stream.of(data, data), (rank, item) -> item).toList();

    assertThat(forFunction).isBetween((long) LARGE, 2L * LARGE);
    assertThat(Stream.concat(results.stream(), mapped.stream()).map(Arrays::hashCode))
        .containsExactly(hash, hash, hash, hash);
    assertThat(linkBytes(mesh) - before).isLessThan(LARGE / 4);
  }

  /** Resets the connections until one has had data in flight. */
  private static void resetInFirstAttempt(RankContext rank) {
    while (rank.attempt() == 1) {
      rank.send(new byte[LARGE], 1 - rank.index());
      resetAll();
      rank.receive(byte[].class, 1 - rank.index());
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("CO-13: a reset names both ranks, and a job with checkpoints resumes")
  void resumesAfterAReset(@TempDir Path directory) {
    assertThatThrownBy(() -> get(onTwoRanks().execute(JobsOnConnectionsTest::resetInFirstAttempt)))
        .isInstanceOf(RankException.class)
        .hasMessageContainingAll("w[0]", "w[32]", "connect");

    ValueMesh<Integer> sums =
        get(
            onTwoRanks()
                .withCheckpoints(directory)
                .run(rank -> {
                  int state = rank.restore(Integer.class).orElse(0);
                  rank.checkpoint(state + 1);
                  resetInFirstAttempt(rank);
                  return rank.allReduce(state, Op.SUM);
                }));

    assertThat(sums.values()).containsExactly(2, 2);
  }

  @Test
  @DisplayName("CO-13: cancelling a job in mid-transfer does not disturb another on its connection")
  void sharesConnections() {
    RankFunction<Long> sums =
        rank -> {
          while (!rank.allReduce(IS_OVER.get(), Op.AND)) {
            rank.barrier();
          }
          return rank.allReduce(2L, Op.SUM);
        };
    CompletableFuture<ValueMesh<Long>> steady = onTwoRanks().run(sums);

    for (int round = 0; round < 3; round++) {
      int before = STEPS.get();
      CompletableFuture<?> busy =
          onTwoRanks()
              .execute(rank -> {
                while (true) {
                  rank.allReduce(new byte[8 * LARGE], Op.SUM);
                  STEPS.incrementAndGet();
                }
              });
      Waiting.until("a step", () -> STEPS.get() > before + 2);
      busy.cancel(true);
    }
    IS_OVER.set(true);

    assertThat(get(steady).values()).containsExactly(4L, 4L);
  }

  @Test
  @DisplayName("CO-13: a reset while a result is fetched costs nothing")
  void fetchesAResultAgain() {
    get(onTwoRanks().execute(RankContext::barrier)); // keeps the ports open
    // Compare addresses, because ActorSystems with the same name are equal.
    ActorSystem<?> node =
        NODES.get(NODES.get(0).address().equals(world.system().address()) ? 1 : 0);
    Connections rank = Connections.get(node);
    AtomicInteger requests = new AtomicInteger();
    byte[] reference = LargeValues.offer(node, new byte[LARGE]);
    long id =
        rank.register((sender, request, elements) -> {
          if (requests.incrementAndGet() == 1) {
            rank.disconnect();
          }
          return new byte[LARGE];
        });
    ByteBuffer.wrap(reference).putLong(1, id);

    assertThat(get(LargeValues.fetch(world.system(), reference))).hasSize(LARGE);
    assertThat(requests).hasValue(2);
    rank.unregister(id);
  }

  /** When a rank first reads it, closes the port at which the driver has offered the item. */
  private record Saboteur() implements Serializable {
    Object readResolve() {
      Connections.get(world.system()).close();
      return this;
    }
  }

  @Test
  @DisplayName("CO-13: a map retries an item that could not be fetched")
  void retriesAnItem() {
    Saboteur saboteur = new Saboteur();

    List<Integer> lengths =
        Compute.on(world.at(32))
            .map(Stream.of(new byte[LARGE]), (rank, item) -> saboteur == null ? 0 : item.length)
            .toList();

    assertThat(lengths).containsExactly(LARGE);
  }

  @Test
  @DisplayName("CO-13: a map ends with the cause if its function can't be fetched")
  void givesUpOnABlockedPort() {
    byte[] data = new byte[LARGE];

    var results =
        Source.single(0)
            .map(item -> {
              Connections.get(world.system()).close(); // where the function was offered
              return item;
            })
            .via(Compute.on(world.at(32)).flow((rank, item) -> data.length))
            .runForeach(TaskResult::orThrow, world.system());

    assertThatThrownBy(() -> get(results))
        .hasMessageContainingAll("the map can't continue", "w[32]", "mesh.port-range");
  }

  @Test
  @Tag("faults")
  @DisplayName("an item that does not fit into a rank's heap fails alone, with the remedy")
  void refusesAnItemBeforeItIsAllocated(TestMesh mesh) {
    World small = mesh.world(WorldSpec.named("small").withShape("slot=1").withJvmProcs("-Xmx128m"));

    List<TaskResult<Integer>> lengths =
        Compute.on(small)
            .<byte[], Integer>tryMap(
                Stream.of(new byte[200 << 20], new byte[LARGE]), (rank, item) -> item.length)
            .toList();

    assertThatThrownBy(lengths.get(0)::orThrow).hasMessageContainingAll("item 0", "-Xmx");
    assertThat(lengths.get(1).orThrow()).isEqualTo(LARGE);
    get(small.stop());
  }

  @Test
  @DisplayName("AM-20: concurrent jobs that recycle their segments never see each other's data")
  void recyclesNoSegmentThatIsStillInUse() {
    Compute compute = Compute.on(world.slice("slot", Selection.range(0, 2, 1)));
    List<CompletableFuture<ValueMesh<Boolean>>> jobs =
        IntStream.of(1, 100)
            .mapToObj(first ->
                compute.run(rank -> {
                  boolean isRight = true;
                  int[] array = new int[3_000_001];
                  for (int factor : new int[] {first, first + 1}) {
                    Arrays.setAll(array, i -> factor * i + rank.index());
                    rank.allReduce(array, Op.SUM);
                    isRight &=
                        IntStream.range(0, array.length)
                            .allMatch(i -> array[i] == 4 * factor * i + 6);
                  }
                  return isRight;
                }))
            .toList();

    jobs.forEach(job -> assertThat(get(job).values()).containsOnly(true));
  }
}
