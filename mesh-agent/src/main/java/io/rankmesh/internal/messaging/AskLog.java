package io.rankmesh.internal.messaging;

import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records when the actors of a node replied to the latest asks, for the analysis of hangs and
 * stragglers. Thread-safe.
 */
final class AskLog {
  private static final int KEPT = 64;
  private static final long NO_REPLY = -1;

  private final SequencedMap<String, Ask> latest = new LinkedHashMap<>();
  private @Nullable Ask newest; // the requests of one ask usually arrive in a row

  /** Records that a request has arrived. */
  synchronized Entry onRequest(MessageEnvelope request, long now) {
    String id = request.headers().replyTo().orElseThrow().ask();
    Ask ask = newest != null && newest.replyTo.ask().equals(id) ? newest : latest.get(id);
    if (ask == null) {
      ask = new Ask(request, now);
      // Supervision asks the agents periodically, which would displace the asks of users.
      if (!ask.isToAgents() && latest.put(id, ask) == null && latest.size() > KEPT) {
        latest.pollFirstEntry();
      }
    }
    newest = ask;
    Entry entry = new Entry(ask, request.destination().owner().owner().rank().value(), ask.last);
    ask.last = entry;
    return entry;
  }

  /** Returns the progress of the latest asks to a world, and of older ones that are open. */
  synchronized List<AskProgress> progress(WorldId world, List<Entry> open, long now) {
    return Stream.concat(latest.values().stream(), open.stream().map(entry -> entry.ask))
        .filter(ask -> ask.first.world().equals(world) && !ask.isToAgents())
        .distinct()
        .sorted(Comparator.comparingLong(ask -> ask.arrivedAt - now))
        .map(ask -> ask.progress(now))
        .toList();
  }

  /** Returns the name of a message's class, or what its serializer calls that class. */
  static String typeOf(MessageBody body) {
    return body.type() == Object.class
        ? body.payload().orElseThrow().manifest()
        : body.type().getName();
  }

  /** The request of an ask to one rank. */
  static final class Entry {
    private final Ask ask;
    private final int rank;
    private final @Nullable Entry previous;
    private volatile long duration = NO_REPLY;

    private Entry(Ask ask, int rank, @Nullable Entry previous) {
      this.ask = ask;
      this.rank = rank;
      this.previous = previous;
    }

    void onRead(Class<?> type) {
      if (!ask.type.equals(type.getName())) { // reading is cheaper than writing
        ask.type = type.getName();
      }
    }

    void onReply(long now) {
      duration = Math.max(0, now - ask.arrivedAt);
    }
  }

  /** The part of an ask that has reached this node. */
  private static final class Ask {
    final ReplyAddress replyTo;
    final ActorId first;
    final ActorId caller;
    final long arrivedAt;
    String type; // until a member has read the request, what its serializer calls the class
    @Nullable Entry last;

    Ask(MessageEnvelope request, long now) {
      this.replyTo = request.headers().replyTo().orElseThrow();
      this.first = request.destination().owner();
      this.caller = request.sender();
      this.arrivedAt = now;
      this.type = typeOf(request.body());
    }

    boolean isToAgents() {
      return first.name().equals(ProcMessage.AGENT_NAME);
    }

    AskProgress progress(long now) {
      SortedMap<Integer, Long> times = new TreeMap<>(); // a request may have been sent again
      for (Entry entry = last; entry != null; entry = entry.previous) {
        times.merge(entry.rank, entry.duration, Math::max);
      }
      List<Map.Entry<Integer, Long>> fastestFirst =
          times.entrySet().stream()
              .filter(time -> time.getValue() != NO_REPLY)
              .sorted(Map.Entry.comparingByValue())
              .toList();
      RankSet missing =
          RankSet.of(
              times.entrySet().stream()
                  .filter(time -> time.getValue() == NO_REPLY)
                  .mapToInt(Map.Entry::getKey));
      int slowest = missing.isEmpty() ? fastestFirst.getLast().getKey() : -1;
      int median = (times.size() - 1) / 2;
      return new AskProgress(
          replyTo.ask(),
          first.name(),
          type.replaceFirst(".*[.$]\\d*", ""),
          times.size(),
          missing,
          !missing.isEmpty() && now - arrivedAt < replyTo.timeout().toNanos(),
          Duration.ofNanos(now - arrivedAt),
          slowest,
          Duration.ofNanos(times.getOrDefault(slowest, 0L)),
          Duration.ofNanos(median < fastestFirst.size() ? fastestFirst.get(median).getValue() : 0),
          Optional.of(caller).filter(actor -> !actor.equals(Router.CLIENT)));
    }
  }
}
