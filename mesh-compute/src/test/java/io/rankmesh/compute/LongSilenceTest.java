package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.ValueMesh;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rank that is silent until the links to it are down, and that the mesh has not given up. */
@Tag("faults")
@MeshTest(
    settings = {
      "mesh.tolerated-silence = 10m",
      "mesh.link { delivery-timeout = 12s, advanced.echo-ttl = 2s }",
      "mesh.client { inspect-timeout = 100ms, advanced.late-report-timeout = 100ms }"
    })
class LongSilenceTest {
  @Test
  void aJobSpendsNoAttemptOnALinkThatIsStillDown(TestMesh mesh, @TempDir Path directory) {
    World world =
        mesh.world(WorldSpec.named("job").withShape("slot=2").withJvmProcs().withRespawn());
    String marks = directory.toString();
    CompletableFuture<ValueMesh<Integer>> job =
        Compute.on(world)
            .withCheckpoints(directory.resolve("checkpoints"))
            .run(rank -> {
              Files.createFile(Path.of(marks, rank.index() + "." + rank.attempt()));
              if (rank.attempt() == 1) {
                Relaxation.block();
              }
              rank.barrier();
              return rank.attempt();
            });
    Waiting.until("rank 0", () -> Files.exists(directory.resolve("0.1")));
    Waiting.until("rank 1", () -> Files.exists(directory.resolve("1.1")));

    mesh.pause(world, 1);
    get(world.at(1).actors("nobody", String.class).ask(String.class, replyTo -> "").gather());
    long killed = world.procs().get(0).pid();
    mesh.kill(world, 0);
    Waiting.until("a new proc", () -> world.procs().get(0).pid() != killed);

    mesh.resume(world, 1);

    assertThat(get(job).values()).containsOnly(2);
  }

  @Test
  void aMapWaitsForItsOnlyRank(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("map").withShape("slot=1").withJvmProcs());
    mesh.pause(world, 0);

    CompletableFuture<List<Integer>> map =
        CompletableFuture.supplyAsync(
            () -> Compute.on(world).map(Stream.of(1, 2), (rank, item) -> 2 * item).toList(),
            task -> new Thread(task).start());
    get(world.actors("nobody", String.class).ask(String.class, replyTo -> "").gather());

    mesh.resume(world, 0);

    assertThat(get(map)).containsExactly(2, 4);
  }
}
