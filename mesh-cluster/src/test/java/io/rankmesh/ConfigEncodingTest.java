package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.settings.UnsupportedSettings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application has loaded its configuration itself, and the mesh checks it at its start. */
class ConfigEncodingTest {
  @TempDir Path directory;

  private Config load(String name, String text, Charset encoding) throws IOException {
    Path file = Files.writeString(directory.resolve(name), text, encoding);
    return ConfigFactory.load(ConfigFactory.parseFile(file.toFile()));
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1252, mesh.host.labels.city = Zürich",
    "windows-1252, mesh.host.labels.größe = 1",
    "windows-1252, mesh.host.jvm.options += \"-Dcity=Zürich\"",
    "UTF-16,       mesh.tolerated-outage = 1h"
  })
  void anIncludedFileThatWasMisreadIsRefusedByName(Charset encoding, String setting)
      throws IOException {
    Files.writeString(directory.resolve("site.conf"), setting, encoding);
    Config config = load("app.conf", "include \"site.conf\"", StandardCharsets.UTF_8);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> UnsupportedSettings.check(config))
        .withMessageContainingAll("site.conf", "save it as UTF-8");
  }

  @Test
  void aByteOrderMarkDoesNotSilentlyHideAProperty() throws IOException {
    Config config = load("app.properties", "\uFEFFmesh.tls=auto", StandardCharsets.UTF_8);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> UnsupportedSettings.check(config))
        .withMessageContainingAll("app.properties", "byte order mark");
  }

  @Test
  void aFileInUtf8MayContainTheReplacementCharacter() throws IOException {
    Config config = load("app.conf", "unknown = \"\uFFFD\"", StandardCharsets.UTF_8);

    UnsupportedSettings.check(config);

    assertThat(config.getString("unknown")).isEqualTo("\uFFFD");
  }
}
