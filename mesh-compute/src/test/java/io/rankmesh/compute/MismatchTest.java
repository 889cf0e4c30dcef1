package io.rankmesh.compute;

import static io.rankmesh.compute.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@MeshTest
class MismatchTest {
  private static final AtomicInteger COMPLETED = new AtomicInteger();

  private static World world;

  @BeforeAll
  static void createWorld(TestMesh mesh) {
    world = mesh.world(WorldSpec.named("w").withShape("row=2,column=3").withProcsPerHost(6));
  }

  private static CompletableFuture<?> start(int odd, RankProcedure ofOdd, RankProcedure ofOthers) {
    return Compute.on(world).execute(rank -> (rank.index() == odd ? ofOdd : ofOthers).run(rank));
  }

  @Test
  @DisplayName("CO-6: different operations, types and lengths give an error with both calls")
  void showsBothCalls() {
    RankProcedure usual = rank -> rank.allReduce(new float[3], Op.SUM);

    assertThat(failureOf(start(0, rank -> rank.barrier(), usual)))
        .hasMessageContainingAll("w[0] called barrier()", "allReduce(float[3], SUM)")
        .hasMessageContaining("as collective 1");
    assertThat(failureOf(start(1, rank -> rank.allReduce(new float[3], Op.MAX), usual)))
        .hasMessageContainingAll("w[1] called allReduce(float[3], MAX)", "(float[3], SUM)");
    assertThat(failureOf(start(4, rank -> rank.allReduce(new int[3], Op.SUM), usual)))
        .hasMessageContainingAll("w[4] called allReduce(int[3], SUM)", "(float[3], SUM)");
    assertThat(failureOf(start(5, rank -> rank.allReduce(new float[99_999], Op.SUM), usual)))
        .hasMessageContainingAll("w[5] called allReduce(float[99999], SUM)", "(float[3], SUM)");
    assertThat(failureOf(start(2, rank -> rank.allGather(1L), rank -> rank.allGather(1))))
        .hasMessageContainingAll("w[2] called allGather(Long)", "allGather(Integer)");
  }

  @Test
  @DisplayName("CO-6: no rank completes a broadcast if the roots differ")
  void refusesDifferentRoots() {
    RankProcedure fromZero =
        rank -> {
          rank.broadcast("a", 0);
          COMPLETED.incrementAndGet();
        };

    assertThat(failureOf(start(5, rank -> rank.broadcast("b", 5), fromZero)))
        .hasMessageContainingAll("w[5] called broadcast(root 5)", "broadcast(root 0)");
    assertThat(COMPLETED).hasValue(0);
  }

  @Test
  @DisplayName("CO-6: calls are compared even if their data fits together")
  void comparesCallsBeforeTheirDataMoves() {
    List<Integer> values = List.of(0, 1, 2, 3, 4, 5);
    var reduction =
        start(
            1,
            rank -> rank.allReduce(new float[99_999], Op.MAX),
            rank -> rank.allReduce(new float[99_999], Op.SUM));
    var scatter = start(1, rank -> rank.scatter(values, 1), rank -> rank.scatter(values, 0));

    assertAll(
        () -> assertThat(failureOf(reduction)).hasMessageContainingAll("MAX", "SUM"),
        () -> assertThat(failureOf(scatter)).hasMessageContainingAll("root 1", "root 0"));
  }

  @Test
  @DisplayName("CO-6: a broadcast into another array and a receive of another type are refused")
  void refusesAnotherBuffer() {
    assertThat(
            failureOf(start(3, r -> r.broadcast(new int[4], 0), r -> r.broadcast(new int[5], 0))))
        .hasMessageContaining(
            "w[3] called broadcast(int[4], root 0), but w[0] called broadcast(int[5], root 0)");
    assertThat(failureOf(start(3, r -> r.receive(int[].class, 0), r -> r.send(new long[1], 3))))
        .hasMessageContaining(
            "w[0] called send(long[], destination 3, tag 0), but w[3] called receive(int[], source 0, tag 0)");
  }

  @Test
  @DisplayName("CO-6: a rank that returns early fails those that wait for it, whichever it is")
  void namesARankThatHasReturned() {
    List<? extends CompletableFuture<?>> jobs =
        IntStream.range(0, 6).mapToObj(odd -> start(odd, r -> {}, r -> r.barrier())).toList();

    for (int odd = 0; odd < 6; odd++) {
      RankException failure = failureOf(jobs.get(odd));
      assertThat(failure.rank()).isEqualTo(odd);
      assertThat(failure)
          .hasMessageStartingWith("w[" + odd + "] has returned from its function, but w[")
          .hasMessageEndingWith("waits for it in barrier()");
    }
  }

  @Test
  @DisplayName("CO-6: a receive gets what a rank sent before it returned, and then fails")
  void receivesFromARankThatHasReturned() {
    RankProcedure receiver =
        rank -> {
          assertThat(rank.receive(String.class, 1)).isEqualTo("last");
          rank.receive(String.class, 1, 2);
        };

    assertThat(failureOf(start(0, receiver, rank -> rank.send("last", 0))))
        .hasMessage(
            "w[1] has returned from its function, but w[0] waits for it in receive(java.lang.String, source 1, tag 2)");
    assertThat(failureOf(start(0, rank -> rank.receiveAny(String.class, 0), rank -> {})))
        .hasMessageContaining("has returned from its function");
  }

  @Test
  @Tag("slow")
  @DisplayName("CO-6: ranks that wait for each other in different calls are in a deadlock")
  void findsDeadlocks() {
    var ring = Compute.on(world).execute(r -> r.receive(int.class, (r.index() + 1) % r.size()));
    var groups = start(0, rank -> rank.along("row").barrier(), rank -> rank.barrier());

    assertThat(failureOf(ring))
        .hasMessageContainingAll(
            "is in a deadlock",
            "Check that the calls of these ranks match",
            "w[0] waits for w[1] in receive(int, source 1, tag 0)",
            "w[5] waits for w[0] in receive(int, source 0, tag 0)");
    assertThat(failureOf(groups))
        .hasMessageContainingAll(
            "w[0] waits for w[3] in barrier() along row", "w[1] waits for w[0]");
  }
}
