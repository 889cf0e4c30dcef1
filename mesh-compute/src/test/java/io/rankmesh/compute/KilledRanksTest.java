package io.rankmesh.compute;

import static io.rankmesh.compute.Failures.failureOf;
import static io.rankmesh.compute.Relaxation.LARGE;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.ValueMesh;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ranks that are killed at arbitrary points of collectives and checkpoints. */
@MeshTest
@Tag("faults")
class KilledRanksTest {
  private static final AtomicInteger ATTEMPT = new AtomicInteger();
  private static final AtomicInteger COMMITTED = new AtomicInteger();
  private static final int KILLS = 12;

  @TempDir Path directory;

  @Test
  @DisplayName(
      "CO-10, CO-11, CO-15: after kills during checkpoints, ranks and readers find whole ones")
  void survivesKillsDuringCheckpoints(TestMesh mesh) {
    World world =
        mesh.world(
            WorldSpec.named("busy").withShape("slot=3").withRespawn(KILLS, Duration.ofHours(1)));
    CompletableFuture<?> job =
        Compute.on(world)
            .withCheckpoints(directory)
            .execute(rank -> {
              int number = rank.restore(Integer.class).orElse(0);
              assertThat(number).isGreaterThanOrEqualTo(COMMITTED.get());
              assertThat(rank.allReduce(number, Op.MIN)).isEqualTo(number);
              rank.lastCheckpoint().ifPresent(KilledRanksTest::assertWhole);
              while (rank.attempt() <= KILLS) {
                String text = "number " + ++number;
                rank.checkpoint(
                    number,
                    files -> Files.writeString(files.resolve("file-" + rank.index()), text));
                COMMITTED.accumulateAndGet(number, Math::max);
                ATTEMPT.accumulateAndGet(rank.attempt(), Math::max);
              }
            });

    CompletableFuture<?> reader =
        CompletableFuture.runAsync(
            () -> {
              while (!job.isDone()) {
                Checkpoint.latest(directory).ifPresent(KilledRanksTest::assertWhole);
              }
            },
            task -> new Thread(task).start());

    for (int kill = 1; kill <= KILLS; kill++) {
      int attempt = kill;
      Waiting.until("attempt " + attempt, () -> ATTEMPT.get() >= attempt || job.isDone());
      if (!job.isDone()) {
        mesh.kill(world, kill % 3);
      }
    }

    get(job);
    get(reader);
    get(world.stop());
  }

  private static void assertWhole(Checkpoint checkpoint) {
    try (checkpoint) {
      for (int index = 0; index < 3; index++) {
        assertThat(checkpoint.state(index, Integer.class)).isEqualTo(checkpoint.number());
        assertThat(checkpoint.file("file-" + index)).hasContent("number " + checkpoint.number());
      }
    }
  }

  @Test
  @DisplayName("CO-11: after two processes are killed, the third stays, and the result is the same")
  void survivesKilledProcesses(TestMesh mesh) {
    World world =
        mesh.world(WorldSpec.named("jvms").withShape("slot=3").withJvmProcs().withRespawn());
    List<Long> pids = world.procs().stream().map(ProcInfo::pid).toList();
    RankFunction<Integer> undisturbed = rank -> Relaxation.run(rank, LARGE, 10, step -> {});
    CompletableFuture<ValueMesh<Integer>> job =
        Compute.on(world)
            .withCheckpoints(directory.resolve("job"))
            .run(rank ->
                Relaxation.run(
                    rank,
                    LARGE,
                    10,
                    step -> {
                      while (rank.attempt() == 1 && step == 5) {
                        rank.allReduce(new double[LARGE], Op.SUM);
                      }
                    }));
    Waiting.until("a checkpoint", () -> Files.exists(directory.resolve("job/checkpoint-2")));

    mesh.kill(world, 0);
    mesh.kill(world, 2);

    assertThat(get(job))
        .isEqualTo(
            get(Compute.on(world).withCheckpoints(directory.resolve("other")).run(undisturbed)));
    assertThat(world.procs()).map(ProcInfo::pid).containsOnlyOnce(pids.get(1));

    assertAllLearnTheExitCode(world);
    get(world.stop());
  }

  /** The job has no directory, and so does not recover. */
  private void assertAllLearnTheExitCode(World world) {
    String report = directory.resolve("report").toString();
    CompletableFuture<?> job =
        Compute.on(world)
            .execute(rank -> {
              if (rank.index() == 1) {
                rank.receive(String.class, 0);
                Runtime.getRuntime().halt(7);
              } else if (rank.index() == 0) {
                rank.send("exit", 1);
                try {
                  rank.barrier();
                } catch (RankException e) {
                  Files.writeString(Path.of(report), e.getMessage());
                }
              }
            });

    assertThat(failureOf(job))
        .hasMessageStartingWith("jvms[1] is lost: proc jvms[1] exited with code 7");
    Waiting.untilAsserted(() ->
        assertThat(Path.of(report)).content().contains("barrier() failed", "exited with code 7"));
  }
}
