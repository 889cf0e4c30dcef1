package io.rankmesh.it.cluster;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.it.Client;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.cluster.CastCounter.First;
import io.rankmesh.it.cluster.CastCounter.Message;
import io.rankmesh.it.cluster.CastCounter.Next;
import io.rankmesh.it.cluster.CastCounter.Numbered;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Processes;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Worlds from creation to removal. The control plane, the host and each proc have their own JVM.
 */
@Tag("faults")
class WorldLifecycleIT {
  private static final int CASTS = 100;

  @AutoClose private static RunningMesh mesh;
  private static Client client;

  @BeforeAll
  static void start() {
    mesh = RunningMesh.withTestTypes("mesh.system.world-eviction-timeout=100ms");
    client = Client.of(mesh.seed());
  }

  @AfterAll
  static void stop() {
    client.close();
  }

  @Test
  @DisplayName("SA-16: a world is created, receives each cast in order, and is stopped")
  void createsCastsAndStops() {
    World world = create("counting");
    List<ProcessHandle> procs = processes(world);
    assertThat(procs).hasSize(2).doesNotHaveDuplicates();

    ActorMesh<Message> counters = get(world.spawn("casts", CastCounter.TYPE, new First(0)));
    for (int number = 0; number < CASTS; number++) {
      counters.cast(new Numbered(number));
    }
    assertThat(get(counters.ask(Integer.class, Next::new).gather()).valuesOrThrow().values())
        .containsExactly(CASTS, CASTS);

    ShutdownReport report = get(world.stop());
    assertThat(report.exited()).as("the exits in %s", report).hasSize(2);
    assertThat(report.actorsAborted()).isEmpty();
    assertThat(procs).noneMatch(Processes::isRunning);
  }

  @Test
  @DisplayName(
      "HA-4, SA-12, SA-13, SA-18: a world that loses a proc is evicted with its other procs")
  void evictsAWorldThatLosesAProc() {
    try (Program watch = mesh.start("watch", "--json", "--world=losing")) {
      watch.stdout().awaitLine("\"event\":\"current\"");
      List<ProcessHandle> procs = processes(create("losing"));

      procs.get(1).destroyForcibly();

      assertThat(watch.stdout().awaitLine("\"event\":\"evicted\""))
          .contains("losing[1]", "was killed by signal 9");
      assertThat(watch.stdout().lines())
          .extracting(line -> MainInThisJvm.json(line).get("event").asText())
          .containsSubsequence("created", "live", "procLost", "unhealthy", "evicted");
      Processes.awaitEnd(procs.get(0));
    }
  }

  private static World create(String name) {
    return client.world(WorldSpec.named(name).withShape("slot=2").withJvmProcs());
  }

  private static List<ProcessHandle> processes(World world) {
    return world.procs().stream().map(proc -> ProcessHandle.of(proc.pid()).orElseThrow()).toList();
  }
}
