package io.rankmesh.it.cluster;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.AsyncCommunicator;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import io.rankmesh.internal.view.StacksView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.SliceName;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code mesh stacks} shows when rank 2 does not enter a collective. */
@Tag("faults")
@MeshTest(
    hosts = 2,
    settings = {
      "mesh.client.inspect-timeout = 5s",
      // The suspended rank must outlast any number of inspections.
      "akka.cluster.failure-detector.acceptable-heartbeat-pause = 1h",
      "mesh.link.delivery-timeout = 1h"
    })
class HangingJobIT {
  private static final ActorType<Start, String> PEER =
      ActorType.of("peer", Start.class, String.class, HangingJobIT::peer);

  private static final String ALL_REDUCE = "allReduce(float[1000], SUM)";
  private static final int CULPRIT = 2;

  private static TestMesh mesh;

  record Start() implements MeshSerializable {}

  /** A wait is reported after a second, which these worlds spend together. */
  @BeforeAll
  static void hang(TestMesh started) {
    mesh = started;
    startJob(world("train"));
    get(mesh.world(world("peers")).spawn("peer", PEER, "")).cast(new Start());
  }

  private static WorldSpec world(String name) {
    return WorldSpec.named(name).withShape("host=2,slot=2");
  }

  private static World startJob(WorldSpec spec) {
    World world = mesh.world(spec);
    var _ = Compute.on(world).execute(HangingJobIT::train);
    return world;
  }

  private static void train(RankContext rank) throws InterruptedException {
    for (int step = 1; step <= 17; step++) {
      if (step == 17 && rank.index() == CULPRIT) {
        new CountDownLatch(1).await();
      }
      rank.allReduce(new float[1000], Op.SUM);
    }
  }

  private static Behavior<Start> peer(SpawnContext spawn, String unused) {
    return Behaviors.setup(context -> {
      AsyncCommunicator peers = AsyncCommunicator.open(context.getSystem(), spawn, "sums");
      return Behaviors.receiveMessage(start -> {
        if (spawn.rank() != CULPRIT) {
          var ignored = peers.allReduce(new float[1000], Op.SUM);
        }
        return Behaviors.same();
      });
    });
  }

  /** Returns the report with T for each time. */
  private static String report(String name) {
    SliceName all = SliceName.all(world(name).id());
    String text = TextRenderer.stacks(StacksView.of(get(mesh.mesh().admin().stacks(all))), false);
    return text.replaceAll("\\d+ s\\b|\\d+m( \\d+s)?\\b", "T")
        .replace("T to T", "T")
        .replaceAll("\\.job[\\w-]*", ".job");
  }

  private static List<String> entries(String report) {
    return report.lines().filter(line -> line.matches("\\d+ rank.*")).toList();
  }

  private static void assertRankTwoHoldsUp(String world) {
    String report = report(world);
    assertThat(entries(report))
        .containsExactly(
            "1 rank   %s[2].job: waiting for T with its function, has not entered %s, collective 17"
                .formatted(world, ALL_REDUCE),
            "3 ranks  %s[0-1, 3].job: waiting for T in %s for rank 2".formatted(world, ALL_REDUCE));
    assertThat(report)
        .containsSubsequence("HangingJobIT.train(", "3 ranks", ".allReduce(", "HangingJobIT.train(")
        .doesNotContain("mesh-blocking", "replied");
  }

  @Test
  @DisplayName("the rank of a job that has not entered comes first, and all have their frames")
  void namesTheRankOfAJob() {
    Waiting.untilAsserted(() -> assertRankTwoHoldsUp("train"));
  }

  @Test
  @DisplayName("actors wait in a collective although their handlers have returned")
  void namesAnIdleActor() {
    Waiting.untilAsserted(() ->
        assertThat(entries(report("peers")))
            .containsExactly(
                "1 rank   peers[2].peer: idle, last message Start T ago, has not entered "
                    + ALL_REDUCE
                    + ", collective 1",
                "3 ranks  peers[0-1, 3].peer: waiting for T in " + ALL_REDUCE + " for rank 2"));
  }

  @Test
  @Tag("nightly")
  @DisplayName("a JVM rank that has not entered is named, even when it is suspended")
  void namesAJvmRank() {
    World world = startJob(world("jvm").withJvmProcs());
    Waiting.untilAsserted(() -> assertRankTwoHoldsUp("jvm"));

    mesh.pause(world, CULPRIT);
    try {
      Waiting.untilAsserted(() ->
          assertThat(entries(report("jvm")).get(0))
              .startsWith("1 rank   jvm[2]: does not respond")
              .endsWith("has not entered " + ALL_REDUCE + ", collective 17"));
    } finally {
      mesh.resume(world, CULPRIT);
    }
  }
}
