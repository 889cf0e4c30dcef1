package io.rankmesh.internal.messaging.shedding;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Shards whose members have a queue and a {@link LoadShedder}, and their callers, in virtual time.
 */
final class SimulatedService {
  final Random random;
  final List<List<Member>> shards = new ArrayList<>();
  long now;

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
  private final Map<Query, LaterAsks> laterAsks = new HashMap<>();
  private long scheduled;

  private record Event(long at, long number, Runnable action) {}

  /** The asks of one query. Each phase asks one replica of each shard, if the last was complete. */
  record Query(String type, long timeout, int priority, List<LongSupplier> phases) {
    static Query of(long timeout, LongSupplier... phases) {
      return new Query("query", timeout, 0, List.of(phases));
    }

    Query withPriority(int other) {
      return new Query(type, timeout, other, phases);
    }

    Query named(String other) {
      return new Query(other, timeout, priority, phases);
    }
  }

  /** The outcomes of a caller's queries, by the times at which they were sent. */
  static final class Tally {
    final List<Long> complete = new ArrayList<>();
    final List<Long> lost = new ArrayList<>();

    @Override
    public String toString() {
      return complete.size() + " complete, " + lost.size() + " lost";
    }

    long completeSince(long time) {
      return complete.stream().filter(sentAt -> sentAt >= time).count();
    }

    long lostSince(long time) {
      return lost.stream().filter(sentAt -> sentAt >= time).count();
    }
  }

  final class Member {
    final LoadShedder shedder = new LoadShedder();
    int threads = 1;
    long transit;
    int begun;
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private int ongoing;
    private int open;
    private long stall;

    /** Makes the next piece of work take longer. */
    void stall(long time) {
      stall += time;
    }

    /** Queues work of which the shedder knows nothing, such as a cast. */
    void cast(long cost, Runnable then) {
      queue.add(() -> work(cost, then));
      pull();
    }

    private void ask(Run run, long cost, Consumer<Boolean> onOutcome) {
      long sentAt = now;
      long timeout = run.query.timeout;
      int phase = run.phase;
      long reserve = phase == 0 ? run.later.reserve(timeout, now) : 0;
      open++;
      after(
          transit,
          () -> {
            AskKind kind =
                shedder.onArrival(run.query.type, run.query.priority, phase > 0, timeout);
            queue.add(() -> {
              long begunAt = now;
              kind.onLeft();
              if (shedder.admits(
                  new LoadShedder.Turn(
                      kind, run.seed, phase, sentAt - run.sentAt, reserve, now - sentAt, timeout),
                  now)) {
                begun++;
                work(
                    cost,
                    () -> {
                      shedder.onReplied(kind, begunAt, now);
                      open--;
                      onOutcome.accept(true);
                    });
              } else {
                open--;
                after(ROUND_TRIP, () -> onOutcome.accept(false));
              }
            });
            pull();
          });
    }

    private void work(long cost, Runnable then) {
      ongoing++;
      after(
          cost + stall,
          () -> {
            ongoing--;
            then.run();
            pull();
          });
      stall = 0;
    }

    private void pull() {
      while (ongoing < threads && !queue.isEmpty()) {
        queue.remove().run();
      }
    }
  }

  private static final long ROUND_TRIP = 200_000;

  /** Whether a query selects its replicas by a key, instead of by their open asks. */
  boolean isKeyed;

  /** How many shards get the later phases. */
  int laterShards = Integer.MAX_VALUE;

  /** The pause of a caller between two phases. */
  LongSupplier thinkTime = () -> 0;

  private final class Run {
    final Query query;
    final long sentAt = now;
    final int seed = random.nextInt();
    final List<Member> members;
    final Consumer<Boolean> onOutcome;
    final LaterAsks later;
    long firstEndedAt;
    int phase;
    int outstanding;
    boolean hasFailed;
    boolean isOver;

    Run(Query query, Consumer<Boolean> onOutcome) {
      this.query = query;
      this.onOutcome = onOutcome;
      this.later = laterAsks.computeIfAbsent(query, _ -> new LaterAsks());
      int key = random.nextInt(shards.getFirst().size());
      this.members = shards.stream().map(replicas -> choose(replicas, key)).toList();
      after(query.timeout, () -> end(false));
      ask();
    }

    private Member choose(List<Member> replicas, int key) {
      Member least = Collections.min(replicas, Comparator.comparingInt(it -> it.open));
      return isKeyed || least.open == replicas.get(key).open ? replicas.get(key) : least;
    }

    private void ask() {
      outstanding = phase == 0 ? members.size() : Math.min(members.size(), laterShards);
      LongSupplier cost = query.phases.get(phase);
      members
          .subList(0, outstanding)
          .forEach(member -> member.ask(this, cost.getAsLong(), this::onReply));
    }

    private void onReply(boolean isValue) {
      hasFailed |= !isValue;
      if (--outstanding > 0 || isOver) {
        return;
      }
      if (phase == 0) {
        firstEndedAt = now;
      } else {
        later.add(now - firstEndedAt, now);
      }
      if (hasFailed || ++phase == query.phases.size()) {
        end(!hasFailed);
      } else {
        after(thinkTime.getAsLong(), this::ask);
      }
    }

    private void end(boolean isComplete) {
      if (!isOver) {
        isOver = true;
        onOutcome.accept(isComplete);
      }
    }
  }

  SimulatedService(long seed, int shardCount, int replicas) {
    this.random = new Random(seed);
    for (int shard = 0; shard < shardCount; shard++) {
      shards.add(Stream.generate(Member::new).limit(replicas).toList());
    }
  }

  static long millis(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }

  Member first() {
    return shards.getFirst().getFirst();
  }

  Stream<Member> members() {
    return shards.stream().flatMap(List::stream);
  }

  /** Returns costs from a half to one and a half times the mean. */
  LongSupplier about(long mean) {
    return () -> random.nextLong(mean / 2, 3 * mean / 2);
  }

  void after(long delay, Runnable action) {
    events.add(new Event(now + delay, scheduled++, action));
  }

  void pass(long time) {
    long end = now + time;
    while (!events.isEmpty() && events.peek().at <= end) {
      Event next = events.remove();
      now = next.at;
      next.action.run();
    }
    now = end;
  }

  void send(Query query, Tally tally, Runnable then) {
    long sentAt = now;
    new Run(
        query,
        isComplete -> {
          (isComplete ? tally.complete : tally.lost).add(sentAt);
          then.run();
        });
  }

  /** Sends queries all at once. */
  Tally burst(Query query, int count) {
    Tally tally = new Tally();
    for (int sent = 0; sent < count; sent++) {
      send(query, tally, () -> {});
    }
    return tally;
  }

  /** Sends queries for some time, whatever their outcomes. */
  Tally openLoop(Query query, LongSupplier interval, long time) {
    Tally tally = new Tally();
    for (long at = 0; at < time; at += interval.getAsLong()) {
      after(at, () -> send(query, tally, () -> {}));
    }
    return tally;
  }

  /** Returns the intervals of a Poisson process. */
  LongSupplier randomly(double meanInterval) {
    return () -> (long) (random.nextExponential() * meanInterval);
  }

  /** Keeps a number of queries open for some time. */
  Tally closedLoop(Query query, int open, long time) {
    Tally tally = new Tally();
    for (int caller = 0; caller < open; caller++) {
      repeat(then -> send(query, tally, then), now + time);
    }
    return tally;
  }

  /** Runs a step again whenever it has ended. */
  void repeat(Consumer<Runnable> step, long until) {
    if (now < until) {
      step.accept(() -> repeat(step, until));
    }
  }
}
