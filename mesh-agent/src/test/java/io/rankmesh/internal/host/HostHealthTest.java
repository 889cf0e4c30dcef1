package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.subprocess.ProcLauncher;
import io.rankmesh.internal.subprocess.environment.ProcConfig;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostHealthTest {
  @Test
  @DisplayName("HA-35: a host is broken while its Java is missing")
  void aHostIsBrokenWhileItsJavaIsMissing(@TempDir Path home) throws IOException {
    Path real = Path.of(System.getProperty("java.home"), "bin", "java");
    Path java = Files.createSymbolicLink(home.resolve("java"), real);
    try (ProcLauncher launcher = new ProcLauncher(Waiting.LIMIT, 1);
        ProcConfig config = new ProcConfig(ConfigFactory.empty())) {
      HostHealth health = new HostHealth("a", launcher, config, java);
      assertThat(Waiting.get(health.check(true))).isEmpty();

      Files.delete(java);
      assertThat(Waiting.get(health.check(false))).as("programs need no Java").isEmpty();
      assertThat(Waiting.get(health.check(true)).orElseThrow()).contains(java.toString());
      assertThat(health.poll()).isPresent();

      Files.createSymbolicLink(java, real);
      Waiting.until("the recovery of the host", () -> health.poll().isEmpty());
    }
  }
}
