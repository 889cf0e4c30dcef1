package io.rankmesh.internal.compute.collective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ThrownTest {
  @Test
  void aClassForANewerJavaIsReportedWithBothVersions() {
    byte[] header = HexFormat.of().parseHex("cafebabe0000008f0001");
    var loader =
        new ClassLoader() {
          void define() {
            defineClass("shop.Job", header, 0, header.length);
          }
        };

    assertThat(Thrown.of(catchThrowable(loader::define)).summary())
        .contains("runs Java " + Runtime.version().feature(), "shop.Job was compiled for Java 99");
  }
}
