package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.testing.Waiting;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host that keeps a JVM ready for its next proc. */
@Tag("faults")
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

  private static void append(RankOutput event, StringBuffer stderr) {
    if (event instanceof RankOutput.Bytes some && some.stream() == RankOutput.Stream.STDERR) {
      stderr.append(new String(some.bytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  @DisplayName(
      "HA-13: a spare JVM becomes the next proc, with its rank, output and place, and is replaced")
  void aSpareBecomesAProc() {
    StringBuffer stderr = new StringBuffer();
    try (LocalMesh local =
        LocalMesh.start(
            1,
            0,
            ConfigFactory.parseString("mesh.host.spare-procs = 2")
                .withFallback(ConfigFactory.defaultApplication()),
            MeshSetup.withActorTypes())) {
      // A process is visible before its host can use it. The second starts once the first is ready.
      Waiting.until("two spares", () -> jvms().size() == 2);
      List<Long> spares = jvms();

      World world =
          get(local.mesh().createWorld(WorldSpec.named("quick").jvm().outputReader("test")));
      get(local.mesh().admin().receiveOutput("test", event -> append(event, stderr)));

      assertThat(world.procs().get(0).pid()).isIn(spares);
      var echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
      echo.cast(new Echo.Complain("done"));
      Waiting.until("output", () -> stderr.indexOf("done\n") >= 0);
      Waiting.until("the next spare", () -> !spares.containsAll(jvms()));
      get(world.stop());
    }
    Waiting.until("the end of all spares", () -> jvms().isEmpty());
  }
}
