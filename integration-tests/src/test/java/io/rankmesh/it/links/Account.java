package io.rankmesh.it.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.links.OutcomeFile.Entry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The outcomes of the messages in a trial.
 *
 * @param sent the number of all messages
 * @param delivered the number of messages whose handling has begun and that were not returned
 * @param notDelivered the number of messages returned as certainly not delivered
 * @param unknown the number of messages returned as unknown
 * @param unknownDelivered the number of unknown messages whose handling had begun
 * @param wrong the messages that violate RT-5
 */
record Account(
    int sent,
    int delivered,
    int notDelivered,
    int unknown,
    int unknownDelivered,
    List<String> wrong) {

  static Account of(Path directory, int count) {
    OutcomeFile begun = OutcomeFile.open(directory.resolve(TrialNode.BEGUN));
    OutcomeFile returned = OutcomeFile.open(directory.resolve(TrialNode.RETURNED));
    int[] sums = new int[4];
    List<String> wrong = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      Entry in = begun.read(number);
      Entry back = returned.read(number);
      if (isWrong(in, back)) {
        wrong.add(number + ": begun " + in + ", returned " + back);
      }
      boolean isUnknown = back.last() == Outcome.UNKNOWN;
      sums[0] += back.times() == 0 ? in.times() : 0;
      sums[1] += back.times() > 0 && !isUnknown ? 1 : 0;
      sums[2] += isUnknown ? 1 : 0;
      sums[3] += isUnknown ? in.times() : 0;
    }
    return new Account(count, sums[0], sums[1], sums[2], sums[3], wrong);
  }

  /**
   * Returns whether a message was lost, damaged or reordered, has several outcomes, or was
   * delivered although it was returned as not delivered.
   */
  private static boolean isWrong(Entry in, Entry back) {
    return in.times() + back.times() == 0
        || in.times() > 1
        || in.times() > 0 && in.last() != Outcome.BEGUN
        || back.times() > 1
        || in.times() > 0 && back.times() > 0 && back.last() != Outcome.UNKNOWN
        || in.times() > 0 && back.times() > 0 && in.at() > back.at();
  }

  /** Asserts that each message has exactly one of the three outcomes. */
  Account check() {
    assertThat(wrong).as(toString()).isEmpty();
    assertThat(delivered + notDelivered + unknown).isEqualTo(sent);
    return this;
  }

  @Override
  public String toString() {
    return delivered
        + " delivered, "
        + notDelivered
        + " not delivered, "
        + unknown
        + " unknown ("
        + unknownDelivered
        + " of them delivered before), wrong: "
        + wrong.size();
  }
}
