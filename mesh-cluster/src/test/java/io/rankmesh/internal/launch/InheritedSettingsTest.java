package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.TlsKeys;
import io.rankmesh.internal.subprocess.environment.ProcConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class InheritedSettingsTest {
  @Test
  void usesTheTransportOfTheHostAndReadsNoOtherKeys() throws IOException {
    TlsKeys ofProc = TlsKeys.temporary();
    NodeConfig proc = NodeConfig.detached().withTls(ofProc);
    Files.delete(ofProc.directory().resolve("mesh.p12"));
    Config host = TlsKeys.temporary().settings();

    String keyStore = "akka.remote.artery.ssl.config-ssl-engine.key-store";
    assertThat(InheritedSettings.of(proc, host).getString(keyStore))
        .isEqualTo(host.getString(keyStore));
  }

  @Test
  @DisplayName("CO-33: the JVM proc of an embedded host accepts no more code than its host")
  void keepsTheHostsDefaultForAcceptingCode() throws IOException {
    try (ProcConfig passed = new ProcConfig(ConfigFactory.load())) {
      Config host = ProcConfig.ofHost(Map.of(ProcConfig.FILE, passed.file().toString()));

      assertThat(
              InheritedSettings.of(NodeConfig.detached(), host).getString("mesh.host.accept-code"))
          .isEqualTo("auto");
    }
  }
}
