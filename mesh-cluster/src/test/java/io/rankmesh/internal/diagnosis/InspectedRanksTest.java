package io.rankmesh.internal.diagnosis;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.MeshException;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A world with two hosts of four ranks each, of which 0, 1, 4 and 5 have joined, and a spare host.
 */
class InspectedRanksTest {
  private static final SystemSnapshot SYSTEM = system(Shape.parse("host=2,gpu=4"));

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "train[4]            | 4     |",
        "train[host=1]       | 4 5   | 6 7",
        "train[gpu=1+3]      | 1 5   | 3 7",
        "train[gpu=0..4:2]   | 0 4   | 2 6",
        "train[host=0,gpu=2] |       | 2",
      })
  void theWorldHasOnlyTheSelectedRanks(String where, String joined, String pending) {
    WorldSnapshot world = only(where, SYSTEM).worlds().get(0);

    assertThat(world.procs())
        .extracting(proc -> proc.proc().rank().toString())
        .containsExactly(words(joined));
    assertThat(world.pending())
        .allMatch(run -> run.count() == 1 && run.activity().equals("starting"))
        .extracting(run -> run.first().rank().toString())
        .containsExactly(words(pending));
    assertThat(world.hosts()).hasSize(3);
  }

  @Test
  void allRanksReturnTheWholeWorld() {
    assertThat(only("train", SYSTEM)).isEqualTo(SYSTEM);
    assertThat(withoutOtherHosts("train", answered(SYSTEM))).isEqualTo(answered(SYSTEM));
  }

  @Test
  @DisplayName(
      "SA-22: hosts without any of the selected ranks are skipped, unless their procs "
          + "are unknown")
  void hostsThatHaveNoneOfTheRanksAreLeftOut() {
    assertThat(hosts("train[host=0]")).containsExactly("hosttrain[0]", "hosttrain[2]");
    assertThat(hosts("train[5]")).containsExactly("hosttrain[1]", "hosttrain[2]");
    assertThat(hosts("train[gpu=1]"))
        .containsExactly("hosttrain[0]", "hosttrain[1]", "hosttrain[2]");
  }

  @Test
  void unknownRanksAreRefused() {
    assertThatThrownBy(() -> only("train[8]", SYSTEM))
        .isInstanceOf(MeshException.class)
        .hasMessage("world train: rank 8 is not in host=2,gpu=4");
    assertThatThrownBy(() -> only("train[rack=0]", SYSTEM))
        .isInstanceOf(MeshException.class)
        .hasMessage("world train: host=2,gpu=4 has no dimension rack");
    assertThatThrownBy(() -> only("train[3]", system(Shape.unknown())))
        .isInstanceOf(MeshException.class)
        .hasMessage("world train: it has not been created yet, so there is no train[3]");
  }

  private static List<String> hosts(String where) {
    return withoutOtherHosts(where, answered(only(where, SYSTEM))).system().worlds().stream()
        .flatMap(world -> world.hosts().stream())
        .map(host -> host.host().toString())
        .toList();
  }

  private static SystemSnapshot only(String where, SystemSnapshot system) {
    return Inspector.only(SliceName.parse(where), system, WorldSnapshot::hosts);
  }

  private static Inspection withoutOtherHosts(String where, Inspection all) {
    return Inspector.withoutOtherHosts(SliceName.parse(where), all);
  }

  /**
   * Returns an inspection in which the first two hosts list their procs, including those of another
   * world, and the third host does not answer.
   */
  private static Inspection answered(SystemSnapshot system) {
    ProcId other = new WorldId("other").proc(5);
    return new Inspection(
        system,
        Map.of(),
        Map.of("a", host("a", rank(0), rank(1), other), "b", host("b", rank(4), rank(5))),
        Duration.ofSeconds(2));
  }

  private static HostProcs host(String node, ProcId... procs) {
    return new HostProcs(
        node,
        100,
        Stream.of(procs)
            .map(proc ->
                new HostProcs.HostProc(
                    new ProcIncarnation(proc, 1), ChildState.READY, 100, Duration.ofSeconds(8), ""))
            .toList());
  }

  private static SystemSnapshot system(Shape shape) {
    List<ProcInfo> procs =
        IntStream.of(0, 1, 4, 5).mapToObj(rank -> Events.proc(rank, 1, ALIVE)).toList();
    WorldSnapshot train =
        new WorldSnapshot(
            TRAIN,
            shape,
            new WorldStatus.Live(),
            Labels.none(),
            List.of(host(0, "a"), host(1, "b"), host(2, "c")),
            procs,
            List.of(
                new PendingRanks(rank(2), 2, "starting"),
                new PendingRanks(rank(6), 2, "starting")));
    return new SystemSnapshot(List.of(train), List.of(), "run", 1);
  }

  private static HostInfo host(int index, String node) {
    return new HostInfo(HostId.of(TRAIN, index), node, RankSet.none());
  }

  private static String[] words(String text) {
    return text == null ? new String[0] : text.split(" ");
  }
}
