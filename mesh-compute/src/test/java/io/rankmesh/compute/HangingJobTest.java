package io.rankmesh.compute;

import static io.rankmesh.compute.Failures.failureOf;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.ValueMesh;
import java.io.FileInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Jobs with a checkpoint timeout. {@code CheckpointTimerTest} and {@code HangTest} have the
 * decisions.
 */
@MeshTest(settings = {"mesh.tolerated-silence = 10m", "mesh.client.inspect-timeout = 2s"})
class HangingJobTest {
  /** For jobs that never make progress, so that it does not matter how soon it passes. */
  private static final Duration AT_ONCE = Duration.ofMillis(20);

  @TempDir Path directory;

  private Compute compute(World world, Duration timeout) {
    return Compute.on(world)
        .withCheckpoints(directory.resolve("job"))
        .withCheckpointTimeout(timeout);
  }

  @Test
  @DisplayName("CO-17: a hang fails only the job if its world restarts no rank")
  void failsWithoutRespawn(TestMesh mesh) {
    World world = mesh.world("slot=1");

    assertThat(failureOf(compute(world, AT_ONCE).execute(rank -> Relaxation.block())))
        .hasMessageContainingAll("[0] hangs", "withRespawn()");

    assertThat(get(Compute.on(world).run(RankContext::size)).values()).containsOnly(1);
    assertThatIllegalStateException()
        .isThrownBy(() -> Compute.on(world).withCheckpointTimeout(AT_ONCE).run(RankContext::size));
  }

  @Test
  @DisplayName("CO-17: hangs count toward the restart limit")
  void failsAtTheRestartLimit(TestMesh mesh) {
    World world =
        mesh.world(
            WorldSpec.named("limit").withShape("slot=1").withRespawn(1, Duration.ofHours(1)));

    assertThat(failureOf(compute(world, AT_ONCE).execute(rank -> Relaxation.block())))
        .hasMessageStartingWith("limit[0] hangs")
        .hasMessageContainingAll("restart limit", "a job hung");
  }

  @Test
  @Tag("faults")
  @DisplayName("CO-17: a rank that blocks in native code is replaced, and so is a silent one")
  void restartsOnlyARankThatHangs(TestMesh mesh) throws Exception {
    World world =
        mesh.world(WorldSpec.named("native").withShape("slot=2").withJvmProcs().withRespawn());
    Path pipe = directory.resolve("pipe");
    Path resumed = directory.resolve("resumed");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    List<ProcInfo> before = world.procs();
    CompletableFuture<ValueMesh<Integer>> job =
        compute(world, Duration.ofSeconds(8))
            .run(rank -> {
              while (rank.attempt() < 3) {
                rank.checkpoint(0);
                if (rank.index() == 1 && rank.attempt() == 1) {
                  new FileInputStream(pipe.toFile()).close(); // waits for a writer
                } else if (rank.index() == 1) {
                  Files.writeString(resumed, "");
                }
              }
              return rank.attempt();
            });
    Waiting.until("the second attempt", () -> Files.exists(resumed));

    mesh.pause(world, 1);

    assertThat(get(job).values()).containsOnly(3);
    assertThat(world.procs().get(0).pid()).isEqualTo(before.get(0).pid());
    assertThat(world.procs().get(1).pid()).isNotEqualTo(before.get(1).pid());
    get(world.stop());
  }
}
