package io.rankmesh.topology;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcAddressTest {
  private static final String NODE = "akka://mesh@10.0.0.7:25520";

  @Test
  @DisplayName("SA-21: an address has a node, a path and the uid of one incarnation")
  void hasNodePathAndUid() {
    ProcAddress address = new ProcAddress(NODE + "/system/mesh-host/train-3#-1234");

    assertThat(address.node()).isEqualTo(NODE);
    assertThat(address.path()).isEqualTo("/system/mesh-host/train-3");
    assertThat(address.uid()).hasValue(-1234);
  }

  @Test
  @DisplayName("SA-21: an address without a uid matches any incarnation")
  void hasNoUidForAnyIncarnation() {
    ProcAddress address = new ProcAddress(NODE + "/system/mesh-proc");

    assertThat(address.path()).isEqualTo("/system/mesh-proc");
    assertThat(address.uid()).isEmpty();
  }

  @Test
  void hasNoPathIfItNamesANodeOnly() {
    assertThat(new ProcAddress(NODE).node()).isEqualTo(NODE);
    assertThat(new ProcAddress(NODE).path()).isEmpty();
  }
}
