package io.rankmesh.internal.compute.collective;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.compute.collective.Packet.Content;
import io.rankmesh.internal.compute.collective.Packet.Stream;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * The packets that have arrived at a rank, and that no receive call has taken yet. Not thread-safe.
 */
final class Mailbox {
  /** The queued packets, by sender, group and tag. Contains no empty queues. */
  private final Map<Stream, Queue<Arrival>> streams = new HashMap<>();

  private long arrivals;

  private record Arrival(long number, Content content) {}

  void add(Content content) {
    streams
        .computeIfAbsent(content.stream(), stream -> new ArrayDeque<>(2))
        .add(new Arrival(arrivals++, content));
  }

  boolean has(Stream stream) {
    return streams.containsKey(stream);
  }

  /**
   * Finds the oldest queued packet with this group and tag, from any sender, and returns the key
   * with which to {@link #take} it.
   */
  Optional<Stream> oldest(String group, int tag) {
    return streams.entrySet().stream()
        .filter(entry -> entry.getKey().tag() == tag && entry.getKey().group().equals(group))
        .min(Comparator.comparingLong(entry -> entry.getValue().element().number()))
        .map(Map.Entry::getKey);
  }

  /** Removes and returns the oldest packet with this sender, group and tag. There must be one. */
  Content take(Stream stream) {
    Queue<Arrival> queue = requireNonNull(streams.get(stream));
    Content first = queue.remove().content();
    if (queue.isEmpty()) {
      streams.remove(stream);
    }
    return first;
  }

  /** Discards all packets, and returns the combinations of sender, group and tag that they had. */
  List<Stream> clear() {
    List<Stream> unread = List.copyOf(streams.keySet());
    streams.clear();
    return unread;
  }
}
