package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that the code in the guides equals the code that these tests run. */
class GuidesTest {
  @Test
  void examplesEqualTheTestedCode() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/use-actors.md",
        source("Ring.java"),
        source("Counter.java"),
        source("SlicesExample.java"),
        source("StatusRepliesTest.java"),
        source("OwnerExample.java"),
        source("RespawnExample.java"));
    Documentation.assertJavaIsPartOf("docs/how-to/move-data.md", source("DataExample.java"));
    Documentation.assertJavaIsPartOf("docs/how-to/run-programs.md", source("ProgramsExample.java"));
  }

  private static Path source(String file) {
    return Path.of("src/test/java/io/rankmesh", file);
  }

  @Test
  void slicesCastsAndAnswersMatchTheGuide() {
    try (LocalMesh local = LocalMesh.start(Counter.TYPE)) {
      WorldSpec spec =
          WorldSpec.named("count").withShape("rack=2,host=2,gpu=4").withProcsPerHost(16);
      SlicesExample example = new SlicesExample();

      List<Object> results = example.run(Waiting.get(local.mesh().createWorld(spec)));

      Long[] totals = {1L, 1L, 101L, 1L, 1L, 1L, 1L, 1L, 1L, 1L, 11L, 1L, 1L, 1L, 11L, 1L};
      long sum = Arrays.stream(totals).mapToLong(Long::longValue).sum();
      assertThat(results)
          .containsExactly(
              "10 is rack=0,host=0,gpu=0",
              List.of("10 is rack=0,host=0,gpu=0", "14 is rack=0,host=1,gpu=0"),
              List.of(totals),
              sum,
              101L);
      assertThat(example.log).hasSize(16).contains("5: 1", "14: 11");
    }
  }

  @Test
  void ownershipMatchesTheGuide() {
    try (LocalMesh local = LocalMesh.start(Counter.TYPE)) {
      WorldSpec spec = WorldSpec.named("owned").withShape("slot=4").withProcsPerHost(4);
      OwnerExample example = new OwnerExample();

      assertThat(example.run(Waiting.get(local.mesh().createWorld(spec))))
          .containsExactly(
              "ranks 0-2 Running, rank 3 Stopped", "ranks 0-2 stopped, rank 3 was not running");
      assertThat(example.log).isEmpty();
    }
  }

  @Test
  void programsExitAsDescribed() {
    try (LocalMesh local = LocalMesh.start()) {
      assertThat(ProgramsExample.run(local.mesh())).containsExactly(0, 0, 0);
    }
  }

  @Test
  void restartsMatchTheGuide() {
    try (LocalMesh local = LocalMesh.start(Counter.TYPE)) {
      RespawnExample example = new RespawnExample();
      ActorMesh<Counter.Message> counters = example.run(local.mesh(), Map.of(2, 100L));
      counters.cast(new Counter.Add(1));
      Waiting.get(counters.ask(Long.class, Counter.Total::new).barrier()); // all have received it
      counters = counters.withReturnHandler(back -> example.log.add("returned"));

      World world = Waiting.get(local.mesh().world(new WorldId("sturdy")));
      LostProcs.end(local.system(), world.procs().get(2));

      assertThat(Waiting.present("event", () -> Optional.ofNullable(example.log.poll())))
          .isEqualTo("lost 2");
      assertThat(Waiting.present("event", () -> Optional.ofNullable(example.log.poll())))
          .isEqualTo("back 2");
      counters.cast(new Counter.Add(10));
      assertThat(
              Waiting.get(counters.ask(Long.class, Counter.Total::new).gather())
                  .valuesOrThrow()
                  .values())
          .containsExactly(11L, 11L, 110L, 11L);
      assertThat(example.log).isEmpty();
    }
  }
}
