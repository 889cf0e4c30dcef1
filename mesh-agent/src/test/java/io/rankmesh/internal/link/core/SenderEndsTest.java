package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.NodeUnreachable;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.TimedOut;
import io.rankmesh.actor.FailureCause.Unknown;
import io.rankmesh.internal.diagnostics.LinkStats.State;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import io.rankmesh.internal.link.core.TestLink.Returned;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SenderEndsTest {
  private static final long OTHER = 3;
  private static final TimedOut TIMED_OUT = new TimedOut(Duration.ofSeconds(10));
  private static final NodeRemoved REMOVED = new NodeRemoved("there");
  private static final NodeUnreachable UNREACHABLE = new NodeUnreachable("there");
  private static final ProcLost KILLED =
      new ProcLost(ProcId.parse("train[1]"), "was killed by signal 9");

  private final TestLink link = new TestLink();

  /** One message waits in a mailbox, five are in flight, a large one is queued. */
  private void fill() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    for (int i = 2; i <= 6; i++) {
      link.post(i, 1);
    }
    link.frames();
    link.post(7, TestLink.target(1), 10 * TestLink.WINDOW);
  }

  private void assertAllReturned(Object whyOfTheQueued) {
    assertThat(link.returned).hasSize(7);
    assertThat(link.returned.subList(0, 6)).extracting(Returned::why).containsOnly(new Unknown());
    assertThat(link.returned).extracting(Returned::message).containsExactly(1, 2, 3, 4, 5, 6, 7);
    assertThat(link.returned.get(6).why()).isEqualTo(whyOfTheQueued);
  }

  private LinkAck ack(long from, long number, long epoch) {
    return TestLink.ack(from, epoch, number, link.now, 0, EchoState.VALID);
  }

  @Test
  @DisplayName(
      "RT-5: without an ack all messages are returned in time, as unknown if they were sent")
  void returnsAllInTimeWithoutAnAck() {
    fill();
    link.silence(9700);
    assertThat(link.returned).isEmpty();
    link.silence(400);
    assertAllReturned(TIMED_OUT);
  }

  @Test
  @DisplayName("RT-5: after a timeout, messages are returned immediately until a probe is answered")
  void returnsImmediatelyUntilAProbeIsAnswered() {
    fill();
    link.silence(10_100);
    link.post(8, 1);
    assertThat(link.returned.get(7)).isEqualTo(new Returned(8, UNREACHABLE));
    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.DOWN);

    link.pass(1000);
    List<Frame> probes = link.frames();
    assertThat(probes).hasSize(1);
    assertThat(probes.get(0).chunks()).isEmpty();
    link.receiver.onFrame(probes.get(0), link.now);
    assertThat(link.receiver.poll(link.now)).isNotNull(); // is lost
    link.pass(1000);
    link.exchange();

    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.OPEN);
    link.post(9, 1);
    link.exchange();
    assertThat(link.box(1).messages).endsWith(9);
  }

  @Test
  @DisplayName("RT-5: a timeout returns nothing while an echo lets the receiver still handle it")
  void aTimeoutWaitsForTheEcho() {
    fill();
    link.pass(10_000); // the sender is paused, and sends an echo before its next tick
    link.sender.onAck(
        TestLink.ack(TestLink.RECEIVER, 1, link.now, link.now, 1, EchoState.EXPIRED), link.now);
    assertThat(link.frames()).anyMatch(frame -> frame.echo() == link.now);

    link.silence(1000);
    assertThat(link.returned).isEmpty();

    link.silence(250);
    assertAllReturned(TIMED_OUT);
  }

  @Test
  @DisplayName("RT-5: a late ack of an earlier epoch reopens the link")
  void aLateAckReopensTheLink() {
    fill();
    link.silence(10_100);
    link.pass(3_600_000);
    assertThat(link.frames()).isEmpty();

    link.exchange();

    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.OPEN);
    assertThat(link.sender.isBusy(link.now)).isFalse();
  }

  @Test
  @DisplayName("RT-5: each probe is answered, so a lost answer does not keep the link down")
  void answersEachProbe() {
    Frame probe =
        new Frame(1, TestLink.RECEIVER, 7, Frame.NO_ECHO, 0, Long.MIN_VALUE, 1, 1, true, List.of());
    for (int i = 0; i < 3; i++) {
      link.receiver.onFrame(probe, link.now);
      assertThat(link.receiver.poll(link.now)).isNotNull();
      link.pass(1000);
    }
  }

  @Test
  @DisplayName("RT-5: when the other process has ended, all messages are returned immediately")
  void returnsAllWhenTheProcessHasEnded() {
    fill();
    link.sender.onPeerExited(OTHER, link.now);
    assertThat(link.returned).isEmpty();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    assertAllReturned(REMOVED);
    link.post(8, 1);
    assertThat(link.returned.get(7)).isEqualTo(new Returned(8, REMOVED));
  }

  @Test
  @DisplayName(
      "RT-5: the messages to a lost proc are returned with the cause, even those in flight")
  void namesTheLoss() {
    fill();

    link.sender.onLost(TestLink.RECEIVER, KILLED, link.now);
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    link.post(8, 1);

    List<?> reasons = link.returned.stream().map(Returned::why).toList();
    assertThat(reasons.subList(0, 6)).allMatch(new Unknown(Optional.of(KILLED))::equals);
    assertThat(reasons.subList(6, 8)).allMatch(KILLED::equals);
  }

  @Test
  @DisplayName(
      "RT-5: a loss closes a link that has never been answered, until a successor is known")
  void aLossClosesAnUnansweredLink() {
    link.box(1);
    link.post(1, 1);

    for (int i = 0; i < 2; i++) {
      link.sender.onLost(OTHER, KILLED, link.now);
      link.sender.onPeerExited(OTHER, link.now);
      link.sender.onKnown(TestLink.RECEIVER);
      link.post(2 + i, 1);
    }
    link.exchange();

    assertThat(link.returned).containsExactly(new Returned(1, KILLED));
    assertThat(link.box(1).messages).containsExactly(2, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("RT-5: a link probes the address of a lost proc only briefly after a later message")
  void doesNotRedialALostProc(boolean isExitKnownFirst) {
    fill();
    if (isExitKnownFirst) {
      link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    }
    link.sender.onLost(TestLink.RECEIVER, KILLED, link.now);
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    link.pass(1000);
    assertThat(link.frames()).isEmpty();

    link.post(8, 1);
    assertThat(link.frames()).hasSize(1);
    link.pass(10_000);
    assertThat(link.frames()).isEmpty();
  }

  @Test
  @DisplayName("RT-5: a link lets a node finish its exit before it probes for a successor")
  void doesNotProbeAnExitingNode() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    link.receiver.exit(REMOVED, link.now);
    link.exchange();

    link.pass(1000);
    assertThat(link.frames()).allMatch(Frame::isFin);
    link.pass(2000);
    assertThat(link.frames()).singleElement().matches(Frame::ackRequested);
  }

  @Test
  @DisplayName(
      "RT-5: a message during the exit of a proc leads to a probe, however short the echo TTL")
  void probesForAMessageDuringAnExit() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    link.receiver.exit(KILLED, link.now);
    link.exchange();

    link.post(2, 1);
    link.pass(2500);

    assertThat(link.frames()).anyMatch(Frame::ackRequested);
  }

  @Test
  @DisplayName("RT-5: the loss of another process at the address does not affect an open link")
  void aLateLossChangesNothing() {
    fill();

    link.sender.onLost(OTHER, KILLED, link.now);
    link.sender.onPeerExited(OTHER, link.now);

    assertThat(link.returned).isEmpty();
  }

  @Test
  @DisplayName("PA-27: a message to a node that has had no echo is certainly undelivered")
  void aMessageWithoutAnEchoIsCertain() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    link.box(1).inboxes.get(0).begin(link.now);
    link.exchangeUntilQuiet();
    link.pass(5000);
    link.post(2, 1);
    link.frames().forEach(frame -> link.receiver.onFrame(frame, link.now));

    link.sender.onPeerExited(TestLink.RECEIVER, link.now);

    assertThat(link.returned).containsExactly(new Returned(2, REMOVED));
    assertThat(link.box(1).messages).containsExactly(1);
  }

  @Test
  @DisplayName("PA-27: a node that exits waits only for the senders that it has heard lately")
  void waitsOnlyForRecentSenders() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    link.pass(5000);

    link.receiver.exit(REMOVED, link.now);

    assertThat(link.receiver.awaitsFin()).isFalse();
    link.hear();
    assertThat(link.returned).containsExactly(new Returned(1, REMOVED));
    assertThat(link.frames().get(0).isFin()).isTrue();
  }

  @Test
  @DisplayName("PA-27: the final ack settles the messages that have begun since the previous ack")
  void theFinalAckSettlesEachMessage() {
    link.open();
    link.post(1, 1);
    link.post(2, 1);
    link.transmit();
    link.box(1).inboxes.get(0).begin(link.now);

    link.receiver.exit(REMOVED, link.now);
    link.hear();

    assertThat(link.returned).containsExactly(new Returned(2, REMOVED));
  }

  @Test
  @DisplayName("PA-27: a final ack closes a link even if it is the first ack")
  void theFirstAckMayBeFinal() {
    link.receiver.exit(REMOVED, link.now);
    link.post(1, 1);
    link.roundTrip();

    assertThat(link.returned).containsExactly(new Returned(1, REMOVED));
  }

  @Test
  @DisplayName(
      "PA-27: the final ack of a receiver that has lost its state leaves the outcomes unknown")
  void aFinalAckWithoutStateProvesNothing() {
    fill();
    link.replaceReceiver(TestLink.RECEIVER);
    link.receiver.exit(REMOVED, link.now);
    link.hear();

    assertAllReturned(REMOVED);
  }

  @Test
  @DisplayName(
      "RT-5: a receiver that has forgotten the epoch leaves even the first frame's outcome unknown")
  void aForgottenEpochClosesTheLink() {
    link.open();
    link.pass(1000);
    link.post(1, 1);
    link.sender.onAck(
        LinkAck.forgotten(TestLink.RECEIVER, link.frames().get(0), link.now), link.now);

    assertThat(link.returned).containsExactly(new Returned(1, new Unknown()));
  }

  @Test
  @DisplayName("RT-5: the loss of a shared JVM is reported as the loss of each message's own proc")
  void namesTheProcOfTheMessage() {
    link.post(1, 1);
    link.sender.onLost(OTHER, new ProcLost(ProcId.parse("w[0]"), "was killed"), link.now);
    link.sender.onPeerExited(OTHER, link.now);

    assertThat(link.returned)
        .containsExactly(new Returned(1, new ProcLost(ProcId.parse("w[1]"), "was killed")));
  }

  @Test
  @DisplayName("RT-5: when this node terminates, all messages are returned")
  void returnsAllOnTermination() {
    fill();
    assertThat(link.sender.isDrained(200 * TestLink.MILLI, link.now)).isFalse();
    link.silence(400);
    assertThat(link.sender.isDrained(200 * TestLink.MILLI, link.now)).isTrue();

    link.sender.terminate(new NodeRemoved("here"), link.now);

    assertAllReturned(new NodeRemoved("here"));
  }

  @Test
  @DisplayName(
      "RT-5: the link of a terminating node stays closed, although the peer still responds")
  void staysClosedAfterTermination() {
    NodeRemoved why = new NodeRemoved("here");
    link.box(1);
    link.sender.terminate(why, link.now);

    link.post(1, 1);
    for (int round = 0; round < 100; round++) {
      link.roundTrip(); // long enough for a probe and its ack
    }
    link.post(2, 1);
    link.sender.onKnown(TestLink.RECEIVER);
    link.post(3, 1);

    assertThat(link.returned)
        .containsExactly(new Returned(1, why), new Returned(2, why), new Returned(3, why));
  }

  @Test
  @DisplayName("RT-5: messages are returned in the order of posting")
  void returnsInTheOrderOfPosting() {
    for (int i = 1; i <= 6; i++) {
      link.box(i % 2);
      link.post(i, i % 2);
    }
    link.exchange();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    assertThat(link.returned).extracting(Returned::message).containsExactly(1, 2, 3, 4, 5, 6);
  }

  @Test
  @DisplayName(
      "RT-5: messages to a removed node are returned when its echo has expired, not before")
  void returnsAllAfterTheEchoOfANodeThatWasRemoved() {
    fill();
    link.sender.onRemoved(TestLink.RECEIVER, link.now);
    link.silence(900);
    assertThat(link.returned).isEmpty();
    link.silence(350);
    assertAllReturned(REMOVED);
    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.CLOSED);
  }

  @Test
  @DisplayName("RT-5: a removed node stays removed when it seals its epoch")
  void remembersThatTheNodeWasRemoved() {
    fill();
    link.sender.onRemoved(TestLink.RECEIVER, link.now);
    link.sender.onAck(TestLink.ack(2, 1, link.now + 99, link.now, 1, EchoState.SEALED), link.now);
    link.silence(1250);

    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.CLOSED);
    assertThat(link.returned).hasSize(7);
  }

  @Test
  @DisplayName("RT-5: late events of another process do not affect an open link")
  void lateEventsChangeNothing() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    link.sender.onKnown(OTHER);
    link.post(2, 1);
    link.exchange();

    assertThat(link.box(1).messages).containsExactly(1, 2);
    assertThat(link.returned).isEmpty();
  }

  @Test
  @DisplayName("RT-5: a new process at the address reopens a closed link")
  void reopensForANewProcess() {
    fill();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    assertAllReturned(REMOVED);
    link.sender.onKnown(OTHER);
    link.replaceReceiver(OTHER);
    link.box(1).messages.clear();

    link.post(8, 1);
    link.exchange();

    assertThat(link.box(1).messages).containsExactly(8);
    assertThat(link.returned).hasSize(7);
  }

  @Test
  @DisplayName("RT-5: the clock of a new process may be behind that of the previous one")
  void forgetsTheClockOfThePreviousProcess() {
    link.open();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    link.sender.onAck(TestLink.ack(OTHER, 2, -500, -500, 0, EchoState.EXPIRED), link.now);

    assertThat(link.frames()).map(Frame::echo).containsExactly(-500L);
  }

  @Test
  @DisplayName("RT-5: the answer of a new process proves that the previous one has ended")
  void aNewProcessProvesTheEndOfThePreviousOne() {
    fill();
    Frame frame = new Frame(1, TestLink.RECEIVER, 1, Frame.NO_ECHO, 0, 0, 7, 1, true, List.of());
    link.sender.onAck(LinkAck.notMe(OTHER, frame, link.now), link.now);
    assertAllReturned(REMOVED);
  }

  @Test
  @DisplayName("RT-5: an old ack of another process is ignored")
  void ignoresOldAcksOfOtherProcesses() {
    fill();
    link.sender.onAck(ack(OTHER, link.now, 1), link.now);
    Frame old = new Frame(1, 77, 0, Frame.NO_ECHO, 0, 0, 1, 1, true, List.of());
    link.sender.onAck(LinkAck.notMe(OTHER, old, link.now), link.now);
    assertThat(link.returned).isEmpty();
    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.OPEN);
  }

  @Test
  @DisplayName("RT-5: acks of an ended process are ignored")
  void ignoresAcksOfAnEndedProcess() {
    fill();
    link.sender.onPeerExited(TestLink.RECEIVER, link.now);
    link.sender.onAck(ack(TestLink.RECEIVER, link.now + 1, 2), link.now);
    assertThat(link.sender.stats(0, 0).state()).isEqualTo(State.CLOSED);
  }

  @Test
  @DisplayName("RT-5: messages are returned as unknown if the receiver has lost its state")
  void returnsMessagesIfTheReceiverHasLostItsState() {
    fill();
    link.sender.onAck(ack(TestLink.RECEIVER, link.now + 1, 1), link.now);
    assertAllReturned(UNREACHABLE);
  }

  @Test
  @DisplayName("RT-5: a sealed epoch does not extend the timeout")
  void aSealDoesNotExtendTheTimeout() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    DeliveryCounter old = link.box(1).inboxes.get(0);
    link.pass(1500);
    link.post(2, 1);
    long posted = link.now;
    link.frames();
    link.pass(6000);
    assertThat(old.begin(link.now)).isFalse();
    LinkAck sealed = Optional.ofNullable(link.receiver.poll(link.now)).orElseThrow();
    link.sender.onAck(sealed, link.now);

    link.silence((posted - link.now) / TestLink.MILLI + 10_050);

    assertThat(link.returned).extracting(Returned::message).containsExactly(1, 2);
  }
}
