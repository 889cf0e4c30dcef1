package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.compute.Communicator.Message;
import io.rankmesh.internal.compute.collective.Collective;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.Selection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The assertions run on the ranks, and fail the job. Ranks 0-3 and 4-7 are on different nodes. */
@MeshTest(hosts = 2)
class CollectivesTest {
  /** Lengths of long arrays: empty, fewer than the ranks, both sides of the threshold, large. */
  private static final int[] LENGTHS = {
    0, 2, Collective.SMALL_BYTES / Long.BYTES, Collective.SMALL_BYTES / Long.BYTES + 1, 50_001
  };

  private static World world;

  record Sample(int from, String text) implements MeshSerializable {}

  @BeforeAll
  static void createWorld(TestMesh mesh) {
    world = mesh.world(WorldSpec.named("collectives").withShape("slot=8").withProcsPerHost(4));
  }

  /** Runs on the last ranks, so that a slice has other numbers than the world. */
  private static void on(int size, RankProcedure procedure) {
    get(Compute.on(world.slice("slot", Selection.range(8 - size, 8))).execute(procedure));
  }

  private static long[] data(int index, int length) {
    return LongStream.range(0, length).map(i -> i * 31 + 1000L * index).toArray();
  }

  private static long[] sum(int size, int length) {
    return LongStream.range(0, length).map(i -> size * i * 31 + 500L * size * (size - 1)).toArray();
  }

  private static void assertEqual(List<long[]> actual, List<long[]> expected) {
    assertThat(Arrays.deepEquals(actual.toArray(), expected.toArray())).isTrue();
  }

  private static void assertEqual(long[] actual, long[] expected) {
    assertThat(Arrays.mismatch(actual, expected)).as("first difference").isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 7})
  @DisplayName("reductions of small and large arrays give the sum of all ranks")
  void reducesArrays(int size) {
    on(
        size,
        rank -> {
          int root = size / 2;
          for (int length : LENGTHS) {
            long[] all = data(rank.index(), length);
            assertThat(rank.allReduce(all, Op.SUM) == all).isTrue();
            assertEqual(all, sum(size, length));

            long[] own = data(rank.index(), length);
            assertThat(rank.reduce(own, Op.SUM, root).isPresent()).isEqualTo(rank.index() == root);
            assertEqual(own, rank.index() == root ? sum(size, length) : data(rank.index(), length));

            long[] input = data(rank.index(), length);
            long[] block = rank.reduceScatter(input, Op.SUM);
            assertEqual(block, Blocks.split(sum(size, length), size).get(rank.index()));
            int[] counts = new int[size];
            counts[root] = length;
            long[] uneven = rank.reduceScatter(input, counts, Op.SUM);
            assertEqual(uneven, rank.index() == root ? sum(size, length) : new long[0]);
          }
        });
  }

  /** In the long array, only two blocks have more than a ring's window of 4 × 504 KiB. */
  @ParameterizedTest
  @ValueSource(ints = {1000, 5 * 4 * (504 << 10) / Long.BYTES + 2})
  void aRankMayOverwriteItsArrayAsSoonAsTheCallReturns(int length) {
    on(
        5,
        rank -> {
          long[] array = data(rank.index(), length);
          long[] reduced = rank.allReduce(array, Op.SUM).clone();
          Arrays.fill(array, rank.index());
          long[] received = rank.broadcast(rank.index() == 2 ? reduced : array, 2).clone();
          assertEqual(reduced, sum(5, length));
          Arrays.fill(reduced, -1);
          Arrays.fill(array, -1);

          assertEqual(received, sum(5, length));
        });
  }

  /** From 32 ranks on, the exchange also uses a tree. */
  @Test
  void combinesInRankOrderInATree(TestMesh mesh) {
    combinesInRankOrderInLargeGroups(35, mesh);
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(ints = {32, 77, 130})
  void combinesInRankOrderInLargeGroups(int size, TestMesh mesh) {
    World large = mesh.world("slot=" + size);
    List<Integer> all = IntStream.range(0, size).boxed().toList();

    get(
        Compute.on(large)
            .execute(rank -> {
              assertEqual(rank.allReduce(data(rank.index(), 5), Op.SUM), sum(size, 5));
              assertThat(rank.allGather(rank.index())).isEqualTo(all);
              assertThat(rank.broadcast(rank.index(), size - 1)).isEqualTo(size - 1);
            }));
    get(large.stop());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 4, 7})
  @DisplayName("broadcast, scatter and the gathers move arrays of any and of uneven lengths")
  void movesArrays(int size) {
    on(
        size,
        rank -> {
          for (int length : LENGTHS) {
            int root = length % size;
            boolean isRoot = rank.index() == root;
            long[] filled = data(rank.index(), length);
            rank.broadcast(filled, root);
            assertEqual(filled, data(root, length));
            assertEqual(rank.broadcast(isRoot ? filled : null, root), filled);

            List<long[]> blocks =
                IntStream.range(0, size).mapToObj(i -> data(i, i % 2 == 0 ? length : i)).toList();
            long[] own = blocks.get(rank.index());
            assertEqual(rank.allGather(own), blocks);
            assertEqual(rank.gather(own, root), isRoot ? blocks : List.of());
            assertEqual(rank.scatter(isRoot ? blocks : List.of(), root), own);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 7})
  @DisplayName("allToAll transposes, also if only some ranks have large blocks")
  void transposes(int size) {
    on(
        size,
        rank -> {
          int own = rank.index();
          List<long[]> received =
              rank.allToAll(IntStream.range(0, size).mapToObj(to -> block(own, to)).toList());

          assertEqual(received, IntStream.range(0, size).mapToObj(i -> block(i, own)).toList());
        });
  }

  private static long[] block(int from, int to) {
    return data(10 * from + to, from % 2 == 1 ? 10_000 * to : to);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 6, 7})
  @DisplayName("values of any type are combined in the order of the ranks")
  void combinesValuesInOrder(int size) {
    on(
        size,
        rank -> {
          String own = "" + rank.index();
          String all = "0123456".substring(0, size);
          Sample large = new Sample(0, "x".repeat(200_000));

          assertThat(rank.allReduce(own, String::concat)).isEqualTo(all);
          List<String> input = new ArrayList<>(List.of(own));
          assertThat(rank.allReduce(input, CollectivesTest::append))
              .hasSize(size)
              .isNotSameAs(input);
          assertThat(input).containsExactly(own);
          assertThat(rank.reduce(own, String::concat, size - 1))
              .isEqualTo(Optional.of(all).filter(text -> rank.index() == size - 1));
          assertThat(
                  rank.reduceScatter(
                      IntStream.range(0, size).mapToObj(to -> own + to).toList(), String::concat))
              .isEqualTo(String.join(own, all.split("")) + own);
          assertThat(rank.broadcast(rank.index() == 0 ? large : null, 0)).isEqualTo(large);
          assertThat(rank.allGather(new Sample(rank.index(), own)))
              .map(Sample::from)
              .isEqualTo(IntStream.range(0, size).boxed().toList());
        });
  }

  private static List<String> append(List<String> left, List<String> right) {
    left.addAll(right);
    return left;
  }

  @Test
  @DisplayName("each operation applies to the types for which MPI defines it")
  void appliesEachOperation() {
    on(
        3,
        rank -> {
          int n = rank.index() + 2; // 2, 3, 4
          assertThat(rank.allReduce(n, Op.PROD)).isEqualTo(24);
          assertThat(rank.allReduce((long) n, Op.XOR)).isEqualTo(5L);
          assertThat(rank.allReduce((short) n, Op.OR)).isEqualTo((short) 7);
          assertThat(rank.allReduce((byte) (n * 30), Op.SUM)).isEqualTo((byte) 270);
          assertThat(rank.allReduce((char) n, Op.MAX)).isEqualTo((char) 4);
          assertThat(rank.allReduce(new float[] {n, -n}, Op.MIN)).containsExactly(2, -4);
          assertThat(rank.allReduce(new float[] {n}, Op.SUM)).containsExactly(9);
          assertThat(rank.allReduce(new double[] {n, -n}, Op.MAX)).containsExactly(4, -2);
          assertThat(rank.allReduce(n / 2.0, Op.SUM)).isEqualTo(4.5);
          assertThat(rank.allReduce(new boolean[] {true, n > 2}, Op.AND))
              .containsExactly(true, false);
          assertThatIllegalArgumentException()
              .isThrownBy(() -> rank.allReduce(1.0, Op.XOR))
              .withMessage("XOR does not apply to the type double");
          assertThatIllegalArgumentException()
              .isThrownBy(() -> rank.allReduce("text", Op.SUM))
              .withMessageContaining("pass a BinaryOperator");
          rank.barrier(); // a refused call does not count
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 40_000})
  @DisplayName("AM-20: sums have the same bits on all ranks, wherever these run")
  void givesTheSameBits(int length) {
    RankFunction<Integer> hashOfSum =
        rank -> {
          SplittableRandom random = new SplittableRandom(rank.index());
          double[] values =
              random.doubles(length).map(x -> Math.scalb(x, random.nextInt(40))).toArray();
          return Arrays.hashCode(rank.allReduce(values, Op.SUM));
        };

    var first = get(Compute.on(world.slice("slot", Selection.range(0, 5))).run(hashOfSum));
    var second = get(Compute.on(world.slice("slot", Selection.range(3, 8))).run(hashOfSum));

    assertThat(first.runs()).hasSize(1);
    assertThat(second).isEqualTo(first);
  }

  @Test
  @DisplayName("subgroups along a dimension communicate independently")
  void communicatesInSubgroups(TestMesh mesh) {
    get(
        Compute.on(mesh.world("row=2,column=3"))
            .execute(rank -> {
              int row = rank.point().coordinate("row");
              int column = rank.point().coordinate("column");
              Communicator ownRow = rank.along("column");

              assertThat(ownRow.index()).isEqualTo(column);
              assertThat(ownRow.allGather(rank.index()))
                  .containsExactly(3 * row, 3 * row + 1, 3 * row + 2);
              if (row == 0) {
                rank.along("column").barrier();
              }
              assertThat(rank.along("row").allGather(rank.index()))
                  .containsExactly(column, column + 3);
              assertThat(rank.allReduce(1, Op.SUM)).isEqualTo(6);
            }));
  }

  @Test
  @DisplayName("messages are copies, and arrive in order for each tag")
  void sendsAndReceives() {
    on(
        5,
        rank -> {
          int next = (rank.index() + 1) % rank.size();
          int previous = (rank.index() + rank.size() - 1) % rank.size();
          int[] reused = new int[1];
          for (reused[0] = 0; reused[0] < 9000; reused[0]++) { // more than a link queues
            rank.send(reused, next);
          }
          rank.send(new Sample(rank.index(), "overtakes"), next, 7);
          rank.send(rank.index(), rank.index(), 7);

          assertThat(rank.receive(Sample.class, previous, 7).from()).isEqualTo(previous);
          assertThat(rank.receive(int.class, rank.index(), 7)).isEqualTo(rank.index());
          assertThat(
                  IntStream.range(0, 9000)
                      .allMatch(i -> rank.receive(int[].class, previous)[0] == i))
              .isTrue();
        });
  }

  @Test
  @DisplayName("receiveAny names the sender by its index")
  void receivesFromAnyRank() {
    on(
        3,
        rank -> {
          if (rank.index() == 0) {
            assertThat(List.of(rank.receiveAny(String.class, 1), rank.receiveAny(String.class, 1)))
                .containsExactlyInAnyOrder(new Message<>(1, "from 1"), new Message<>(2, "from 2"));
          } else {
            rank.send("from " + rank.index(), 0, 1);
          }
        });
  }

  @Test
  @DisplayName("a sender continues beyond its first credit")
  void sendsMoreThanTheFirstCredit() {
    on(
        2,
        rank -> {
          byte[] part = new byte[4 << 20];
          for (long sent = 0; sent < 32 << 20; sent += part.length) {
            if (rank.index() == 0) {
              rank.send(part, 1);
            } else {
              assertThat(rank.receive(byte[].class, 0).length).isEqualTo(part.length);
            }
          }
        });
  }
}
