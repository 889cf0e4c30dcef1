package io.rankmesh.compute;

import static io.rankmesh.compute.CheckpointOption.ALLOW_OTHER_SHAPE;
import static io.rankmesh.compute.Failures.failureOf;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSlice;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs that find the checkpoint of another shape. */
@MeshTest
class ReshapedJobTest {
  @TempDir Path directory;

  private Compute compute(WorldSlice ranks, CheckpointOption... options) {
    return Compute.on(ranks).withCheckpoints(directory.resolve("job"), options);
  }

  @Test
  @DisplayName("CO-16: another shape or slice is refused, and the running job goes on")
  void refusesOtherRanks(TestMesh mesh) throws Exception {
    World world = mesh.world("copy=2,data=2,model=2");
    Path end = directory.resolve("end");
    RankProcedure job =
        rank -> {
          rank.checkpoint(1);
          Waiting.until("the refusals", () -> Files.exists(end));
          rank.checkpoint(2);
        };
    CompletableFuture<?> running = compute(world.slice("copy", 0)).execute(job);
    Waiting.until("a checkpoint", () -> Files.exists(directory.resolve("job/checkpoint-1")));

    assertThat(failureOf(compute(mesh.world("copy=1,data=1,model=4")).execute(job)))
        .hasMessageContainingAll("data=2,model=2", "data=1,model=4");
    assertThat(failureOf(compute(world).execute(job))).hasMessageContaining("copy=2,data=2");
    assertThat(failureOf(compute(world.slice("copy", 1)).execute(job)))
        .hasMessageContainingAll("ranks 0-3", "ranks 4-7");

    Files.createFile(end);
    get(running);
  }

  @Test
  @DisplayName("CO-16: with the option, a rank reads the states and files of all old ranks")
  void readsTheOldRanks(TestMesh mesh) {
    RankFunction<List<String>> job =
        rank -> {
          List<String> found = new ArrayList<>();
          Checkpoint last = rank.lastCheckpoint().orElse(null);
          for (int old = 0; last != null && old < last.size(); old++) {
            found.add(last.state(old, Integer.class) + Files.readString(last.file("f" + old)));
          }
          rank.checkpoint(
              rank.index(),
              files -> Files.writeString(files.resolve("f" + rank.index()), "/" + rank.size()));
          return found;
        };
    get(compute(mesh.world("slot=3")).run(job));

    assertThat(get(compute(mesh.world("slot=2"), ALLOW_OTHER_SHAPE).run(job)).values())
        .containsOnly(List.of("0/3", "1/3", "2/3"));
    assertThat(get(compute(mesh.world("slot=4"), ALLOW_OTHER_SHAPE).run(job)).values())
        .containsOnly(List.of("0/2", "1/2"));
  }

  @Test
  @DisplayName("CO-16: even with the option, restore returns no state of another shape")
  void restoresOnlyTheSameShape(TestMesh mesh) {
    RankProcedure job = rank -> rank.checkpoint(rank.restore(Integer.class).orElse(1));
    get(compute(mesh.world("a=2,b=1")).execute(job));

    assertThat(failureOf(compute(mesh.world("a=1,b=2"), ALLOW_OTHER_SHAPE).execute(job)))
        .hasMessageContainingAll("a=2,b=1", "a=1,b=2", "lastCheckpoint()");
  }
}
