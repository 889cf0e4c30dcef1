package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** JVM procs that start on a host with two turns. */
class JvmStartsTest extends HostTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final Environment STAYS =
      new Environment.Jvm(List.of("-D" + HelloProc.STAYS + "=true"));

  @Override
  @BeforeEach
  void startHost() {
    host = new TestHost(kit, Duration.ofMillis(20), TestHost.LONG);
  }

  private Set<ProcId> started(int procs) {
    return Stream.generate(host.starts::receiveMessage)
        .limit(procs)
        .map(ProcStarted::proc)
        .collect(Collectors.toSet());
  }

  @Test
  @DisplayName("a JVM proc waits until another one has joined or ended, and reports that")
  void aProcWaitsForItsTurn() {
    host.spawn(STAYS, TRAIN, 0, 1, 2, 3);
    assertThat(started(2)).containsExactlyInAnyOrder(TRAIN.proc(0), TRAIN.proc(1));
    host.starts.expectNoMessage(Duration.ZERO);

    host.ready(TestHost.proc(TRAIN, 1));
    assertThat(started(1)).containsExactly(TRAIN.proc(2));
    host.starts.expectNoMessage(Duration.ZERO);

    host.spawn(new Environment.Jvm(List.of()), TestHost.SERVE, 0); // ends at once
    host.stopWorld(TRAIN, Duration.ZERO).receiveMessage();
    assertThat(started(1)).containsExactly(TestHost.SERVE.proc(0));
  }

  @Test
  @DisplayName("programs do not wait for JVM procs")
  void programsDoNotWait() {
    host.spawn(STAYS, TRAIN, 0, 1, 2);
    started(2);

    host.spawn(TestHost.sleep(), TestHost.SERVE, 0, 1, 2);

    assertThat(started(3)).allMatch(proc -> proc.world().equals(TestHost.SERVE));
  }
}
