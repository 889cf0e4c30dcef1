package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static io.rankmesh.testing.Waiting.untilAsserted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@MeshTest(hosts = 2, settings = "mesh.history.sample-interval = 500ms")
class SharedJvmsTest {
  @Test
  @Tag("slow")
  @DisplayName("HA-34: the ranks of a host share a JVM, and each has its own output and stack")
  void runsTheRanksOfAHostInOneJvm(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("one").withShape("slot=3").withSharedJvms());
    SliceName all = SliceName.all(world.id());

    assertThat(pids(world))
        .containsOnly(pids(world).get(0))
        .doesNotContain(ProcessHandle.current().pid());

    Map<Integer, String> output = new ConcurrentHashMap<>();
    get(
        mesh.mesh()
            .admin()
            .output(
                all,
                0,
                true,
                event -> {
                  if (event instanceof RankOutput.Bytes some) {
                    output.merge(
                        some.proc().rank().value(),
                        new String(some.bytes(), UTF_8),
                        String::concat);
                  }
                }));
    get(Compute.on(world).execute(rank -> System.out.println("I am " + rank.index())));
    untilAsserted(() ->
        IntStream.range(0, 3)
            .forEach(rank ->
                assertThat(output.get(rank)).containsOnlyOnce("I am ").contains("I am " + rank)));

    untilAsserted( // the thread of a function outlasts its result
        () ->
            assertThat(
                    get(mesh.mesh().admin().stacks(SliceName.parse("one[slot=1..3]"))).activities())
                .extracting(activity -> activity.ranks())
                .containsExactly(RankSet.range(1, 3)));
    untilAsserted(() ->
        assertThat(get(mesh.mesh().admin().usage(world.id(), Optional.empty())).ranks())
            .anyMatch(usage ->
                usage.isShared()
                    && usage.ranks().size() == 3
                    && usage.values().containsKey(Measure.MEMORY))
            .anyMatch(usage -> !usage.isShared() && usage.values().containsKey(Measure.CPU)));
    get(world.stop());
  }

  @Test
  @Tag("faults")
  @DisplayName("HA-34: the exit of a JVM loses its ranks with one cause, and they restart together")
  void restartsTheRanksOfALostJvm(TestMesh mesh, @TempDir Path directory) {
    World world =
        mesh.world(WorldSpec.named("lost").withShape("slot=4").withSharedJvms(2).withRespawn());
    List<Long> before = pids(world);
    Queue<WorldEvent.ProcLost> losses = new ConcurrentLinkedQueue<>();
    get(
        mesh.mesh()
            .events(
                SnapshotFilter.world(world.id()),
                event -> {
                  if (event instanceof WorldEvent.ProcLost lost) {
                    losses.add(lost);
                  }
                }));

    List<Integer> restored =
        get(Compute.on(world)
                .withCheckpoints(directory)
                .run(rank -> {
                  if (rank.attempt() == 1) {
                    rank.checkpoint(10 + rank.index());
                    if (rank.index() == 3) {
                      System.exit(7);
                    }
                  }
                  rank.barrier();
                  return rank.restore(Integer.class).orElseThrow();
                }))
            .values();

    assertThat(restored).containsExactly(10, 11, 12, 13);
    assertThat(get(Compute.on(world).run(RankContext::localRank)).values())
        .containsExactly(0, 1, 2, 3);
    assertOnlyTheSecondJvmIsNew(before, pids(world));
    untilAsserted(
        () -> assertThat(losses).map(lost -> lost.proc().rank().value()).containsExactly(2, 3));
    assertThat(losses.stream().map(WorldEvent.ProcLost::health).distinct())
        .singleElement()
        .asString()
        .contains("code 7", "lost[3]");
    get(world.stop());
  }

  @Test
  @Tag("faults")
  @DisplayName("HA-34: a restart or move of a rank takes its whole JVM along")
  void restartsAndMovesAWholeJvm(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("moved").withShape("slot=4").withSharedJvms(2));
    List<Long> first = pids(world);
    SliceName last = SliceName.parse("moved[slot=3]");

    get(mesh.mesh().admin().restart(last));
    List<Long> second = pids(world);
    get(mesh.mesh().admin().move(last, Optional.empty()));

    assertOnlyTheSecondJvmIsNew(first, second);
    assertOnlyTheSecondJvmIsNew(second, pids(world));
    get(world.stop());
  }

  @Test
  @Tag("slow")
  @DisplayName("CO-7: many senders wait for a slow receiver, instead of filling its heap")
  void sendersWait(TestMesh mesh) {
    World world =
        mesh.world(WorldSpec.named("small").withShape("slot=8").withSharedJvms("-Xmx128m"));

    get(
        Compute.on(world)
            .execute(rank -> {
              for (int source = 1; source < rank.size(); source++) {
                for (int i = 0; i < 60; i++) {
                  if (rank.index() == 0) {
                    rank.receive(byte[].class, source);
                  } else if (rank.index() == source) {
                    rank.send(new byte[1 << 20], 0);
                  }
                }
              }
            }));
    RankProcedure neverReceives =
        rank -> {
          while (true) {
            rank.send(new byte[1 << 20], 0);
          }
        };
    assertThat(Failures.failureOf(Compute.on(world.at(0)).execute(neverReceives)))
        .hasMessageContainingAll("small[0] waits for small[0] in send(", "-Xmx");
    get(world.stop());
  }

  @Test
  @Tag("slow")
  @DisplayName("CO-7: a halo above the budget passes, and other jobs take no room from a job")
  void exchangesLargeMessages(TestMesh mesh, @TempDir Path directory) {
    World world =
        mesh.world(WorldSpec.named("halo").withShape("slot=3").withSharedJvms("-Xmx384m"));
    RankFunction<List<Integer>> halo = // each rank has room for 32 MiB
        rank -> {
          int next = (rank.index() + 1) % rank.size();
          int previous = (rank.index() + rank.size() - 1) % rank.size();
          rank.send(new byte[20 << 20], next, 1); // fills the pool
          byte[] own = new byte[20 << 20];
          own[0] = (byte) rank.index();
          int before = rank.sendReceive(own, next, byte[].class, previous)[0];
          int after = rank.sendReceive(own, previous, byte[].class, next)[0];
          rank.receive(byte[].class, previous, 1);
          return List.of(before, after);
        };
    assertThat(get(Compute.on(world).run(halo)).values())
        .containsExactly(List.of(2, 1), List.of(0, 2), List.of(1, 0));

    Path started = directory.resolve("started");
    var sleeper =
        Compute.on(world)
            .execute(rank -> {
              Files.writeString(started, "");
              Relaxation.block();
            });
    untilAsserted(() -> assertThat(started).exists());
    get(
        Compute.on(world)
            .execute(rank -> {
              for (int i = 0; i < 4; i++) {
                rank.send(new byte[4 << 20], (rank.index() + 1) % rank.size());
              }
              for (int i = 0; i < 4; i++) {
                rank.receive(byte[].class, (rank.index() + rank.size() - 1) % rank.size());
              }
            }));
    sleeper.cancel(true);
    get(world.stop());
  }

  @Test
  @DisplayName("HA-3: the ranks of a host have the local ranks from 0, also on a slice")
  void numbersTheRanksOfEachHost(TestMesh mesh) {
    World world = mesh.world(WorldSpec.named("local").withShape("host=2,slot=2"));

    assertThat(get(Compute.on(world).run(RankContext::localRank)).values())
        .containsExactly(0, 1, 0, 1);
    assertThat(get(Compute.on(world.slice("slot", 1)).run(RankContext::localRank)).values())
        .containsOnly(1);
    get(world.stop());
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "CO-22: shipped code, variables and properties are compared, but not -Xmx or secrets")
  void comparesWhatTheWorldGivesItsRanks(TestMesh mesh, @TempDir Path directory, @TempDir Path code)
      throws IOException {
    RankProcedure job = rank -> rank.checkpoint(1);
    WorldSpec spec = WorldSpec.named("given").withCode(code);
    World first =
        mesh.world(
            spec.withJvmProcs("-Xmx100m", "-Drate=1")
                .withVariable("SEED", "1")
                .withVariable("HF_TOKEN", "old"));
    get(Compute.on(first).withCheckpoints(directory).execute(job));
    get(first.stop());
    Files.writeString(code.resolve("resource"), "new");

    World second =
        mesh.world(
            spec.withJvmProcs("-Xmx200m", "-Drate=2")
                .withVariable("SEED", "2")
                .withVariable("HF_TOKEN", "new"));

    assertThat(Failures.failureOf(Compute.on(second).withCheckpoints(directory).execute(job)))
        .hasMessageContaining("in option -Drate, shipped %s/, variable SEED.", code.getFileName());
    get(second.stop());
  }

  private static void assertOnlyTheSecondJvmIsNew(List<Long> before, List<Long> after) {
    long jvm = after.get(2);
    assertThat(before).doesNotContain(jvm);
    assertThat(after).containsExactly(before.get(0), before.get(0), jvm, jvm);
  }

  private static List<Long> pids(World world) {
    return get(Compute.on(world).run(rank -> rank.allGather(ProcessHandle.current().pid()))).get(0);
  }
}
