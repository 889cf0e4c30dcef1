package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotsTest {
  private static final Labels GPU = Labels.of("kind", "gpu");
  private static final Labels CPU = Labels.of("kind", "cpu");

  private final Scene scene = new Scene();

  @Test
  @DisplayName("SA-8: procs have the labels of their world's request and can be selected by them")
  void procsHaveLabelsOfTheRequest() {
    Scene labelled = new Scene();
    labelled.hostsArrive(HOST_A);
    labelled.createWorld(world(TRAIN).ranks(1).procLabels(Labels.of("gpu", "a100")));
    labelled.allRanksJoin(TRAIN);

    assertThat(labelled.snapshot(TRAIN).procs().get(0).labels())
        .isEqualTo(Labels.of("gpu", "a100"));
    SnapshotFilter other = new SnapshotFilter(List.of(), Labels.none(), Labels.of("gpu", "h100"));
    assertThat(labelled.worlds.snapshot(other).get(0).procs()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "RATE, true",
    "MAX_TOKENS, true",
    "DB_PASSWORD, false",
    "my.secret.file, false",
    "CREDENTIALS, false",
    "HF_TOKEN, false",
    "API_KEY, false",
    "ACCESS_KEY, false",
    "privateKey, false"
  })
  @DisplayName("CO-22: a snapshot has digests of variables and properties, but none of a secret")
  void hasNoDigestOfASecret(String name, boolean isCompared) {
    Map<String, String> first = inputs(TRAIN, name, "first");
    Map<String, String> second = inputs(EVAL, name, "second");

    assertThat(scene.snapshot(TRAIN).toString()).doesNotContain("first");
    assertThat(first)
        .containsOnlyKeys("variable " + name, "option -D" + name, "shipped a", "file a");
    for (String input : List.of("variable " + name, "option -D" + name)) {
      assertThat(first.get(input).equals(second.get(input))).as(input).isNotEqualTo(isCompared);
    }
  }

  private Map<String, String> inputs(WorldId world, String name, String value) {
    var files = List.of(new CodeJar("a", "a".repeat(64), 1));
    Environment jvm =
        new Environment.Jvm(
            List.of("-Xmx1g", "-D" + name + "=" + value),
            files,
            Optional.empty(),
            Map.of(name, value),
            files,
            /* procsPerJvm= */ 1);
    scene.createWorld(world(world).ranks(1).running(jvm));
    return scene.snapshot(world).inputs();
  }

  @Test
  @DisplayName("SA-8: worlds are ordered by name and can be selected by id")
  void worldsAreSelectedById() {
    scene.createWorld(world(TRAIN).ranks(1));
    scene.createWorld(world(EVAL).ranks(1));
    scene.createWorld(world(new WorldId("a")).ranks(1));

    assertThat(worlds(SnapshotFilter.all())).containsExactly(new WorldId("a"), EVAL, TRAIN);
    assertThat(
            worlds(
                new SnapshotFilter(
                    List.of(TRAIN, new WorldId("a"), new WorldId("unknown")),
                    Labels.none(),
                    Labels.none())))
        .containsExactly(new WorldId("a"), TRAIN);
    assertThat(worlds(SnapshotFilter.world(new WorldId("unknown")))).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-8: a world matches if it has all given labels; a world that awaits its creation has "
          + "none")
  void worldsAreSelectedByLabels() {
    scene.createWorld(world(TRAIN).ranks(1).labels(GPU.with("team", "a")));
    scene.createWorld(world(EVAL).ranks(1).labels(CPU.with("team", "a")));
    scene.hostArrives(dedicatedHost(HOST_A, new WorldId("later"), /* hostRank= */ 0));

    assertThat(worlds(worldLabels(Labels.of("team", "a")))).containsExactly(EVAL, TRAIN);
    assertThat(worlds(worldLabels(GPU.with("team", "a")))).containsExactly(TRAIN);
    assertThat(worlds(worldLabels(Labels.of("team", "b")))).isEmpty();
    assertThat(worlds(worldLabels(Labels.none()))).hasSize(3);
    assertThat(scene.snapshot(TRAIN).labels()).isEqualTo(GPU.with("team", "a"));
  }

  @Test
  @DisplayName("SA-8: a snapshot skips only the procs that do not match")
  void procsThatDoNotMatchAreSkipped() {
    scene.createWorld(world(TRAIN).ranks(4).perHost(1));
    procJoinsWith(TRAIN_0, GPU);
    procJoinsWith(TRAIN_1, CPU);
    procJoinsWith(TRAIN_2, GPU.with("rack", "1"));

    assertThat(procsWith(GPU)).containsExactly(TRAIN_0, TRAIN_2);
    assertThat(procsWith(Labels.none())).containsExactly(TRAIN_0, TRAIN_1, TRAIN_2);
    assertThat(procsWith(Labels.of("rack", "2"))).isEmpty();
  }

  @Test
  @DisplayName("SA-8: a snapshot contains the labels and the health of each proc")
  void procsShowLabelsAndHealth() {
    scene.createWorld(world(TRAIN).ranks(1));
    procJoinsWith(TRAIN_0, GPU);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));

    assertThat(scene.snapshot(TRAIN).procs())
        .singleElement()
        .satisfies(proc -> {
          assertThat(proc.labels()).isEqualTo(GPU);
          assertThat(proc.health()).isEqualTo(new ProcHealth.Unreachable());
        });
  }

  @Test
  @DisplayName("SA-8: ranks and hosts are ordered numerically, with rank 2 before rank 10")
  void ranksAndHostsAreOrderedNumerically() {
    scene.createWorld(world(TRAIN).ranks(12).perHost(1));
    for (int rank : new int[] {10, 2, 11, 0}) {
      procJoinsWith(TRAIN.proc(rank), GPU);
      scene.hostArrives(dedicatedHost("dedicated-" + rank, TRAIN, rank));
    }

    assertThat(procsWith(Labels.none()))
        .extracting(proc -> proc.rank().value())
        .containsExactly(0, 2, 10, 11);
    assertThat(scene.snapshot(TRAIN).hosts())
        .extracting(HostInfo::host)
        .containsExactly(
            HostId.of(TRAIN, 0), HostId.of(TRAIN, 2), HostId.of(TRAIN, 10), HostId.of(TRAIN, 11));
  }

  @Test
  @DisplayName("SA-22: a snapshot contains the state of each rank that has not joined")
  void pendingRanksHaveAState() {
    scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0));
    scene.hostArrives(dedicatedHost("dedicated-1", TRAIN, /* hostRank= */ 1));
    scene.createWorld(world(TRAIN).ranks(7).perHost(3));
    procJoinsWith(TRAIN_0, GPU);
    scene
        .worlds
        .procs()
        .started(TRAIN_1, scene.incarnationOf(TRAIN_1), "dedicated-0", /* pid= */ 4711);
    scene.procExits(TRAIN_2, exitCode(3));
    scene.nodeIsRemoved("dedicated-1");

    assertThat(scene.snapshot(TRAIN).pending())
        .extracting(PendingRanks::toString)
        .containsExactly(
            "train[1]: started as pid 4711 on dedicated-0, not joined yet",
            "train[2]: lost before it joined: it exited with code 3",
            "train[3] to train[5]: lost before it joined: it was on host dedicated-1, which was removed from the"
                + " cluster",
            "train[6]: waiting for a host");
  }

  @Test
  @DisplayName(
      "SA-22: a scheduled rank names its host, and a late start report does not affect a "
          + "joined rank")
  void aScheduledRankNamesItsHost() {
    scene.hostArrives(dedicatedHost("dedicated-0", TRAIN, /* hostRank= */ 0));
    scene.createWorld(world(TRAIN).ranks(1));
    assertThat(scene.snapshot(TRAIN).pending().get(0).activity())
        .isEqualTo("scheduled on dedicated-0, no process reported yet");

    procJoinsWith(TRAIN_0, GPU);
    scene
        .worlds
        .procs()
        .started(TRAIN_0, scene.incarnationOf(TRAIN_0), "dedicated-0", /* pid= */ 4711);
    assertThat(scene.snapshot(TRAIN).pending()).isEmpty();
    assertThat(scene.snapshot(TRAIN).procs()).hasSize(1);
  }

  @Test
  @DisplayName("SA-22: two billion ranks that wait for a host are one entry")
  void veryManyPendingRanksAreOneEntry() {
    scene.createWorld(world(TRAIN).ranks(Integer.MAX_VALUE).perHost(1));
    scene.procJoinsAs(TRAIN.proc(1_000_000), /* incarnation= */ 7);

    assertThat(scene.snapshot(TRAIN).pending())
        .containsExactly(
            new PendingRanks(TRAIN_0, 1_000_000, "waiting for a host"),
            new PendingRanks(
                TRAIN.proc(1_000_001), Integer.MAX_VALUE - 1_000_001, "waiting for a host"));
  }

  @Test
  @DisplayName("SA-8: ranks that have not joined are shown for any filter by proc labels")
  void pendingRanksAreNotFiltered() {
    scene.createWorld(world(TRAIN).ranks(2).perHost(1));
    procJoinsWith(TRAIN_0, GPU);

    WorldSnapshot world =
        scene.worlds.snapshot(new SnapshotFilter(List.of(), Labels.none(), CPU)).get(0);
    assertThat(world.procs()).isEmpty();
    assertThat(world.pending()).extracting(PendingRanks::first).containsExactly(TRAIN_1);
  }

  @Test
  @DisplayName("SA-8: a snapshot of all worlds lists the idle hosts")
  void namesIdleHosts() {
    scene.hostsArrive(HOST_B, HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    assertThat(scene.worlds.idleHosts(SnapshotFilter.all())).containsExactly(HOST_B);
    assertThat(scene.worlds.idleHosts(SnapshotFilter.world(TRAIN))).isEmpty();

    scene.requestStop(TRAIN);
    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.worlds.idleHosts(SnapshotFilter.all())).containsExactly(HOST_A, HOST_B);
  }

  private void procJoinsWith(ProcId proc, Labels labels) {
    scene.procJoins(
        new JoinRequest(
            proc,
            new Incarnation(scene.incarnationOf(proc), 1),
            ownNode(proc),
            1,
            Given.address(proc, /* incarnation= */ 1),
            labels,
            ProcLifecycle.MANAGED_BY_SYSTEM));
  }

  private List<ProcId> procsWith(Labels labels) {
    return scene
        .worlds
        .snapshot(new SnapshotFilter(List.of(), Labels.none(), labels))
        .get(0)
        .procs()
        .stream()
        .map(ProcInfo::proc)
        .toList();
  }

  private static SnapshotFilter worldLabels(Labels labels) {
    return new SnapshotFilter(List.of(), labels, Labels.none());
  }

  private List<WorldId> worlds(SnapshotFilter filter) {
    return scene.worlds.snapshot(filter).stream().map(WorldSnapshot::world).toList();
  }
}
