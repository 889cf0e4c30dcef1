package io.rankmesh.internal.host;

import static io.rankmesh.admin.RankOutput.Stream.STDOUT;
import static io.rankmesh.internal.host.TestHost.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.internal.protocol.OutputSelection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Programs that exit while other processes hold their output. */
@EnabledOnOs(OS.LINUX)
class OrphansTest extends HostTest {
  private static Environment bash(String script) {
    return new Environment.Exec("bash", List.of("-c", script));
  }

  @Test
  @Tag("slow")
  @DisplayName("a filter may finish until the grace period or a stop, and others are killed")
  void onlyFiltersDelayTheExit() {
    host.outputReader = Optional.of("job");
    TestReader reader = new TestReader(host, new OutputSelection.OfReader("job"));
    String endless = "exec > >(cat; echo alone; exec sleep 600); sleep 600 &";
    // Sort prints only after the host has killed the process that holds its input.
    host.spawn(bash("exec > >(sort); echo b; echo a; sleep 600 &"), TRAIN, 0);
    host.spawn(bash("sleep 0.2; sleep 600 <&0 &"), TRAIN, 1);
    host.spawn(bash(endless), TestHost.SERVE, 2);
    host.gracePeriod = Duration.ofMillis(1);
    host.spawn(bash("exec > >(exec sleep 600)"), TRAIN, 3);

    reader.readUntil(2, "alone");
    host.stopWorld(TestHost.SERVE, TestHost.LONG).receiveMessage();

    assertThat(reader.readToEnd().text(0, STDOUT)).isEqualTo("a\nb\n");
    assertThat(reader.losses())
        .satisfiesExactlyInAnyOrder(
            why -> assertThat(why).contains("killed when it was stopped"),
            why -> assertThat(why).contains("killed when the grace period"));
    assertThat(host.warnings.receiveSeveralMessages(3))
        .allMatch(warning -> warning.warning().contains("(sleep), which were killed"))
        .extracting(warning -> warning.proc().rank().value())
        .containsExactlyInAnyOrder(0, 1, 2);
  }
}
