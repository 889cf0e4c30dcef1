package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.protocol.host.HostMessage.InputWritten;
import io.rankmesh.protocol.host.HostMessage.WriteInput;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramInputTest extends HostTest {
  private static final ProcId PROC = TestHost.TRAIN.proc(0);
  private static final int PIPE = WriteInput.MAX_BYTES;

  private final byte[] data = new byte[3 * PIPE];
  private TestProbe<InputWritten> client;

  @BeforeEach
  void createData() {
    new Random(1).nextBytes(data);
    client = host.probe(InputWritten.class);
  }

  private void start(String script) {
    host.spawn(TestHost.sh(script).withInput(true), TestHost.TRAIN, 0);
  }

  private void send(String id, int from, int end) {
    byte[] part = Arrays.copyOfRange(data, from, end);
    host.agent.tell(
        new WriteInput(TestHost.proc(TestHost.TRAIN, 0), id, from, part, client.getRef()));
  }

  private void write(String id, int from, int end) {
    send(id, from, end);
    client.expectMessage(new InputWritten(true));
  }

  private void prints(String text) {
    assertThat(host.lines.receiveMessage().text()).isEqualTo(text);
    host.exits.expectMessage(TestHost.exited(PROC, new Exited(0)));
  }

  @Test
  @DisplayName("a program reads its input unchanged to its end, also if messages are repeated")
  void aProgramReadsItsInput(@TempDir Path directory) throws IOException {
    Path copy = directory.resolve("copy");
    start("cat >" + copy + "; echo done");
    write("a", 0, 1000);
    write("a", 0, 1000);
    write("a", 1000, 1000 + PIPE);
    write("b", 1000 + PIPE, data.length);
    write("b", 1000 + PIPE, data.length);

    write("b", data.length, data.length);

    prints("done");
    assertThat(copy).hasBinaryContent(data);
  }

  @Test
  @DisplayName("the answer waits until the program reads")
  void theAnswerWaitsUntilTheProgramReads(@TempDir Path directory) throws IOException {
    Path go = directory.resolve("go");
    start("while [ ! -e " + go + " ]; do sleep 0.01; done; echo $(wc -c)");
    write("a", 0, PIPE);
    send("a", PIPE, 2 * PIPE);
    send("a", PIPE, 2 * PIPE);
    host.procs(); // the host still handles messages
    client.expectNoMessage(Duration.ZERO);

    Files.createFile(go);

    client.expectMessage(new InputWritten(true));
    write("a", 2 * PIPE, 2 * PIPE);
    prints("" + 2 * PIPE);
  }

  @Test
  @DisplayName("a program that does not read can be stopped, and its input is refused")
  void aProgramThatDoesNotReadCanBeStopped() {
    start("sleep 600 & wait");
    write("a", 0, PIPE);
    send("a", PIPE, 2 * PIPE);

    host.stopWorld(TestHost.TRAIN, TestHost.LONG)
        .expectMessage(
            TestHost.ended(new ProcTermination(PROC, new Signaled(15), Step.TERMINATED)));

    client.expectMessage(new InputWritten(false));
    send("a", PIPE, 2 * PIPE);
    client.expectMessage(new InputWritten(false));
  }
}
