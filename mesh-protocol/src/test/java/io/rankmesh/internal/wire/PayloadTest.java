package io.rankmesh.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.routing.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

class PayloadTest {
  @Test
  void onlyEqualAttachmentsAreShared() {
    Payload first = new Payload(1, "", new byte[] {1}, List.of(new byte[] {7}, new byte[] {8}));
    Payload second =
        new Payload(1, "", new byte[] {2}, List.of(new byte[] {7}, new byte[] {9}, new byte[0]));

    Payload shared = second.sharingAttachmentsWith(first);

    assertThat(shared).isEqualTo(second);
    assertThat(shared.attachments().get(0)).isSameAs(first.attachments().get(0));
  }
}
