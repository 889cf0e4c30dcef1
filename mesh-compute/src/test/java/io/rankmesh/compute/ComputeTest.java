package io.rankmesh.compute;

import static io.rankmesh.compute.Failures.failureOf;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.ValueMesh;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@MeshTest
class ComputeTest {
  /** What the ranks, which run in this JVM, have seen. */
  private static final Queue<String> SEEN = new ConcurrentLinkedQueue<>();

  private static World world;

  private int field = 3;

  record Scale(int factor) implements RankFunction<Integer> {
    @Override
    public Integer apply(RankContext rank) {
      return factor * rank.index();
    }
  }

  @BeforeAll
  static void createWorld(TestMesh mesh) {
    world = mesh.world(WorldSpec.named("w").withShape("row=2,column=2").withProcsPerHost(4));
  }

  @BeforeEach
  void forget() {
    SEEN.clear();
  }

  @Test
  @DisplayName("a lambda, a record and a method reference run on a world or a slice")
  void runsOnEveryRank() {
    int factor = 10;
    CompletableFuture<ValueMesh<Integer>> job =
        Compute.on(world).run(rank -> factor * rank.index());
    List<Integer> results = job.join().values(); // [0, 10, 20, 30]

    assertThat(results).containsExactly(0, 10, 20, 30);
    assertThat(get(Compute.on(world).run(new Scale(2))).values()).containsExactly(0, 2, 4, 6);
    Compute column = Compute.on(world.slice("column", 1));
    assertThat(get(column.run(RankContext::index)).values()).containsExactly(0, 1);
    assertThat(get(column.run(rank -> "" + rank.proc())).values()).containsExactly("w[1]", "w[3]");
  }

  @Test
  void runsTheExampleOfState() {
    Compute compute = Compute.on(world);
    List<Double> moments = new ArrayList<>();

    RankLocal<double[]> part = RankLocal.of(rank -> load(rank.index(), rank.size()));
    for (int power = 1; power <= 3; power++) {
      int p = power;
      moments.add(
          compute.run(rank -> rank.allReduce(sum(part.get(rank), p), Op.SUM)).join().get(0));
    }

    assertThat(moments).containsExactly(28.0, 140.0, 784.0);
  }

  private static double[] load(int index, int size) {
    return new double[] {index, index + size};
  }

  private static double sum(double[] numbers, int power) {
    return Arrays.stream(numbers).map(number -> Math.pow(number, power)).sum();
  }

  @Test
  void runsTheExamplesOfTheGuide() {
    get(
        Compute.on(world)
            .execute(rank -> {
              double[] part = {rank.index(), 1};
              double[] whole = Blocks.concat(rank.allGather(part)); // the parts of all ranks
              rank.allReduce(part, Op.SUM); // in place
              long total = rank.allReduce(1L, Op.SUM);
              String names = rank.allReduce("r" + rank.index(), (a, b) -> a + "," + b);
              String setting = rank.broadcast(rank.index() == 0 ? "fast" : null, 0);

              Communicator row = rank.along("column"); // the ranks that differ only in column
              int rowSum = row.allReduce(rank.index(), Op.SUM);

              int next = (rank.index() + 1) % rank.size();
              int previous = (rank.index() + rank.size() - 1) % rank.size();
              rank.send(part, next);
              double[] halo = rank.receive(double[].class, previous);

              assertThat(whole).containsExactly(0, 1, 1, 1, 2, 1, 3, 1);
              assertThat(halo).containsExactly(6, 4);
              assertThat(List.<Object>of(total, names, setting, rowSum))
                  .containsExactly(4L, "r0,r1,r2,r3", "fast", rank.index() < 2 ? 1 : 5);
            }));
  }

  @Test
  @DisplayName("each rank has its own copy of captured values, including null and lambdas")
  void copiesCapturedValues() {
    List<Integer> list = new ArrayList<>(List.of(7));
    String nothing = null;
    RankFunction<Integer> inner = rank -> rank.allReduce(1, Op.SUM);

    ValueMesh<String> results =
        get(
            Compute.on(world)
                .run(rank -> {
                  list.add(inner.apply(rank));
                  return list + " " + nothing;
                }));

    assertThat(results.values()).containsOnly("[7, 4] null");
    assertThat(list).containsExactly(7);
  }

  @Test
  @DisplayName("a captured value that can't be sent is refused at the call, with its type")
  void refusesWhatCannotBeSent() {
    Compute compute = Compute.on(world);
    Thread thread = Thread.currentThread();
    IntSupplier plain = () -> 1;

    assertThatIllegalArgumentException()
        .isThrownBy(() -> compute.run(rank -> thread.getName()))
        .withMessageContainingAll("cannot serialize", "java.lang.Thread");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> compute.run(rank -> field))
        .withMessageContainingAll(ComputeTest.class.getName(), "encloses a lambda");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> compute.run(rank -> plain.getAsInt()))
        .withMessageContaining("java.util.function.IntSupplier");
  }

  @Test
  void reducesMatricesInPlace() {
    var results =
        get(
            Compute.on(world)
                .run(rank -> {
                  double[][] sums = {{1, rank.index()}, {2}};
                  int[][][] atRoot = {{{rank.index()}}};
                  rank.allReduce(sums, Op.SUM);
                  rank.reduce(atRoot, Op.MAX, 0);
                  return Arrays.deepToString(new Object[] {sums, atRoot});
                }));

    assertThat(results.values())
        .startsWith("[[[4.0, 6.0], [8.0]], [[[3]]]]", "[[[4.0, 6.0], [8.0]], [[[1]]]]");
    assertThat(
            failureOf(
                Compute.on(world)
                    .run(rank ->
                        rank.allReduce(rank.index() == 0 ? new int[2][3] : new int[3][2], Op.SUM))))
        .hasMessageContainingAll("int[2][3]", "int[3][2]");
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  void aJobFailsWithWhatItsFunctionThrows(Defect defect) {
    assertThat(failureOf(Compute.on(world).execute(rank -> defect.raise())))
        .hasMessageContaining(defect.text());
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  void aJobFailsWithWhatAnOperatorThrowsEvenIfCaught(Defect defect) {
    RankProcedure function =
        rank -> catchThrowable(() -> rank.allReduce("text", (left, right) -> defect.raise()));

    assertThat(failureOf(Compute.on(world).execute(function))).hasMessageContaining(defect.text());
  }

  private static final class Broken {
    static final int VALUE = Integer.parseInt("no number");
  }

  @Test
  void namesTheCauseOfAnExceptionThatOnlyWrapsIt() {
    assertThat(failureOf(Compute.on(world).run(rank -> Broken.VALUE)))
        .hasMessageContaining("no number");
  }

  @Test
  void startsNoMeshOnARank() {
    assertThat(failureOf(Compute.on(world).execute(rank -> Mesh.connect().close())))
        .hasMessageContaining("second mesh");
  }

  private static void barrierOrRecord(RankContext rank) {
    try {
      SEEN.add("waiting");
      rank.barrier();
    } catch (RankException e) {
      SEEN.add(e.rank() + ": " + e.getMessage());
    }
  }

  private static void readInput() {
    throw new UncheckedIOException("no input", new IOException("disk"));
  }

  @Test
  @DisplayName("CO-6: an exception reaches the caller and the other ranks, even if caught")
  void reportsAnException() {
    RankException failure =
        failureOf(
            Compute.on(world)
                .execute(rank -> {
                  if (rank.index() == 2) {
                    readInput();
                  }
                  barrierOrRecord(rank);
                }));

    String cause = "w[2] threw java.io.UncheckedIOException: no input";
    assertThat(failure).hasMessage(cause).hasRootCauseMessage("java.io.IOException: disk");
    assertThat(failure.rank()).isEqualTo(2);
    RemoteException remote = (RemoteException) failure.getCause();
    assertThat(remote.className()).isEqualTo("java.io.UncheckedIOException");
    assertThat(remote.getStackTrace()[0].getMethodName()).isEqualTo("readInput");
    Waiting.until("all have failed", () -> SEEN.size() == 6);
    assertThat(SEEN).contains("2: barrier() failed on w[0]: " + cause);
  }

  @Test
  @DisplayName("CO-6: a killed rank fails the collectives of the others, with its name")
  void reportsALostRank(TestMesh mesh) {
    World doomed = mesh.world(WorldSpec.named("doomed").withShape("slot=3"));
    CompletableFuture<?> job =
        Compute.on(doomed)
            .execute(rank -> {
              if (rank.index() == 1) {
                new CountDownLatch(1).await();
              }
              barrierOrRecord(rank);
            });
    Waiting.until("two are waiting", () -> SEEN.size() == 2);

    mesh.kill(doomed, 1);

    assertThat(failureOf(job)).hasMessageStartingWith("doomed[1] ");
    Waiting.until("both have failed", () -> SEEN.size() == 4);
    assertThat(SEEN).filteredOn(seen -> seen.startsWith("1: barrier() failed")).hasSize(2);
  }

  @Test
  @DisplayName("a result that is null or can't be sent, and an Error, fail the job")
  void reportsInvalidResults() {
    Compute one = Compute.on(world.at(3));

    assertThat(failureOf(one.run(rank -> null))).hasMessageContainingAll("w[3]", "Compute.execute");
    assertThat(failureOf(one.run(rank -> new Object())))
        .hasMessageContainingAll("the result can't be sent", "java.lang.Object");
    assertThat(failureOf(one.run(rank -> new long[Integer.MAX_VALUE])))
        .hasMessageStartingWith("w[3] threw java.lang.OutOfMemoryError");
  }

  @Test
  @DisplayName("cancelling stops the ranks that sleep and those that communicate")
  void stopsWhenCancelled() {
    CompletableFuture<?> job =
        Compute.on(world)
            .execute(rank -> {
              SEEN.add("running");
              try {
                if (rank.index() == 0) {
                  new CountDownLatch(1).await();
                }
                rank.barrier();
              } finally {
                SEEN.add("ended");
              }
            });
    Waiting.until("all are running", () -> SEEN.size() == 4);

    job.cancel(true);

    Waiting.until("all have ended", () -> SEEN.size() == 8);
  }

  @Test
  void namesOnlyTheRequestedRankInTheStacks(TestMesh mesh) {
    World hanging = mesh.world(WorldSpec.named("hanging").withShape("slot=2"));
    CompletableFuture<?> job =
        Compute.on(hanging)
            .execute(rank -> {
              SEEN.add("running");
              new CountDownLatch(1).await();
            });
    Waiting.until("both are running", () -> SEEN.size() == 2);

    var stacks = get(mesh.mesh().admin().stacks(SliceName.parse("hanging[0]")));
    job.cancel(true);

    assertThat(stacks.activities()).map(one -> one.ranks().toString()).containsOnly("0");
    assertThat(stacks.asks()).isEmpty();
  }

  @Test
  @DisplayName("ranks wait in collectives and receives; a slow or finished rank does not")
  void reportsHowLongRanksHaveWaited(TestMesh mesh) {
    CompletableFuture<?> job =
        Compute.on(world)
            .execute(rank -> {
              switch (rank.index()) {
                case 0 -> rank.along("column").allReduce(1, Op.SUM);
                case 1 -> new CountDownLatch(1).await();
                case 2 -> rank.receive(String.class, 1);
                default -> {}
              }
            });

    Waiting.untilAsserted(() ->
        assertThat(get(mesh.mesh().admin().stacks(SliceName.parse("w"))).progress())
            .extracting(
                one -> one.actor().owner().rank().value(),
                one -> one.progress().waited().map(Duration::isZero))
            .containsExactlyInAnyOrder(
                tuple(0, Optional.of(false)),
                tuple(1, Optional.of(true)),
                tuple(2, Optional.of(false)),
                tuple(3, Optional.empty())));
    job.cancel(true);
  }

  @Test
  void refusesCallsFromOtherThreads() {
    var job = Compute.on(world.at(0)).execute(r -> CompletableFuture.runAsync(r::barrier).join());

    assertThat(failureOf(job)).hasMessageContaining("only the thread that runs the function");
  }

  @Test
  @DisplayName("a world that is stopped after a failed job has failed, unless one succeeds")
  void recordsTheResultOfTheLastJob(TestMesh mesh) {
    for (boolean retries : List.of(false, true)) {
      World own = mesh.world(WorldSpec.named("last").withShape("slot=2"));
      var failing = Compute.on(own).run(rank -> 1 / (1 - rank.index()));
      assertThatThrownBy(() -> get(failing)).isInstanceOf(RankException.class);
      if (retries) {
        get(Compute.on(own).run(RankContext::index));
      }
      get(own.stop());
    }

    List<FinishedWorld> finished =
        get(mesh.mesh().admin().finishedWorlds()).stream()
            .filter(one -> one.world().name().equals("last"))
            .toList();
    assertThat(finished)
        .extracting(FinishedWorld::outcome)
        .containsExactly(FinishedWorld.Outcome.STOPPED, FinishedWorld.Outcome.FAILED);
    assertThat(finished.get(1).last().problems().first().orElseThrow().rank()).isEqualTo(1);
    assertThat(finished.get(1).causes().lines().get(0)).contains("last[1]", "ArithmeticException");
  }
}
