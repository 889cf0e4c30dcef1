package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work that takes much longer than the requests for its result. */
@MeshTest(settings = "mesh.client.advanced.poll-timeout = 50ms")
class LongJobTest {
  private static <T> T afterManyPolls(T value) {
    get(AwakeClock.after(Duration.ofMillis(500)));
    return value;
  }

  @Test
  void aJobHasNoTimeLimit(TestMesh mesh, @TempDir Path directory) {
    Compute compute = Compute.on(mesh.world("slot=2")).withCheckpoints(directory.resolve("job"));

    assertThat(
            get(compute.run(rank -> {
              assertThat(rank.lastCheckpoint()).as("a second attempt").isEmpty();
              rank.checkpoint(afterManyPolls("state"));
              return afterManyPolls(rank.index());
            }))
                .values())
        .containsExactly(0, 1);
  }

  @Test
  void aTaskHasNoTimeLimit(TestMesh mesh) {
    try (Stream<Integer> results =
        Compute.on(mesh.world("slot=2"))
            .map(Stream.of(1, 2), (rank, item) -> afterManyPolls(item))) {
      assertThat(results).containsExactly(1, 2);
    }
  }
}
