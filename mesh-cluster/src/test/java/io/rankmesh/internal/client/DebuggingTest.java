package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.settings.DebugTarget;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class DebuggingTest {
  private static final WorldSpec TRAIN = WorldSpec.named("train").withShape("slot=4");

  private static Debugging of(String rank) {
    return new Debugging(true, Optional.of(DebugTarget.parse(rank)));
  }

  @Test
  void onlyTheNamedWorldHasADebuggedRankButAllGetLongTimeouts() {
    List<String> options = List.of("-Xmx1g", "-Dmesh.debug.enabled=on");

    assertThat(of("train[3]").applyTo(TRAIN.withJvmProcs("-Xmx1g")).environment())
        .isEqualTo(new Environment.Jvm(options, List.of(), Optional.of(3), Map.of(), List.of(), 1));
    assertThat(of("serve[7]").applyTo(TRAIN.withJvmProcs("-Xmx1g")).environment())
        .isEqualTo(new Environment.Jvm(options));
    assertThat(of("serve[7]").applyTo(TRAIN)).isSameAs(TRAIN);
  }

  @Test
  @DisplayName("a rank that is missing or has no JVM of its own is refused")
  void refusesRanksThatCannotBeDebugged() {
    assertThatThrownBy(() -> of("train[1]").applyTo(TRAIN))
        .hasMessage(
            "can't debug train[1]: it runs inside its host's JVM; add withJvmProcs() to the WorldSpec");
    assertThatThrownBy(() -> of("train[1]").applyTo(TRAIN.withProgram("sh")))
        .hasMessage("can't debug train[1]: it is a program, not a JVM proc");
    assertThatThrownBy(() -> of("4").applyTo(TRAIN.withJvmProcs()))
        .hasMessage(
            "can't debug train[4]: the last rank of the world is 3 (for another world, use WORLD[4])");
  }

  @Test
  void theDebugPortIsOnLoopback() {
    assertThat(DebugTarget.JVM_OPTION).contains("address=127.0.0.1:");
  }
}
