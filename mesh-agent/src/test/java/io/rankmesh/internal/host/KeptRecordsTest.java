package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.KeptRecords;
import io.rankmesh.protocol.host.HostMessage.RecordCopy;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The copies of the control plane's records on a host. */
class KeptRecordsTest extends HostTest {
  @Test
  @DisplayName("SA-19: a host returns all its copies")
  void returnsAllCopies() {
    List<RecordCopy> copies = IntStream.range(0, 10).mapToObj(KeptRecordsTest::large).toList();
    copies.forEach(copy -> host.agent.tell(new HostMessage.KeepRecord(copy, TestHost.LONG)));

    assertThat(read().copies()).containsExactlyElementsOf(copies);
  }

  @Test
  @DisplayName("SA-19: a host names its mesh once that has used it")
  void namesItsMesh() {
    host.announce(TestHost.EPOCH);
    assertThat(read().mesh()).isEmpty();

    host.agent.tell(new HostMessage.KeepRecord(large(0), TestHost.LONG));

    assertThat(read().mesh()).contains("run");
    assertThat(read().newest()).isEqualTo(TestHost.EPOCH);
  }

  private KeptRecords read() {
    TestProbe<KeptRecords> caller = host.probe(KeptRecords.class);
    host.agent.tell(new HostMessage.ReadRecords(caller.getRef()));
    return caller.receiveMessage();
  }

  private static RecordCopy large(int number) {
    RecordVersion version = new RecordVersion(TestHost.EPOCH, number);
    Payload content = new Payload(1, "record", new byte[40 * 1024]);
    return new RecordCopy("run", new WorldId("w" + number), version, content);
  }
}
