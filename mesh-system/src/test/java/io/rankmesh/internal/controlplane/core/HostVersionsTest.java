package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which host has the newest {@code akka.cluster.app-version}. */
class HostVersionsTest {
  @ParameterizedTest
  @CsvSource({
    "0.9.1, 0.10.0",
    "1.0.0, 1.0.0+3-73475dce26",
    "1.0.0, 1.0.0-3-73475dce26",
    "1.0.0+3-73475dce26, 1.0.0+10-ed316bd024",
    "blue, green",
    "7c1f2ab, 1.0",
    "1.2.0-RC1, 1.2.0-RC2",
    "1.2.0-RC1, 1.2",
    "0.1.0-SNAPSHOT, 0.1.0"
  })
  @DisplayName("SA-26: a rank goes to the version that is newer for Akka, whichever host has it")
  void versionsHaveAkkasOrder(String older, String newer) {
    assertThat(starts(/* versionOfA= */ older, /* versionOfB= */ newer))
        .containsExactly("b: train[0]");
    assertThat(starts(/* versionOfA= */ newer, /* versionOfB= */ older))
        .containsExactly("a: train[0]");
  }

  private static List<String> starts(String versionOfA, String versionOfB) {
    Scene scene = new Scene();
    scene.hostHasVersion(HOST_A, versionOfA);
    scene.hostHasVersion(HOST_B, versionOfB);
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(1));
    return scene.startRequests();
  }
}
