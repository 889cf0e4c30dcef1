package io.rankmesh.internal.host.outputstore;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.testkit.CallingThreadDispatcher;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.internal.subprocess.pipes.Spool;
import io.rankmesh.internal.subprocess.pipes.SpoolDirectory;
import io.rankmesh.protocol.host.HostMessage.ReadOutput;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How long a host keeps output, on manual time. */
class OutputServerTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create(ManualScheduler.config());

  private static final ManualTime TIME = ManualTime.get(KIT.system());
  private static final WorldId TRAIN = new WorldId("train");
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration RETENTION = Duration.ofDays(1);
  private static final OutputSettings SETTINGS =
      new OutputSettings(Path.of("target"), 64 * 1024, RETENTION, Duration.ZERO);

  private final ActorRef<OutputServer.Command> server =
      KIT.spawn(
          OutputServer.create("host", SETTINGS, new AtomicBoolean()),
          DispatcherSelector.fromConfig(CallingThreadDispatcher.Id()));

  @AfterEach
  void stopServer() {
    KIT.stop(server);
  }

  @Test
  @DisplayName("OU-1: output for an absent reader expires, but not while its rank is running")
  void onlyTheOutputOfAnExitedRankExpires() {
    StoredOutput output = begin(1, Optional.of("job"));
    TIME.timePasses(RETENTION.multipliedBy(3));
    output.spool().orElseThrow().close();

    TIME.timePasses(RETENTION.minus(SECOND));
    assertThat(output.owedTo()).contains("job");

    TIME.timePasses(SECOND);
    assertThat(output.owedTo()).isEmpty();
  }

  @Test
  @DisplayName("OU-1: output is kept for any time while its reader contacts the host")
  void aPresentReaderLosesNothing() {
    StoredOutput output = begin(1, Optional.of("job"));
    output.spool().orElseThrow().close();

    for (int day = 0; day < 3; day++) {
      contact(SECOND);
      TIME.timePasses(RETENTION.minus(SECOND));
    }

    assertThat(output.owedTo()).contains("job");
  }

  @Test
  void abandonedOutputIsKeptUntilItsReaderHasBeenSilentForTenTimeouts() {
    StoredOutput output = begin(1, Optional.of("job"));
    contact(MINUTE);
    server.tell(new OutputServer.Abandoned(TRAIN, "job"));

    TIME.timePasses(MINUTE.multipliedBy(10).minus(SECOND));
    assertThat(output.owedTo()).contains("job");

    TIME.timePasses(SECOND);
    assertThat(output.owedTo()).isEmpty();
  }

  @Test
  void aHostWarnsOfAReaderThatHasNotComeWithinAMinute() {
    begin(1, Optional.of("job"));

    LoggingTestKit.warn("has not contacted this host")
        .withCheckExcess(false)
        .expect(
            KIT.system(),
            () -> {
              TIME.timePasses(MINUTE);
              return null;
            });
  }

  @Test
  void theOutputOfAForgottenProcIsKeptUntilAMinuteAfterItsWorldHasStopped() {
    StoredOutput output = beginAndForget(1);
    TIME.timePasses(RETENTION.multipliedBy(3));
    server.tell(new OutputServer.WorldStopped(TRAIN));

    TIME.timePasses(MINUTE.minus(SECOND));
    assertThat(output.isNeeded()).isTrue();

    TIME.timePasses(SECOND);
    assertThat(output.isNeeded()).isFalse();
  }

  @Test
  void theOutputOfAWorldDoesNotExpireWithAnEarlierWorldOfItsName() {
    beginAndForget(1);
    server.tell(new OutputServer.WorldStopped(TRAIN));
    StoredOutput later = beginAndForget(2);

    TIME.timePasses(MINUTE);

    assertThat(later.isNeeded()).isTrue();
  }

  private StoredOutput begin(long incarnation, Optional<String> reader) {
    Spool spool =
        new SpoolDirectory(SETTINGS.directory(), SETTINGS.spoolBytes(), () -> {}).newSpool(true);
    ProcIncarnation proc = new ProcIncarnation(TRAIN.proc(0), incarnation);
    StoredOutput output = new StoredOutput(proc, WorldUid.NONE, Optional.of(spool), reader);
    server.tell(new OutputServer.Begun(output));
    return output;
  }

  private StoredOutput beginAndForget(long incarnation) {
    StoredOutput output = begin(incarnation, Optional.empty());
    server.tell(new OutputServer.Forgotten(output.proc()));
    return output;
  }

  /** Lets the reader contact the host without reading. */
  private void contact(Duration timeout) {
    OutputSelection job = new OutputSelection.OfReader("job");
    server.tell(
        new OutputServer.Read(
            new ReadOutput(1, job, 0, ReadOutput.Mode.PAUSE, timeout, KIT.system().ignoreRef())));
  }
}
