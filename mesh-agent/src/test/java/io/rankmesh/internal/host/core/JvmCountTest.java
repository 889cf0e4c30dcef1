package io.rankmesh.internal.host.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.topology.ProcId.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The number of JVMs among which a host divides its memory, for worlds of 10 ranks, 4 per host. */
class JvmCountTest {
  private final ChildTable table = new ChildTable(100);
  private boolean hasAllHosts;

  @Test
  @DisplayName("JVMs that arrive one by one, as in a drain, leave room for the others")
  void theFirstJvmLeavesRoom() {
    assertThat(IntStream.range(0, 4).map(rank -> begin("train", 1, rank))).containsOnly(4);
  }

  @Test
  void aSharedJvmCountsOnce() {
    assertThat(begin("train", 2, 0, 1)).isEqualTo(2);
    assertThat(begin("train", 2, 2, 3)).isEqualTo(2);
  }

  @Test
  void theJvmsOfOtherWorldsCount() {
    assertThat(begin("train", Integer.MAX_VALUE, 0, 1, 2, 3)).isEqualTo(1);
    assertThat(begin("serve", 1, 0)).isEqualTo(5);
  }

  @Test
  void ranksThatBeginApartCountAsTwoJvms() {
    begin("train", Integer.MAX_VALUE, 0, 1, 2);
    assertThat(begin("train", Integer.MAX_VALUE, 9)).isEqualTo(2);
  }

  @Test
  void theJvmsOfOtherHostsOnThisMachineCount() {
    hasAllHosts = true;
    assertThat(begin("train", Integer.MAX_VALUE, 8, 9)).isEqualTo(3);
  }

  private int begin(String world, int procsPerJvm, int... ranks) {
    Environment jvm = new Environment.Jvm(List.of()).withProcsPerJvm(procsPerJvm);
    List<Launch> launches =
        IntStream.of(ranks)
            .mapToObj(rank -> new ProcIncarnation(new WorldId(world).proc(rank), 1))
            .map(proc -> Launches.of(proc, jvm, 10, 4))
            .toList();
    launches.forEach(launch -> table.begin(launch, Instant.EPOCH));
    table.divide(launches);
    return table.countJvms(launches.get(0), hasAllHosts);
  }
}
