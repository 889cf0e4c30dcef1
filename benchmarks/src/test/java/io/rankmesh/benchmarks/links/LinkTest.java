package io.rankmesh.benchmarks.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Short runs of the benchmark, which measures in real time. */
@Tag("faults")
class LinkTest {
  private static final Case SENT = new Case(100, 2);
  private static final Plan SHORT =
      new Plan(
          Duration.ofMillis(50),
          Duration.ofMillis(100),
          false,
          Duration.ofMillis(50),
          Duration.ofMillis(100),
          100);

  @ParameterizedTest
  @EnumSource
  void sendsRecordsOfTheConfiguredSizeAndReceivesReplies(Contestant contestant) throws Exception {
    try (Link receiving = contestant.open(Optional.empty());
        Link sending = contestant.open(Optional.of(receiving.system().address().toString()))) {
      PayloadCost cost = new PayloadCost(sending.system());
      assertThat(cost.serializedBytes(cost.filler(100))).isBetween(98, 102);
      assertThat(cost.serializedBytes(cost.filler(10_000))).isBetween(9_998, 10_002);
      sending.awaitReady();
      receiving.awaitReady();
      Side receiver = new ReceiverSide(receiving, SENT);
      Side sender = new SenderSide(sending, SENT);

      sender.reply(SenderSide.CONNECT, receiver.reply(ReceiverSide.CONTACT));
      sender.reply(SenderSide.FLOOD);
      awaitMoreThan(2L * SENT.senders() * SENT.window(), receiver);
      sender.reply(SenderSide.QUIET);
      String roundTrips = sender.reply(SenderSide.PACE, "1000", "50", "100");

      assertThat(RoundTrips.parse(roundTrips).p50Micros()).isPositive();
    }
  }

  @Test
  void isMeasuredInTwoJvms() throws Exception {
    Run run = Run.of(Contestant.RAW_BINARY, SENT, SHORT, OptionalDouble.of(1_000));

    assertThat(run.sending().messages()).isPositive();
    assertThat(run.receiving().messages()).isPositive();
    assertThat(run.rate()).isEqualTo(1_000);
    assertThat(run.serializedBytes()).isEqualTo(100);
  }

  private static void awaitMoreThan(long messages, Side receiver) {
    Waiting.until(
        "more than " + messages + " messages",
        () -> {
          try {
            return Usage.parse(receiver.reply(ReceiverSide.USAGE)).messages() > messages;
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        });
  }
}
