package io.rankmesh.internal.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.NodeVersion;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.system.StopReply.Stopped;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessagePartsTest {
  /** The default maximum size of a message in Artery. */
  private static final int FRAME_BYTES = 256 * 1024;

  private static final ActorTestKit KIT = TestKits.create();
  private static final WorldId TRAIN = new WorldId("train");

  @AfterAll
  static void stopAll() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2_000, 10_000})
  @DisplayName("SA-16: a stop result of any size is sent in parts that fit into a frame")
  void partsOfAnOutcomeFitAFrame(int procs) {
    ShutdownReport whole =
        new ShutdownReport(
            List.of(TRAIN),
            IntStream.range(0, procs).mapToObj(TRAIN::proc).<MeshName>map(proc -> proc).toList(),
            IntStream.range(0, procs).mapToObj(r -> TRAIN.proc(r).actor("trainer", 0)).toList(),
            List.of(),
            IntStream.range(0, procs).mapToObj(MessagePartsTest::end).toList(),
            IntStream.range(0, procs).mapToObj(rank -> "proc " + rank + " on host").toList());
    List<Stopped> parts = MessageParts.of(whole);

    assertThat(ShutdownReport.join(parts.stream().map(Stopped::report).toList())).isEqualTo(whole);
    assertThat(parts.subList(0, parts.size() - 1)).noneMatch(Stopped::last);
    assertThat(parts.get(parts.size() - 1).last()).isTrue();
    assertThat(sizes(parts)).allMatch(size -> size < FRAME_BYTES);
    assertThat(parts).hasSizeLessThan(2 + procs / 200);
  }

  private static ProcTermination end(int rank) {
    ProcExit.Outcome outcome = new ProcExit.Outcome.NotStarted("no such program, says the host");
    return new ProcTermination(TRAIN.proc(rank), outcome, Step.TERMINATED);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 50_000})
  @DisplayName(
      "RT-7: the end of a world with any number of nodes is sent in parts that fit into a frame")
  void partsOfAnUnbindFitAFrame(int nodes) {
    Set<Long> ended =
        LongStream.range(0, nodes).mapToObj(i -> Long.MIN_VALUE + i).collect(Collectors.toSet());
    Set<Long> removed =
        LongStream.range(0, nodes / 2)
            .mapToObj(i -> Long.MAX_VALUE - i)
            .collect(Collectors.toSet());
    List<Unbind> parts = MessageParts.of(new Unbind(new Epoch(7), TRAIN, ended, removed));

    Set<Long> received = new HashSet<>();
    Set<Long> receivedRemoved = new HashSet<>();
    parts.forEach(part -> received.addAll(part.ended()));
    parts.forEach(part -> receivedRemoved.addAll(part.removed()));
    assertThat(received).isEqualTo(ended);
    assertThat(receivedRemoved).isEqualTo(removed);
    assertThat(parts)
        .hasSizeLessThan(2 + nodes / 1_000)
        .allMatch(part -> part.prefix().equals(TRAIN));
    assertThat(sizes(parts)).allMatch(size -> size < FRAME_BYTES);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 100, 500, 5_000})
  @DisplayName(
      "SA-8: a snapshot of any size is sent in parts that fit into a frame and can be combined")
  void partsOfASnapshotFitAFrame(int procs) {
    List<WorldSnapshot> worlds =
        List.of(
            world("a", procs, 0), world("empty", 0, 0), world("b", procs, 50), world("c", 3, 1));
    List<String> idle =
        IntStream.range(0, procs).mapToObj(i -> "akka://mesh@10.20.30.50:" + i).toList();
    Optional<List<NodeVersion>> nodes =
        Optional.of(idle.stream().map(node -> new NodeVersion(node, false, "0.1.0")).toList());
    List<SystemSnapshot> parts = MessageParts.of(worlds, idle, nodes, "run-1", 1);

    assertThat(SystemSnapshot.join(parts))
        .isEqualTo(new SystemSnapshot(worlds, idle, "run-1", 1, true, nodes));
    assertThat(parts.subList(0, parts.size() - 1)).noneMatch(SystemSnapshot::last);
    assertThat(parts.get(parts.size() - 1).last()).isTrue();
    assertThat(sizes(parts)).allMatch(size -> size < FRAME_BYTES);
    assertThat(parts.size() == 1).as("one part if that is enough").isEqualTo(procs <= 1);
  }

  private static List<Integer> sizes(List<?> parts) {
    Serialization serialization = SerializationExtension.get(KIT.system());
    return parts.stream().map(part -> serialization.serialize(part).get().length).toList();
  }

  private static List<FailedActor> failed(WorldId world, int rank) {
    return IntStream.range(0, rank % 3 == 0 ? ProcInfo.MAX_FAILED : 0)
        .mapToObj(
            i ->
                new FailedActor(
                    world.proc(rank).actor("bad" + i, 0), "x".repeat(300), Instant.EPOCH))
        .toList();
  }

  private static WorldSnapshot world(String name, int procs, int stderrLines) {
    WorldId id = new WorldId(name);
    ProcExit exit =
        new ProcExit(
            new ProcExit.Outcome.Exited(1),
            Collections.nCopies(stderrLines, "java.lang.OutOfMemoryError: Java heap space"));
    ProcHealth health = stderrLines == 0 ? new ProcHealth.Alive() : new ProcHealth.Exited(exit);
    List<HostInfo> hosts = new ArrayList<>();
    List<ProcInfo> infos = new ArrayList<>();
    List<PendingRanks> pending = new ArrayList<>();
    IntStream.range(0, procs)
        .forEach(
            rank -> {
              String node = "akka://mesh@10.20.30.40:" + (20_000 + rank);
              hosts.add(new HostInfo(HostId.of(id, rank), node, RankSet.none()));
              infos.add(
                  new ProcInfo(
                      id.proc(rank),
                      new Incarnation(1_795_262_400_000L, -rank),
                      node,
                      rank,
                      new ProcAddress(node + "/system/mesh-proc#123456789"),
                      Labels.of("zone", "z" + rank % 7),
                      health,
                      Optional.of("actor train[0].bad[0] failed: java.lang.Exception"),
                      failed(id, rank)));
              pending.add(new PendingRanks(id.proc(rank), 1, "scheduled on " + node));
            });
    return new WorldSnapshot(
        id,
        Shape.of(Math.max(1, procs)),
        new WorldStatus.Live(),
        Labels.of("team", "a"),
        hosts,
        infos,
        pending);
  }
}
