package io.rankmesh.internal.proc.service;

import com.fasterxml.jackson.core.JacksonException;
import io.rankmesh.internal.time.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a prepared value that has become unusable, such as an index that a full disk has closed,
 * from bad requests. A reload may take a rank down for minutes, so the value counts as unusable
 * only if all of this is true:
 *
 * <ul>
 *   <li>The member has handled no message for a while, and has thrown in many.
 *   <li>The error was always the same, and none of those that stand for bad input.
 *   <li>The error does not depend on the message. Either the value's own code has thrown it for
 *       different messages, or the member has handled that message repeatedly. Once is not enough,
 *       because a write may be refused when it is retried.
 * </ul>
 *
 * <p>Messages are identified by their fingerprints. Not thread-safe.
 */
final class ValueHealth {
  private static final int MIN_FAILURES = 10;
  private static final Duration MIN_DURATION = Duration.ofSeconds(5);
  private static final Duration MAX_GAP = Duration.ofMinutes(1);
  private static final int MAX_CAUSES = 20;

  private final Backoff reloads = new Backoff(Duration.ofMinutes(1), Duration.ofHours(1));
  private OptionalInt repeatable = OptionalInt.empty();
  private Optional<Streak> streak = Optional.empty();
  private boolean hasValueWorked;

  /** Failures with the same error, between which no message was handled. */
  private static final class Streak {
    final String error;
    final int firstMessage;
    final Instant since;
    Instant lastAt;
    int failures;
    boolean isIndependent;
    boolean isConclusive;

    Streak(String error, int firstMessage, Instant since) {
      this.error = error;
      this.firstMessage = firstMessage;
      this.since = since;
      this.lastAt = since;
    }
  }

  void onHandled(int message, boolean isRepetition) {
    repeatable = isRepetition ? OptionalInt.of(message) : OptionalInt.empty();
    streak = Optional.empty();
    hasValueWorked = true;
  }

  /**
   * @param value the class of the prepared value
   */
  void onThrown(int message, Throwable thrown, Class<?> value, Instant now) {
    List<Throwable> causes =
        Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    if (causes.stream().anyMatch(ValueHealth::isAboutInput)) {
      return;
    }
    String error = causes.getLast().toString();
    Streak current =
        streak
            .filter(it -> it.error.equals(error) && now.isBefore(it.lastAt.plus(MAX_GAP)))
            .orElseGet(() -> new Streak(error, message, now));
    streak = Optional.of(current);
    current.failures++;
    current.lastAt = now;
    current.isIndependent |=
        (message != current.firstMessage && isThrownIn(value, causes))
            || repeatable.equals(OptionalInt.of(message));
    current.isConclusive =
        current.isIndependent
            && current.failures >= MIN_FAILURES
            && !now.isBefore(current.since.plus(MIN_DURATION));
  }

  private static boolean isThrownIn(Class<?> value, List<Throwable> causes) {
    Set<String> classes =
        Stream.concat(withSuperclasses(value), partsOf(value)).collect(Collectors.toSet());
    return causes.stream()
        .flatMap(cause -> Stream.of(cause.getStackTrace()))
        .anyMatch(frame -> classes.contains(frame.getClassName()));
  }

  /**
   * Returns the classes of a value's fields, because a value often just holds an index or a client.
   * Those of the JDK are left out: a thread or a pool is in the stack of any handler.
   */
  private static Stream<String> partsOf(Class<?> value) {
    try {
      return Stream.of(value.getDeclaredFields())
          .flatMap(field -> withSuperclasses(field.getType()))
          .filter(name -> !name.startsWith("java."));
    } catch (LinkageError missingOptionalLibrary) {
      return Stream.empty();
    }
  }

  private static Stream<String> withSuperclasses(Class<?> type) {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .map(Class::getName);
  }

  private static boolean isAboutInput(Throwable thrown) {
    return thrown instanceof IllegalArgumentException
        || thrown instanceof IndexOutOfBoundsException
        || thrown instanceof NullPointerException
        || thrown instanceof JacksonException;
  }

  boolean isUnusable() {
    return streak.filter(it -> it.isConclusive).isPresent();
  }

  /**
   * Returns how long a failing member keeps its value. That is at least as long as a load takes, so
   * a reload at most doubles an outage that would have ended by itself. A value with which no
   * message was ever handled also waits for a backoff, because a new one will probably fail too.
   */
  Duration reloadDelay(Duration loadTime) {
    return hasValueWorked ? loadTime : Collections.max(List.of(loadTime, reloads.peek()));
  }

  void onReload() {
    streak = Optional.empty();
    if (hasValueWorked) {
      reloads.reset();
    } else {
      reloads.next();
    }
    hasValueWorked = false;
  }
}
