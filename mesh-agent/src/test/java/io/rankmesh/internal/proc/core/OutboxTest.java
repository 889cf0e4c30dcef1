package io.rankmesh.internal.proc.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.internal.proc.core.Outbox.Address;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class OutboxTest {
  private static final ProcId KNOWN = ProcId.parse("train[4]");
  private static final ProcId UNKNOWN = ProcId.parse("train[5]");
  private static final ProcId ELSEWHERE = ProcId.parse("serve[4]");
  private static final ProcAddress ADDRESS = new ProcAddress("akka://mesh@a:1/system/proc#1");
  private static final ProcAddress NEWER = new ProcAddress("akka://mesh@a:1/system/proc#2");
  private static final Incarnation FIRST = new Incarnation(1, 1);
  private static final Incarnation SECOND = new Incarnation(2, 1);

  private final Outbox<Integer> outbox = new Outbox<>(3, 100);

  @Test
  @DisplayName("RT-4: an unconfigured proc uses no addresses and requests none")
  void anUnconfiguredProcUsesNoAddresses() {
    outbox.update(KNOWN, FIRST, ADDRESS);
    outbox.hold(UNKNOWN, 1, 1, 0);

    assertThat(outbox.address(KNOWN)).isEmpty();
    assertThat(outbox.known()).isEmpty();
    assertThat(outbox.toAsk()).isEmpty();

    outbox.configure(Map.of());

    assertThat(outbox.known()).containsExactly(KNOWN);
    assertThat(outbox.toAsk()).containsExactly(UNKNOWN);
  }

  @Test
  @DisplayName("RT-4: envelopes wait in order for each destination")
  void envelopesWaitInOrder() {
    outbox.hold(UNKNOWN, 1, 1, 5);
    outbox.hold(KNOWN, 2, 1, 6);
    outbox.hold(UNKNOWN, 3, 1, 7);

    assertThat(outbox.take(UNKNOWN)).containsExactly(1, 3);
    assertThat(outbox.take(UNKNOWN)).isEmpty();
    assertThat(outbox.isEmpty()).isFalse();
    assertThat(outbox.takeSince(99)).containsExactly(2);
    assertThat(outbox.isEmpty()).isTrue();
  }

  @Test
  @DisplayName("RT-4: an envelope over the limit is refused until others have left the queue")
  void anEnvelopeOverTheLimitIsRefused() {
    for (int i = 0; i < 3; i++) {
      assertThat(outbox.hold(UNKNOWN, i, 1, 0)).isEmpty();
    }

    assertThat(outbox.hold(KNOWN, 3, 1, 0))
        .contains(
            new Overflow(
                "3 messages are waiting for addresses (mesh.proc.advanced.outgoing-queue)"));

    assertThat(outbox.take(UNKNOWN)).hasSize(3);
    assertThat(outbox.hold(KNOWN, 4, 1, 0)).isEmpty();
  }

  @Test
  @DisplayName("RT-5: envelopes are removed after their maximum waiting time; newer ones stay")
  void expiredEnvelopesAreRemoved() {
    outbox.hold(UNKNOWN, 1, 1, 5);
    outbox.hold(KNOWN, 2, 1, 6);
    outbox.hold(UNKNOWN, 3, 1, 7);

    assertThat(outbox.takeSince(4)).isEmpty();
    assertThat(outbox.takeSince(6)).containsExactly(1, 2);
    assertThat(outbox.takeSince(99)).containsExactly(3);
  }

  @Test
  @DisplayName("RT-1: an address is requested once, and again after a pause without an answer")
  void anAddressIsRequestedAgain() {
    outbox.configure(Map.of(KNOWN, ADDRESS));
    outbox.hold(UNKNOWN, 1, 1, 0);
    outbox.hold(UNKNOWN, 2, 1, 0);
    outbox.hold(KNOWN, 3, 1, 0);

    assertThat(outbox.toAsk()).containsExactly(UNKNOWN);
    assertThat(outbox.toAsk()).isEmpty();
    outbox.askAgain();
    assertThat(outbox.toAsk()).containsExactly(UNKNOWN);
    outbox.askAgain();
    outbox.update(UNKNOWN, FIRST, ADDRESS);
    assertThat(outbox.toAsk()).isEmpty();
  }

  @Test
  @DisplayName("RT-2, RT-3: an update adds an address or replaces an older one")
  void anUpdateAddsOrReplacesAnAddress() {
    outbox.configure(Map.of(KNOWN, ADDRESS));
    assertThat(outbox.address(KNOWN)).contains(new Address(Optional.empty(), ADDRESS));

    assertThat(outbox.update(UNKNOWN, FIRST, ADDRESS)).isTrue();
    assertThat(outbox.update(KNOWN, FIRST, NEWER)).isTrue();

    assertThat(outbox.address(UNKNOWN)).contains(new Address(Optional.of(FIRST), ADDRESS));
    assertThat(outbox.address(KNOWN)).contains(new Address(Optional.of(FIRST), NEWER));
  }

  @Test
  @DisplayName("SA-21: the address of an older incarnation is ignored")
  void theAddressOfAnOlderIncarnationIsIgnored() {
    outbox.configure(Map.of());
    outbox.update(KNOWN, SECOND, NEWER);

    assertThat(outbox.update(KNOWN, FIRST, ADDRESS)).isFalse();

    assertThat(outbox.address(KNOWN)).contains(new Address(Optional.of(SECOND), NEWER));
  }

  @Test
  @DisplayName("RT-3: Configure does not replace a newer address that was received before it")
  void configureKeepsNewerAddresses() {
    outbox.update(KNOWN, SECOND, NEWER);
    outbox.configure(Map.of(KNOWN, ADDRESS));

    assertThat(outbox.address(KNOWN)).contains(new Address(Optional.of(SECOND), NEWER));
  }

  @Test
  @DisplayName("SA-13: all addresses under a prefix are removed together and requested again")
  void allAddressesUnderAPrefixAreRemoved() {
    outbox.configure(Map.of(KNOWN, ADDRESS, UNKNOWN, ADDRESS, ELSEWHERE, ADDRESS));

    assertThat(outbox.forget(KNOWN.world())).containsExactlyInAnyOrder(KNOWN, UNKNOWN);

    assertThat(outbox.address(KNOWN)).isEmpty();
    assertThat(outbox.address(ELSEWHERE)).isPresent();
    outbox.hold(KNOWN, 1, 1, 0);
    assertThat(outbox.toAsk()).containsExactly(KNOWN);
  }

  @Test
  @DisplayName("RT-4: an envelope of any size waits, unless those for its proc exceed the limit")
  void theBytesForEachProcAreLimited() {
    assertThat(outbox.hold(UNKNOWN, 1, 1000, 0)).isEmpty();

    assertThat(outbox.hold(UNKNOWN, 2, 1, 1).orElseThrow().what())
        .contains("1000 bytes", "queue-bytes");
    assertThat(outbox.hold(KNOWN, 3, 1, 1)).isEmpty();
    assertThat(outbox.takeSince(0)).containsExactly(1);
    assertThat(outbox.hold(UNKNOWN, 4, 1, 2)).isEmpty();
  }
}
