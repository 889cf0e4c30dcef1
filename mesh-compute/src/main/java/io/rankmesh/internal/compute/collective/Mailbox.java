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

/** The packets that have arrived at a rank and were not received yet. Not thread-safe. */
final class Mailbox {
  /** The waiting packets of each stream. A stream is removed when its queue becomes empty. */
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

  /** Returns the stream with the oldest packet, among those of any source. */
  Optional<Stream> oldest(String group, int tag) {
    return streams.entrySet().stream()
        .filter(entry -> entry.getKey().tag() == tag && entry.getKey().group().equals(group))
        .min(Comparator.comparingLong(entry -> entry.getValue().element().number()))
        .map(Map.Entry::getKey);
  }

  /** Removes the first packet of a stream that {@link #has} one. */
  Content take(Stream stream) {
    Queue<Arrival> queue = requireNonNull(streams.get(stream));
    Content first = queue.remove().content();
    if (queue.isEmpty()) {
      streams.remove(stream);
    }
    return first;
  }

  /** Removes all packets, and returns their streams. */
  List<Stream> clear() {
    List<Stream> unread = List.copyOf(streams.keySet());
    streams.clear();
    return unread;
  }
}
