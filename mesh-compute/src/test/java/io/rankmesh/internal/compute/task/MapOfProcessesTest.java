package io.rankmesh.internal.compute.task;

import static io.rankmesh.internal.compute.task.MapTest.error;
import static io.rankmesh.internal.compute.task.MapTest.items;
import static io.rankmesh.internal.compute.task.MapTest.start;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.RankException;
import io.rankmesh.compute.RankLocal;
import io.rankmesh.compute.TaskResult;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("faults")
@MeshTest
class MapOfProcessesTest {
  private static final int POISON = 1234;

  @Test
  @DisplayName("an item that ends its JVM fails alone, and restarted JVMs are used")
  void failsAnItemThatEndsItsProcess(TestMesh mesh) {
    World world =
        mesh.world(WorldSpec.named("poison").withShape("slot=2").withJvmProcs().withRespawn());

    List<TaskResult<Integer>> results =
        new ArrayList<>(get(start(world, items(2000), (rank, item) -> exitAtPoison(item))));

    assertThat(error(results.remove(POISON)))
        .isInstanceOf(RankException.class)
        .hasMessageStartingWith("item 1234 has lost its rank 3 times");
    assertThat(results)
        .map(TaskResult::orThrow)
        .isEqualTo(items(2000).stream().filter(item -> item != POISON).toList());
    get(world.stop());
  }

  @Test
  void failsIfAnInitializerDoesNotFitIntoTheHeapOfItsRank(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("small").withJvmProcs("-Xmx64m"));
    byte[] table = new byte[80 << 20];
    RankLocal<byte[]> shared = RankLocal.of(rank -> table);

    assertThatThrownBy(() -> get(Compute.on(world).run(rank -> shared.get(rank).length)))
        .hasMessageContaining("heap");
    get(world.stop());
  }

  @Test
  void largeCapturedValuesAndResultsNeedNoSettings(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("large").withShape("slot=2").withJvmProcs());
    byte[] data = new byte[32 << 20];
    new Random(1).nextBytes(data);

    List<byte[]> returned = get(Compute.on(world).run(rank -> data)).values();
    List<TaskResult<byte[]>> mapped = get(start(world, items(2), (rank, item) -> data));

    assertThat(returned).hasSize(2).allMatch(result -> Arrays.equals(result, data));
    assertThat(mapped).hasSize(2).allMatch(result -> Arrays.equals(result.orThrow(), data));
    get(world.stop());
  }

  private static int exitAtPoison(int item) {
    if (item == POISON) {
      System.exit(3);
    }
    return item;
  }
}
