package io.rankmesh.http;

import io.rankmesh.internal.concurrent.Background;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The latest events, which each reader consumes at its own pace and can resume after a reconnect.
 * The oldest events are discarded when the total size exceeds a limit. Thread-safe.
 */
@SuppressWarnings("UndefinedEquals") // futures are compared by identity
final class EventBuffer {
  /**
   * An event.
   *
   * @param position sequence number of the event, starting at 1
   * @param world name of its world
   */
  record Entry(long position, String world, String json) {}

  private final int maxSize;
  private final Deque<Entry> entries = new ArrayDeque<>();
  private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();
  private long size;
  private long last;

  /**
   * @param maxSize maximum number of characters of all events
   */
  EventBuffer(int maxSize) {
    this.maxSize = maxSize;
  }

  synchronized void add(String world, String json) {
    last++;
    entries.add(new Entry(last, world, json));
    size += json.length();
    while (size > maxSize) {
      size -= entries.remove().json().length();
    }
    wakeReaders();
  }

  /** Records a gap in the events, which invalidates the positions of all readers. */
  synchronized void clear() {
    entries.clear();
    size = 0;
    last++;
    wakeReaders();
  }

  private void wakeReaders() {
    List.copyOf(waiting).forEach(reader -> reader.complete(null));
  }

  /** Returns the position of the latest event. */
  synchronized long last() {
    return last;
  }

  /** Returns whether the buffer contains every event after this position. */
  synchronized boolean isComplete(long position) {
    return position <= last && position >= last - entries.size();
  }

  /**
   * Returns the events after a position, as soon as there is one.
   *
   * @return an empty list after the timeout; nothing if events after this position were discarded
   */
  synchronized CompletableFuture<Optional<List<Entry>>> after(long position, Duration timeout) {
    if (position != last) {
      return CompletableFuture.completedFuture(read(position));
    }
    CompletableFuture<Void> reader = new CompletableFuture<>();
    waiting.add(reader);
    return Background.completeOnTimeout(reader, null, timeout)
        .thenApply(woken -> {
          waiting.remove(reader);
          return read(position);
        });
  }

  private synchronized Optional<List<Entry>> read(long position) {
    if (!isComplete(position)) {
      return Optional.empty();
    }
    List<Entry> next = new ArrayList<>();
    Iterator<Entry> newest = entries.descendingIterator();
    while (next.size() < last - position) {
      next.add(newest.next());
    }
    Collections.reverse(next);
    return Optional.of(next);
  }
}
