package io.rankmesh.internal.compute.collective;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class MailboxTest {
  @Test
  @DisplayName("receiveAny takes the oldest packet that has its group and tag")
  void findsTheOldestMatch() {
    Mailbox mailbox = new Mailbox();
    Packet.Stream oldest = new Packet.Stream(2, "row", 1);
    for (Packet.Stream stream :
        List.of(
            new Packet.Stream(0, "column", 1),
            new Packet.Stream(0, "row", 2),
            oldest,
            new Packet.Stream(1, "row", 1))) {
      mailbox.add(Packet.of(stream, 0, "send", Body.of(ByteBuffer.allocate(0))).read());
    }

    assertThat(mailbox.oldest("row", 1)).contains(oldest);
  }
}
