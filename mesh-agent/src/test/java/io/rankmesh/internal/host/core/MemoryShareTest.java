package io.rankmesh.internal.host.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How a host divides its memory, for worlds of 10 ranks, 4 per host. */
class MemoryShareTest {
  private final ChildTable table = new ChildTable(100);
  private boolean hasAllHosts;
  private Optional<Long> chosenHeap = Optional.empty();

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
  void allWorldsTogetherFitIntoTheMemory() {
    List<MemoryShare> shares =
        IntStream.range(0, 12).mapToObj(world -> share("w" + world, 4, 0, 1, 2, 3)).toList();

    assertThat(shares.get(0).heapBytes()).isEqualTo(12L << 30);
    assertThat(shares.get(5).shortage()).isEmpty();
    assertThat(
            shares.stream()
                .filter(share -> share.shortage().isEmpty())
                .mapToLong(MemoryShare::bytes)
                .sum())
        .isLessThan(18L << 30);
    assertThat(shares.get(11).shortage().orElseThrow()).contains("other worlds", "24576 MiB");
  }

  @Test
  void aWorldKeepsItsHeapWhenOthersArrive() {
    MemoryShare first = share("train", 1, 0);
    share("serve", 1, 0);

    assertThat(share("train", 1, 1)).isEqualTo(first);
  }

  @Test
  void aChosenHeapCountsUntilItsJvmHasExited() {
    chosenHeap = Optional.of(20L << 30);
    assertThat(share("train", 4, 0).shortage()).isEmpty();
    chosenHeap = Optional.empty();
    assertThat(share("serve", 4, 0).shortage()).isPresent();

    table.exited(
        new ProcIncarnation(new WorldId("train").proc(0), 1),
        new ProcExit(new ProcExit.Outcome.Exited(0), List.of()));

    assertThat(share("eval", 4, 0).heapBytes()).isEqualTo(12L << 30);
  }

  @Test
  @DisplayName("in a small container, heaps leave room for the rest of each JVM, or are refused")
  void leavesRoomForTheOverhead() {
    assertThat(MemoryShare.of(4, 2L << 30, List.of()))
        .isEqualTo(new MemoryShare(4, 134L << 20, Optional.empty()));
    assertThat(MemoryShare.of(8, 2L << 30, List.of()).shortage().orElseThrow())
        .contains("8 JVMs", "328 MiB", "2048 MiB", "withSharedJvms()");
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
    return share(world, procsPerJvm, ranks).jvms();
  }

  private MemoryShare share(String world, int procsPerJvm, int... ranks) {
    Environment jvm = new Environment.Jvm(List.of()).withProcsPerJvm(procsPerJvm);
    List<Launch> launches =
        IntStream.of(ranks)
            .mapToObj(rank -> new ProcIncarnation(new WorldId(world).proc(rank), 1))
            .map(proc -> Launches.of(proc, jvm, 10, 4))
            .toList();
    launches.forEach(launch -> table.begin(launch, Instant.EPOCH));
    table.divide(launches);
    return table.shareMemory(launches.get(0), hasAllHosts, 24L << 30, chosenHeap);
  }
}
