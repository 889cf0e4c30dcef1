package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.SliceName;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The ranks run in this JVM, so they share the static fields with the test. */
@MeshTest
class RankLocalTest {
  private static final Queue<String> EVENTS = new ConcurrentLinkedQueue<>();
  private static final RankLocal<int[]> COUNTER = RankLocal.of(rank -> new int[1]);

  private static final class Resource implements AutoCloseable {
    private final int index;
    private int uses;

    Resource(TaskContext rank) {
      index = rank.index();
      EVENTS.add("open " + index);
    }

    @Override
    public void close() {
      EVENTS.add("close " + index);
    }
  }

  /** Counts how often it is deserialized. */
  private record Table(int rows) {
    Table {
      EVENTS.add("table");
    }
  }

  @BeforeEach
  void forget() {
    EVENTS.clear();
  }

  @Test
  @DisplayName("each rank keeps its own value, until it is restarted or stopped")
  void keepsAValueForEachRank(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("state").withShape("slot=2").withRespawn());
    Compute compute = Compute.on(world);
    RankLocal<Resource> resource = RankLocal.of(Resource::new);
    RankFunction<Integer> use = rank -> ++resource.get(rank).uses;

    assertThat(get(compute.run(rank -> resource.get(rank).index)).values()).containsExactly(0, 1);
    assertThat(get(compute.run(use)).values()).containsExactly(1, 1);
    assertThat(compute.map(Stream.of(0), (rank, item) -> resource.get(rank).uses))
        .containsExactly(1);

    Waiting.untilAsserted(() ->
        assertThat(get(mesh.mesh().admin().stacks(SliceName.all(world.id()))).toString())
            .as("the stacks omit the idle actor that holds the values")
            .doesNotContain("compute-sessions"));

    mesh.kill(world, 1);
    Waiting.until("the close", () -> EVENTS.contains("close 1"));
    assertThat(get(compute.run(use)).values()).containsExactly(2, 1);
    get(Compute.on(world.at(0)).execute(resource::remove));
    assertThat(EVENTS).contains("close 0");

    get(world.stop());
    Waiting.untilAsserted(() ->
        assertThat(EVENTS)
            .containsExactlyInAnyOrder(
                "open 0", "open 1", "close 1", "open 1", "close 0", "close 1"));
  }

  @Test
  @Tag("slow")
  @DisplayName("a constant has one value, whether a function captures it or names it")
  void keepsOneValueForAConstant(TestMesh mesh) {
    Compute compute = Compute.on(mesh.world(WorldSpec.named("constant").withJvmProcs()));
    RankFunction<Integer> count = rank -> ++COUNTER.get(rank)[0];

    assertThat(get(compute.run(count)).get(0)).isEqualTo(1);
    assertThat(get(compute.run(COUNTER::get)).get(0)).containsExactly(1);
    get(compute.execute(COUNTER::remove));
    assertThat(get(compute.run(count)).get(0)).isEqualTo(1);
  }

  @Test
  void sendsWhatTheInitializerCapturesOnce(TestMesh mesh) {
    Compute compute = Compute.on(mesh.world("slot=2"));
    Table table = new Table(7);
    RankLocal<Table> shared = RankLocal.of(rank -> table);
    RankLocal<Integer> rows = RankLocal.of(rank -> shared.get(rank).rows());

    for (int call = 0; call < 3; call++) {
      assertThat(get(compute.run(rows::get)).values()).containsExactly(7, 7);
    }
    assertThat(EVENTS).hasSize(3);
  }

  @Test
  @DisplayName("an initializer that throws fails a job or a whole map, once")
  void failsOnce(TestMesh mesh) {
    Compute compute = Compute.on(mesh.world("slot=1"));
    RankLocal<String> broken =
        RankLocal.of(rank -> {
          EVENTS.add("try");
          throw new IOException("no model");
        });
    String cause = "could not create its RankLocal: java.io.IOException: no model";

    assertThat(Failures.failureOf(compute.run(broken::get))).hasMessageEndingWith(cause);
    assertThatThrownBy(
            () -> compute.tryMap(Stream.of(1, 2, 3), (rank, item) -> broken.get(rank)).toList())
        .isInstanceOf(RankException.class)
        .hasMessageEndingWith(cause);
    assertThat(EVENTS).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  void closesTheOtherValuesWhateverOneThrows(Defect defect, TestMesh mesh) {
    World world = mesh.world("slot=1");
    RankLocal<Resource> older = RankLocal.of(Resource::new);
    RankLocal<AutoCloseable> newer = RankLocal.of(rank -> () -> defect.<Object, Exception>raise());
    get(Compute.on(world).execute(rank -> List.of(older.get(rank), newer.get(rank))));

    get(world.stop());

    Waiting.until("the close", () -> EVENTS.contains("close 0"));
  }

  @Test
  @DisplayName("CO-23: a value that depends on its slice is refused on another one")
  void refusesAValueOfAnotherSlice(TestMesh mesh) {
    World world = mesh.world("slot=2");
    RankLocal<Integer> size = RankLocal.of(TaskContext::size);
    RankLocal<Integer> derived = RankLocal.of(size::get);
    RankLocal<IntSupplier> lazy = RankLocal.of(rank -> rank::index);
    RankLocal<int[]> plain = RankLocal.of(rank -> new int[1]);
    get(
        Compute.on(world.at(1))
            .execute(rank -> List.of(derived.get(rank), lazy.get(rank), plain.get(rank)[0]++)));
    Compute all = Compute.on(world);

    assertThat(get(all.run(rank -> plain.get(rank)[0])).values()).containsExactly(0, 1);
    assertThat(Failures.failureOf(all.run(size::get))).hasMessageContaining("RankLocalTest.java:");
    assertThat(Failures.failureOf(all.run(derived::get))).hasMessageContaining("rank.size()");
    assertThat(Failures.failureOf(all.run(rank -> lazy.get(rank).getAsInt())))
        .hasMessageContaining("rank.index()");
    get(all.execute(size::remove));
    assertThat(get(all.run(size::get)).values()).containsExactly(2, 2);
  }
}
