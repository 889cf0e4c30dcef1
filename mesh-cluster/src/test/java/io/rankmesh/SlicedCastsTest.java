package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.ValueMesh;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Casts to slices of slices, in a world with four dimensions. */
class SlicedCastsTest {
  @AutoClose private static final LocalMesh LOCAL = LocalMesh.start();

  private World world;
  private ActorMesh<Command> mesh;

  @BeforeEach
  void create() {
    WorldSpec spec =
        WorldSpec.named("four").withShape("rack=2,host=2,numa=2,gpu=3").withProcsPerHost(24);
    world = get(LOCAL.mesh().createWorld(spec));
    mesh = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
  }

  @AfterEach
  void stop() {
    get(world.stop());
  }

  @Test
  @DisplayName("AM-3: a cast to a slice of a slice reaches its members in order, and no others")
  void slicesOfSlices() {
    ActorMesh<Command> slice =
        mesh.slice("gpu", Selection.range(0, 3, 2))
            .slice("rack", 1)
            .slice("numa", Selection.list(1, 0))
            .slice("gpu", 1);

    slice.cast(new Echo.Remember("7"));

    assertThat(slice.size()).isEqualTo(4);
    assertThat(slice.shape()).hasToString("rack=1,host=2,numa=2,gpu=1");
    assertThat(slice).hasToString("four[rack=1,numa=1+0,gpu=2].echo");
    assertThat(points(mesh))
        .isEqualTo(
            Map.of(
                17, "rack=0,host=0,numa=0,gpu=0",
                14, "rack=0,host=0,numa=1,gpu=0",
                23, "rack=0,host=1,numa=0,gpu=0",
                20, "rack=0,host=1,numa=1,gpu=0"));
    assertThat(heard(slice).values()).extracting(Heard::rank).containsExactly(17, 14, 23, 20);
  }

  @Test
  @DisplayName("at() selects a member by its rank in the slice")
  void selectsAMemberByItsRankInTheSlice() {
    ActorMesh<Command> odd = mesh.slice("gpu", 1).slice("host", 1);

    odd.at(3).cast(new Echo.Remember("1"));
    odd.at(1).slice("rack", 0).cast(new Echo.Remember("2"));

    assertThat(points(mesh)).containsOnlyKeys(22, 10);
    assertThatThrownBy(() -> odd.at(4)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> odd.slice("host", 1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("there is no host=1 in the shape rack=2,host=1,numa=2,gpu=1");
    assertThatThrownBy(() -> odd.slice("cpu", 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no dimension cpu");
  }

  @Test
  @DisplayName("AM-3: the ranks of a slice are numbered from 0, in its own order")
  void numbersTheRanksInTheSlice() {
    ActorMesh<Command> slice = mesh.slice("gpu", 2).slice("rack", Selection.list(1, 0));

    Echo.castEach(slice, rank -> new Echo.Remember("" + (100 + rank)));

    assertThat(heard(slice).values())
        .extracting(heard -> heard.texts().get(0))
        .containsExactly("100", "101", "102", "103", "104", "105", "106", "107");
  }

  @Test
  @DisplayName("actors can be started on a slice of a world only")
  void spawnsOnASlice() {
    ActorMesh<Command> few =
        get(
            world
                .slice("rack", 1)
                .slice("gpu", Selection.range(1, 3))
                .slice("gpu", 0)
                .spawn("few", Echo.TYPE, new Echo.Params(-1)));

    few.cast(new Echo.Remember("1"));

    assertThat(heard(few).values()).extracting(Heard::rank).containsExactly(13, 16, 19, 22);
  }

  @Test
  @DisplayName("AM-3: 10,000 casts to several slices reach each member once and in order")
  void tenThousandCastsInOrder() {
    Queue<String> returned = new ConcurrentLinkedQueue<>();
    mesh = mesh.withReturnHandler(back -> returned.add(back.toString()));
    List<ActorMesh<Command>> targets =
        List.of(mesh, mesh.slice("gpu", 1), mesh.slice("host", 0).slice("rack", 1), mesh.at(14));

    for (int i = 0; i < 10_000; i++) {
      targets.get(i % targets.size()).cast(new Echo.Remember("" + i));
    }

    ValueMesh<Heard> heard = heard(mesh);
    for (int rank = 0; rank < 24; rank++) {
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < 10_000; i++) {
        if (targets.get(i % targets.size()).slice().contains(rank)) {
          expected.add("" + i);
        }
      }
      assertThat(heard.get(rank).texts()).as("rank %d", rank).isEqualTo(expected);
    }
    assertThat(returned).isEmpty();
  }

  private static ValueMesh<Heard> heard(ActorMesh<Command> mesh) {
    return get(mesh.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow();
  }

  /**
   * Returns the point at which each rank received its only text, without ranks that received none.
   */
  private static Map<Integer, String> points(ActorMesh<Command> mesh) {
    Map<Integer, String> points = new TreeMap<>();
    for (Heard heard :
        get(mesh.ask(Heard.class, Echo.RecallPoints::new).gather()).valuesOrThrow().values()) {
      if (!heard.texts().isEmpty()) {
        points.put(heard.rank(), String.join(" ", heard.texts()));
      }
    }
    return points;
  }
}
