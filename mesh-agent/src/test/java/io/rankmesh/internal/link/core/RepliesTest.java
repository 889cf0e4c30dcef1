package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.Unknown;
import io.rankmesh.internal.diagnostics.LinkStats.State;
import io.rankmesh.internal.link.core.TestLink.Box;
import io.rankmesh.internal.link.core.TestLink.Returned;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages to a port for replies. */
class RepliesTest {
  private static final Target REPLIES =
      new Target(TestLink.target(9).port(), Target.FOR_REPLIES, "replies");

  private final TestLink link = new TestLink();
  private final Box replies = link.box(REPLIES);

  @Test
  @DisplayName("the first reply on a link is delivered without a round trip")
  void needsNoEcho() {
    link.post(1, REPLIES, 1);
    link.frames().forEach(frame -> link.receiver.onFrame(frame, link.now));

    assertThat(replies.inboxes.get(0).begin(link.now)).isTrue();
  }

  @Test
  @DisplayName("a reply reaches a new process at the address of a link")
  void reachesANewProcess() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    link.replaceReceiver(3);

    link.post(2, REPLIES, 1);
    link.sender.onAck(LinkAck.notMe(3, link.frames().get(0), link.now), link.now);
    link.exchange();

    assertThat(replies.messages).containsExactly(2);
    assertThat(link.returned).containsExactly(new Returned(1, new Unknown()));
  }

  @Test
  @DisplayName("a link that only carried replies goes quiet when down, and reopens for one")
  void reopensALinkThatIsDown() {
    link.post(1, REPLIES, 1);
    link.silence(10_100);
    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.DOWN);
    assertThat(link.sender.isBusy(link.now)).isFalse();

    link.post(2, REPLIES, 1);
    link.exchange();

    assertThat(replies.messages).containsExactly(2);
    assertThat(link.returned).containsExactly(new Returned(1, new Unknown()));
  }

  @Test
  @DisplayName("a reply to a node that has exited is returned if no new process answers")
  void timesOutOnAClosedLink() {
    link.open();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    link.post(1, REPLIES, 1);
    link.silence(10_000);

    assertThat(link.returned).containsExactly(new Returned(1, new Unknown()));
    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.CLOSED);
  }

  @Test
  @DisplayName("a reply does not begin in a sealed epoch, although it needs no echo")
  void aSealStopsAReply() {
    link.post(1, REPLIES, 1);
    link.transmit();
    link.receiver.close();

    assertThat(replies.inboxes.get(0).begin(link.now)).isFalse();
  }

  @Test
  @DisplayName("a reply that a node has accepted is not sent again to its successor")
  void anAcceptedReplyIsNotRepeated() {
    link.post(1, REPLIES, 1);
    link.exchange();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);

    assertThat(link.returned).containsExactly(new Returned(1, new Unknown()));
  }
}
