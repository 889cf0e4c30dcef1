package io.rankmesh.internal.outputreader;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.RankOutput.Lost;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.internal.protocol.OutputSelection.OfRanks;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.internal.settings.ToleratedSilence;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class OutputScopeTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final WorldSnapshot WORLD =
      new WorldSnapshot(
          TRAIN,
          Shape.of(2),
          new WorldStatus.Live(),
          Labels.none(),
          List.of(host(0, "a"), host(1, "b")),
          List.of(proc(0), proc(1)),
          List.of());

  @Test
  @DisplayName("output that no host has is reported for the selected ranks, with the cause")
  void explainsMissingOutput() {
    Optional<FinishedWorld> finished =
        Optional.of(
            new FinishedWorld(
                "1",
                WORLD,
                FinishedWorld.Outcome.STOPPED,
                List.of(),
                WorldProblems.none(),
                Instant.EPOCH,
                Instant.EPOCH));
    String left = "its output is missing, because host b is no longer in the mesh";

    assertThat(causes(0, finished, List.of()))
        .containsExactly(
            "its output is missing, because host a was restarted or has discarded it", left);
    assertThat(causes(1, finished, List.of())).containsExactly(left);
    assertThat(causes(0, Optional.empty(), List.of(WORLD))).containsExactly(left);
  }

  @Test
  @DisplayName("the output of a lost host is reported, although the world no longer has it")
  void explainsTheOutputOfALostHost() {
    ProcHealth health = new ProcHealth.Expired(Optional.of("b"));
    WorldSnapshot world =
        WORLD
            .with(List.of(host(0, "a")), List.of(proc(0)), List.of())
            .with(
                RootCauses.of(
                    List.of(RankFailure.ofProc(TRAIN.proc(1), health, Instant.EPOCH, "b", 1))));

    assertThat(causes(0, Optional.empty(), List.of(world)))
        .containsExactly("its output is missing, because host b is no longer in the mesh");
  }

  @Test
  void selectsNoLaterWorldOfTheSameName() {
    OfRanks ofEarlier =
        new OfRanks(TRAIN, Optional.of(WorldUid.random()), RankSet.range(0, 2), 0, false);

    assertThat(new OutputScope(ofEarlier, Optional.empty()).filter().matches(WORLD)).isFalse();
  }

  @Test
  @DisplayName(
      "OU-1: `mesh run` waits for the last output of a silent host for the tolerated silence")
  void aReaderOutlastsTheToleratedSilence() {
    Config config = ConfigFactory.defaultReference();
    OutputScope scope = new OutputScope(new OutputSelection.OfReader("run"), Optional.empty());

    assertThat(scope.patience(ClientSettings.from(config)))
        .isGreaterThanOrEqualTo(ToleratedSilence.from(config));
  }

  private static List<String> causes(
      int firstRank, Optional<FinishedWorld> finished, List<WorldSnapshot> worlds) {
    SystemSnapshot state =
        new SystemSnapshot(
            worlds, List.of(), List.of(), "run", 1, Optional.of(List.of("a")), List.of());
    OutputScope scope =
        new OutputScope(
            new OfRanks(TRAIN, Optional.empty(), RankSet.range(firstRank, 2), 0, false), finished);
    return scope.lostUnlessReported(state).values().stream().map(Lost::why).toList();
  }

  private static HostInfo host(int rank, String node) {
    return new HostInfo(
        HostId.parse("hosttrain[" + rank + "]"), node, RankSet.range(rank, rank + 1));
  }

  private static ProcInfo proc(int rank) {
    return new ProcInfo(
        TRAIN.proc(rank),
        new Incarnation(1, 1),
        "jvm",
        1,
        new ProcAddress("akka://mesh@127.0.0.1:1/user/proc"),
        Labels.none(),
        new ProcHealth.Alive(),
        Optional.empty(),
        List.of());
  }
}
