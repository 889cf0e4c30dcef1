package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class CreditTest {
  @Test
  @DisplayName("RT-9: the number of envelopes is limited, but an idle destination keeps its share")
  void limitsTheNumberOfEnvelopes() {
    Credit credit = new Credit(Long.MAX_VALUE);
    Outgoing busy = messageTo(1);
    for (int i = 0; i < 1 << 19; i++) {
      credit.charge(busy);
    }

    assertThat(credit.admits(busy)).isFalse();
    assertThat(credit.admitsWithOthers(busy)).isFalse();
    assertThat(credit.admits(messageTo(2))).isTrue();

    credit.release(busy);
    assertThat(credit.admits(busy)).isTrue();
  }

  private static Outgoing messageTo(int destination) {
    Outgoing message = TestLink.outgoing(TestLink.payload(0, 1));
    message.destination = new Destinations.Destination(TestLink.target(destination), destination);
    message.transfer = new Lanes.Transfer();
    return message;
  }
}
