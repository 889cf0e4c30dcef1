package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.actor.UndeliverableReason.NodeRemoved;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import io.rankmesh.internal.link.core.TestLink.Returned;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages with several recipients on the other node. */
class ForManyTest {
  private static final NodeRemoved REMOVED = new NodeRemoved("there");

  private static final Target NODE = new Target(TestLink.target(1).port(), Target.OF_NODE);

  private final TestLink link = new TestLink();

  @BeforeEach
  void openThePortOfTheNode() {
    link.boxes.put(NODE, link.box(1));
  }

  @Test
  @DisplayName("RT-5: only a cast that was accepted before the epoch ended may have begun")
  void onlyAcceptedCastsMayHaveBegun() {
    postForMany(1);
    link.post(2, 1);
    link.exchange();
    postForMany(3);
    link.frames(); // is lost

    seal();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);

    assertThat(link.returned)
        .containsExactly(
            new Returned(1, new Unknown()), new Returned(2, REMOVED), new Returned(3, REMOVED));
  }

  @Test
  @DisplayName("RT-5: a cast that may have begun is still unknown after another epoch")
  void anUnknownCastStaysUnknown() {
    postForMany(1);
    link.exchange();
    seal();
    link.frames(); // is lost

    link.sender.onAck(sealed(link.sender.stats(0, 0).epoch()), link.now);
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);

    assertThat(link.returned).containsExactly(new Returned(1, new Unknown()));
  }

  @Test
  @DisplayName("RT-5: a cast that may have begun is unknown if its retransmission is rejected")
  void aRejectedRetransmissionIsUnknown() {
    postForMany(1);
    link.exchange();
    seal();
    link.box(1).rejects = Optional.of(new CannotDeserialize("out of memory"));
    link.exchange();

    assertThat(link.returned).containsExactly(new Returned(1, new Unknown()));
  }

  @Test
  @DisplayName("PA-27: only a cast that has reached its port is unknown after the final ack")
  void onlyAnUnfinishedCastIsUnknownAfterAnExit() {
    postForMany(1);
    link.post(2, 1);
    link.exchange();
    postForMany(3);
    link.frames(); // is lost

    link.receiver.exit(REMOVED, link.now);
    link.hear();

    assertThat(link.returned)
        .containsExactly(
            new Returned(1, new Unknown()), new Returned(2, REMOVED), new Returned(3, REMOVED));
  }

  /** A recipient tries to begin after the lease has expired. */
  private void seal() {
    link.pass(1500);
    assertThat(link.box(1).inboxes.get(0).isOpen(link.now)).isFalse();
    link.sender.onAck(link.receiver.poll(link.now), link.now);
  }

  /** Ends an epoch without accepted messages. */
  private LinkAck sealed(long epoch) {
    return TestLink.ack(TestLink.RECEIVER, epoch, link.now, link.now, 0, LinkAck.LeaseState.SEALED);
  }

  private void postForMany(int number) {
    link.post(number, NODE, 1);
  }
}
