package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.internal.code.ClassPathJars;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JVM procs whose world has code that their host lacks, with a manual clock. */
class CodeOfProcsTest {
  private static final ProcId PROC = TestHost.TRAIN.proc(0);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(45);

  private final ActorTestKit kit =
      TestKits.create(TestHost.config().withFallback(ManualScheduler.config()));
  private final TestProbe<CodeMessage> keeper = kit.createTestProbe(CodeMessage.class);

  @TempDir Path directory;
  private ClassPathJars code;
  private TestHost host;

  @BeforeEach
  void spawn() throws IOException {
    Path classes = Files.createDirectory(directory.resolve("classes"));
    Files.writeString(classes.resolve("code.txt"), "the code of the world");
    code = ClassPathJars.of(List.of(classes));
    CodeSettings settings =
        new CodeSettings(directory.resolve("cache"), 1_000_000, Duration.ofHours(1));
    ActorRef<CodeAgent.Command> agent =
        kit.spawn(
            CodeAgent.create(
                settings, InstantSource.system(), () -> List.of(keeper.getRef().path().toString())),
            MeshProps.BLOCKING);
    host = new TestHost(kit, TestHost.LONG, START_TIMEOUT, agent);
    host.isLeased = true;
    host.spawn(new Environment.Jvm(List.of(), code.jars()), TestHost.TRAIN, 0);
  }

  @AfterEach
  void stop() throws IOException {
    host.close();
    kit.shutdownTestKit();
    code.close();
  }

  @Test
  @Tag("slow")
  @DisplayName("a proc starts when its code has arrived, however long that takes")
  void aProcStartsWithTheCodeWhenItHasArrived() throws IOException {
    CodeMessage.Read read = keeper.expectMessageClass(CodeMessage.Read.class);
    ManualTime.get(kit.system()).timePasses(START_TIMEOUT.plusSeconds(1));
    assertThat(host.procs()).hasSize(1);
    host.exits.expectNoMessage(Duration.ZERO);

    read.replyTo().tell(CodeAgent.piece(read, code.file(read.jar())));

    assertThat(Stream.generate(host.lines::receiveMessage).limit(4))
        .contains(new TestHost.Line(PROC, RankOutput.Stream.STDOUT, "the code of the world"));
    host.exits.expectMessage(TestHost.exited(PROC, new Exited(3), "bye"));
  }

  @Test
  @DisplayName("HA-16: a proc waits if the lease has expired while its code was loading")
  void aProcWaitsForTheLeaseAfterItsCode() throws IOException {
    CodeMessage.Read read = keeper.expectMessageClass(CodeMessage.Read.class);
    host.procs();
    host.lease.isHeld = false;

    read.replyTo().tell(CodeAgent.piece(read, code.file(read.jar())));

    Waiting.until("the wait", () -> host.loading.receiveMessage().progress().contains("lease"));
    host.starts.expectNoMessage(Duration.ZERO);
    host.lease.isHeld = true;
    ManualTime.get(kit.system()).timePasses(host.lease.renewalInterval());
    host.starts.receiveMessage();
  }

  @Test
  @DisplayName("a stop does not wait for code that has not arrived")
  void aStopDoesNotWaitForTheCode() {
    keeper.expectMessageClass(CodeMessage.Read.class);

    TestProbe<HostStopResult> stop = host.stopWorld(TestHost.TRAIN, Duration.ZERO);
    host.procs();
    ManualTime.get(kit.system()).timePasses(Duration.ofMillis(1));

    host.exits.expectMessage(
        TestHost.exited(PROC, TestHost.notStarted("it was stopped before its code had arrived")));
    assertThat(stop.receiveMessage().each()).hasSize(1);
  }
}
