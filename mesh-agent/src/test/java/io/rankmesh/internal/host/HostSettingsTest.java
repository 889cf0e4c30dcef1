package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.host.outputstore.OutputSettings;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.topology.Labels;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostSettingsTest {
  @Test
  @DisplayName("the defaults are those of reference.conf")
  void takesItsDefaultsFromReferenceConf() {
    assertThat(HostSettings.from(ConfigFactory.defaultReference()))
        .isEqualTo(
            new HostSettings(
                Duration.ofSeconds(3),
                Duration.ofSeconds(75),
                50,
                new OutputSettings(
                    Path.of(System.getProperty("java.io.tmpdir")),
                    4 << 20,
                    Duration.ofHours(24),
                    Duration.ofSeconds(10)),
                100,
                Duration.ofSeconds(1),
                Labels.none(),
                List.of(
                    "-Xss512k",
                    "-XX:NewRatio=3",
                    "-XX:Tier3InvocationThreshold=50",
                    "-XX:Tier3MinInvocationThreshold=25",
                    "-XX:Tier3CompileThreshold=500",
                    "-XX:Tier4InvocationThreshold=25000",
                    "-XX:Tier4BackEdgeThreshold=600000",
                    "-XX:Tier4CompileThreshold=600000",
                    "-XX:CompileCommand=quiet",
                    "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GHASH::update,0.01",
                    "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::crypt,0.01",
                    "-XX:+UseCountedLoopSafepoints",
                    "-XX:LoopStripMiningIter=1000",
                    "-Xlog:os+thread=off"),
                Runtime.getRuntime().availableProcessors(),
                Optional.empty(),
                PortRange.DEFAULT,
                4,
                Runtime.getRuntime().maxMemory() / 100 * 75));
  }

  @Test
  void readsConfiguredValues() {
    Config set =
        with(
            "advanced.exit-timeout = 4s, proc-start-timeout = 5s, advanced.stderr-tail-lines = 0, output { directory = /spool, spool-size = 1MiB, retention = 1h, shutdown-timeout = 0s }, advanced.max-exited-procs = 7, advanced.output-timeout = 6s, labels { zone = a, \"gpu.type\" = h100 },"
                + " jvm { options = [\"-Xmx1g\"], shared-archive = \"/tmp/mesh.jsa\" }, advanced.concurrent-jvm-starts = 3, service-memory = 200 GiB");

    assertThat(HostSettings.from(set))
        .isEqualTo(
            new HostSettings(
                Duration.ofSeconds(4),
                Duration.ofSeconds(5),
                0,
                new OutputSettings(Path.of("/spool"), 1 << 20, Duration.ofHours(1), Duration.ZERO),
                7,
                Duration.ofSeconds(6),
                new Labels(Map.of("zone", "a", "gpu.type", "h100")),
                List.of("-Xmx1g"),
                3,
                Optional.of(Path.of("/tmp/mesh.jsa")),
                PortRange.DEFAULT,
                4,
                200L << 30));
  }

  @ParameterizedTest
  @DisplayName("the error for an invalid value contains its path")
  @CsvSource({
    "advanced.exit-timeout, -1s, must be 0 or longer",
    "advanced.exit-timeout, soon, soon",
    "proc-start-timeout, -1s, must be 0 or longer",
    "advanced.stderr-tail-lines, -1, must be in 0..10000",
    "advanced.stderr-tail-lines, 10001, must be in 0..10000",
    "output.spool-size, 1KiB, must be",
    "advanced.stderr-tail-lines, many, stderr-tail-lines",
    "labels, zone, labels",
    "service-memory, 101%, from 0% to 100%",
    "service-memory, plenty, plenty",
    "jvm.options, -Xmx1g, jvm.options",
    "jvm.shared-archive, [], jvm.shared-archive"
  })
  void aBadValueNamesItsPath(String key, String value, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HostSettings.from(with(key + " = " + value)))
        .withMessageStartingWith("mesh.host." + key)
        .withMessageContaining(why);
  }

  @Test
  @DisplayName("HA-1: a JVM proc runs the mesh's main class on the host's own class path")
  void runsJvmProcsOnTheHostsClassPath() {
    HostSettings settings =
        new HostSettings(
            Duration.ZERO,
            Duration.ZERO,
            0,
            TestHost.OUTPUT,
            0,
            Duration.ZERO,
            Labels.none(),
            List.of("-Xmx1g"),
            1,
            Optional.empty(),
            PortRange.DEFAULT,
            4,
            0);

    assertThat(
            settings
                .jvmCommand(List.of(Path.of("a.jar"), Path.of("b.jar")), "com.example.Main")
                .command(List.of("-Dworld=1")))
        .containsSubsequence(
            "-Xmx1g",
            "-Dworld=1",
            "-cp",
            "a.jar" + File.pathSeparator + "b.jar",
            "com.example.Main")
        .first()
        .asString()
        .startsWith(System.getProperty("java.home"));
  }

  private static Config with(String settings) {
    return ConfigFactory.parseString("mesh.host { " + settings + " }")
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }
}
