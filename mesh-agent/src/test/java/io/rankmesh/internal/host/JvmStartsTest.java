package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  @DisplayName("HA-35: a Java that starts but can't boot is blamed on the host")
  void aJavaThatCannotBootBreaksTheHost(@TempDir Path home) throws IOException {
    Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
    Files.createSymbolicLink(java, Path.of("/usr/bin/false"));
    String realHome = System.setProperty("java.home", home.toString());
    try (TestHost broken = new TestHost(kit)) {
      broken.spawn(STAYS, TRAIN, 0);

      assertThat(broken.exits.receiveMessage().exit().outcome())
          .isInstanceOfSatisfying(
              ProcExit.Outcome.NotStarted.class,
              failure -> {
                assertThat(failure.isHostBroken()).isTrue();
                assertThat(failure.error()).contains(java + " has exited with code");
              });
    } finally {
      System.setProperty("java.home", realHome);
    }
  }
}
