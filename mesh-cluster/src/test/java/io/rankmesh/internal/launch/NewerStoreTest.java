package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The start of a node whose store is from a later protocol. */
class NewerStoreTest {
  @Test
  @DisplayName("SY-7: the list of nodes in a store of a later protocol is not called corrupt")
  void refusesTheStoreBeforeItReadsTheFormerCluster(@TempDir Path store) throws IOException {
    String magicAndProtocol = "72616e6b6d657368" + "000003e7";
    Files.write(store.resolve("mesh-term"), HexFormat.of().parseHex(magicAndProtocol));
    Files.writeString(store.resolve("members"), "a later format");
    Config config =
        NodeConfig.withRoles(MeshRoles.SYSTEM)
            .over(ConfigFactory.parseMap(Map.of("mesh.store.directory", store.toString())));

    assertThatThrownBy(() -> new ClusterEntry(config))
        .hasMessageContainingAll("newer version", "protocol 999");
  }
}
