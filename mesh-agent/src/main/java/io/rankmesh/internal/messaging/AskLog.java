package io.rankmesh.internal.messaging;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Records when the actors of a node replied to the latest asks, for the analysis of hangs and
 * stragglers. Thread-safe. Times are values of {@link AwakeClock#nanos}.
 */
final class AskLog {
  private static final int KEPT = 64;

  private final Map<String, Ask> latest = new ConcurrentHashMap<>();
  private final Queue<String> oldestFirst = new ConcurrentLinkedQueue<>();

  /** Records that a request has arrived, and returns its ask. */
  Ask onRequest(MessageEnvelope request, Class<?> type, long now) {
    ReplyAddress replyTo = request.headers().replyTo().orElseThrow();
    Ask ask = latest.get(replyTo.ask());
    if (ask == null) {
      ask = new Ask(replyTo, request.destination().owner(), type, request.sender(), now);
      // Skip asks to agents: supervision sends them periodically, so they would displace those of
      // users.
      if (!ask.isToAgents() && latest.putIfAbsent(replyTo.ask(), ask) == null) {
        oldestFirst.add(replyTo.ask());
        if (latest.size() > KEPT) {
          Optional.ofNullable(oldestFirst.poll()).ifPresent(latest::remove);
        }
      }
    }
    ask.replyTimes.putIfAbsent(request.destination().owner().owner().rank().value(), Ask.NO_REPLY);
    return ask;
  }

  /** Returns the progress of the latest asks to a world, and of older ones that are open. */
  List<AskProgress> progress(WorldId world, Stream<Ask> open) {
    long now = AwakeClock.nanos();
    return Stream.concat(latest.values().stream(), open)
        .filter(ask -> ask.first.world().equals(world) && !ask.isToAgents())
        .distinct()
        .sorted(Comparator.comparingLong(ask -> ask.arrivedAt - now))
        .map(ask -> ask.progress(now))
        .toList();
  }

  /** The part of an ask that has reached this node. */
  static final class Ask {
    private static final Long NO_REPLY = -1L;

    private final ReplyAddress replyTo;
    private final ActorId first;
    private final String type;
    private final ActorId caller;
    private final long arrivedAt;
    private final Map<Integer, Long> replyTimes = new ConcurrentHashMap<>(); // by rank

    private Ask(ReplyAddress replyTo, ActorId first, Class<?> type, ActorId caller, long now) {
      this.replyTo = replyTo;
      this.first = first;
      this.type = type.getSimpleName();
      this.caller = caller;
      this.arrivedAt = now;
    }

    void onReply(int rank, long now) {
      replyTimes.put(rank, Math.max(0, now - arrivedAt));
    }

    private boolean isToAgents() {
      return first.name().equals(ProcMessage.AGENT_NAME);
    }

    private AskProgress progress(long now) {
      Map<Integer, Long> times = Map.copyOf(replyTimes);
      List<Integer> fastestFirst =
          times.keySet().stream()
              .filter(rank -> requireNonNull(times.get(rank)) >= 0)
              .sorted(Comparator.comparing(times::get))
              .toList();
      RankSet missing =
          RankSet.of(
              times.keySet().stream()
                  .filter(rank -> requireNonNull(times.get(rank)) < 0)
                  .mapToInt(rank -> rank)
                  .sorted());
      int slowest = missing.isEmpty() && !times.isEmpty() ? fastestFirst.get(times.size() - 1) : -1;
      int median = (times.size() - 1) / 2;
      return new AskProgress(
          replyTo.ask(),
          first.name(),
          type,
          times.size(),
          missing,
          !missing.isEmpty() && now - arrivedAt < replyTo.timeout().toNanos(),
          Duration.ofNanos(now - arrivedAt),
          slowest,
          Duration.ofNanos(times.getOrDefault(slowest, 0L)),
          Duration.ofNanos(
              median < fastestFirst.size()
                  ? requireNonNull(times.get(fastestFirst.get(median)))
                  : 0),
          Optional.of(caller).filter(actor -> !actor.equals(Router.CLIENT)));
    }
  }
}
