package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A host that keeps a JVM ready for its next proc. */
class SpareProcsTest {
  private final List<ProcessHandle> earlier = ProcessHandle.current().children().toList();

  /** Returns the JVMs that the host in this JVM has started. */
  private List<Long> jvms() {
    return ProcessHandle.current()
        .children()
        .filter(child -> !earlier.contains(child))
        .filter(child -> isAnotherJvm(child.info()))
        .map(ProcessHandle::pid)
        .toList();
  }

  /** Between fork and exec, any child looks like this JVM. */
  private static boolean isAnotherJvm(ProcessHandle.Info child) {
    return child.command().orElse("").endsWith("java")
        && !child.commandLine().equals(ProcessHandle.current().info().commandLine());
  }

  @Test
  @DisplayName(
      "HA-13: a spare JVM becomes the next proc, with its rank, output and place, and is replaced")
  void aSpareBecomesAProc() {
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    MeshSetup setup =
        MeshSetup.withActorTypes()
            .output(
                new MeshSetup.Output(
                    (proc, line) -> {}, (proc, line) -> lines.add(proc + ": " + line)));
    try (LocalMesh local =
        LocalMesh.start(
            1,
            0,
            ConfigFactory.parseString("mesh.host.spare-procs = 2")
                .withFallback(ConfigFactory.defaultApplication()),
            setup)) {
      // A process is visible before its host can use it. The second starts once the first is ready.
      Waiting.until("two spares", () -> jvms().size() == 2);
      List<Long> spares = jvms();

      World world = get(local.mesh().createWorld(WorldSpec.named("quick").jvm()));

      assertThat(world.procs().get(0).pid()).isIn(spares);
      var echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
      echo.cast(new Echo.Complain("done"));
      Waiting.until("output", () -> lines.contains("quick[0]: done"));
      Waiting.until("the next spare", () -> !spares.containsAll(jvms()));
      get(world.stop());
    }
    Waiting.until("the end of all spares", () -> jvms().isEmpty());
  }
}
