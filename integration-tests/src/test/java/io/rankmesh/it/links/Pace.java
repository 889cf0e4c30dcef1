package io.rankmesh.it.links;

import io.rankmesh.chaos.workload.Blob;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends numbered messages at a constant rate.
 *
 * @param perSecond the number of messages, sent in bursts each millisecond
 * @param fillerBytes the size of each message without its number
 */
record Pace(int perSecond, int fillerBytes) {
  /** Returns message 0, which shows that the receiver is reachable. */
  Number first() {
    return new Number(0, Blob.random(fillerBytes));
  }

  /**
   * Sends messages, starting with this number, until {@code enough} is true.
   *
   * @return the next number
   */
  int from(int first, Consumer<Number> send, BooleanSupplier enough) {
    Blob filler = Blob.random(fillerBytes);
    long start = System.nanoTime();
    int number = first;
    while (!enough.getAsBoolean() && number < OutcomeFile.CAPACITY) {
      long due = start + (number - first) * TimeUnit.SECONDS.toNanos(1) / perSecond;
      if (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      } else {
        send.accept(new Number(number++, filler));
      }
    }
    return number;
  }
}
