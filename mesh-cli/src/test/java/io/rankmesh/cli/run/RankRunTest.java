package io.rankmesh.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.LocalMesh;
import io.rankmesh.MeshSetup;
import io.rankmesh.NodeConfig;
import io.rankmesh.WorldSpec;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Programs on a running mesh. */
class RankRunTest {
  @AutoClose private static LocalMesh local;

  private final PrintStream stdout = System.out;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @BeforeAll
  static void start() {
    MeshSetup.Output none = new MeshSetup.Output((proc, line) -> {}, (proc, line) -> {});
    MeshSetup silent = MeshSetup.withActorTypes().output(none);
    local = LocalMesh.start(1, 0, ConfigFactory.defaultApplication(), silent);
  }

  @BeforeEach
  void captureOutput() {
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void restoreOutput() {
    System.setOut(stdout);
  }

  @Test
  void printsNothingForAProgramWithoutOutput() {
    WorldSpec spec = WorldSpec.named("silent").shape("slot=2").program("true");
    NodeConfig client =
        NodeConfig.detached().address("127.0.0.1", 0).seeds(List.of(local.mesh().address()));

    assertThat(new RankRun(spec, false).onRunningMesh(client.load())).isZero();
    assertThat(printed.toString(StandardCharsets.UTF_8)).isEmpty();
  }

  @Test
  void printsTheOutputOfARankWhoseHostAnswersLate() {
    WorldSpec spec = WorldSpec.named("greeter").shape("slot=1").program("echo", "hi");
    NodeConfig client =
        NodeConfig.detached().address("127.0.0.1", 0).seeds(List.of(local.mesh().address()));

    int code =
        new RankRun(spec, false)
            .onRunningMesh(
                client.over(
                    ConfigFactory.parseString("mesh.client.inspect-timeout = 1ms")
                        .withFallback(ConfigFactory.defaultApplication())));

    assertThat(code).isZero();
    assertThat(printed.toString(StandardCharsets.UTF_8).lines()).containsExactly("greeter[0] | hi");
  }
}
