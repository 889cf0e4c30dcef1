package io.rankmesh.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.NodeConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TlsOptionsTest {
  @Test
  @DisplayName("SY-9: a command turns TLS off only with --insecure")
  void onlyInsecureTurnsTlsOff() {
    NodeConfig node = NodeConfig.detached();
    Config none = ConfigFactory.empty();

    assertThat(parse().applyTo(node)).isSameAs(node);
    assertThat(
            parse("--insecure").applyTo(node).over(none).getString("akka.remote.artery.transport"))
        .isEqualTo("tcp");
  }

  @Test
  @DisplayName("SY-9: a command does not fall back to other keys than those of --tls")
  void usesOnlyTheGivenKeys(@TempDir Path empty) {
    TlsOptions options = parse("--tls=" + empty);

    assertThatThrownBy(options::check).hasMessageContaining(empty.toString());
    assertThatThrownBy(() -> options.applyTo(NodeConfig.detached()))
        .hasMessageContaining("is missing");
  }

  private static TlsOptions parse(String... arguments) {
    return CommandLine.populateCommand(new TlsOptions(), arguments);
  }
}
