package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.rankmesh.NodeConfig;
import io.rankmesh.TlsKeys;
import java.io.IOException;
import java.nio.file.Files;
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
}
