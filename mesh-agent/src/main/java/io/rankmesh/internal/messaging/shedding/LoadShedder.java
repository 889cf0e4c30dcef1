package io.rankmesh.internal.messaging.shedding;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which asks an actor skips, because it can't answer them all in time. Thread-safe.
 *
 * <p>An ask is <em>late</em>, and is skipped, if it has less time left than the actor needs. That
 * is enough for a burst. In a lasting overload, however, each shard would find other asks late, and
 * a query to all shards would hardly ever be complete.
 *
 * <p>So each session has a random <em>draw</em> between 0 and 1, which is the same at all its
 * receivers, and an actor in an {@link Overload} admits only the asks whose draw is below a
 * <em>share</em>. Shards under the same load reach about the same share, and so skip the same
 * sessions, without any message between them. Each {@link Tier} has a share of its own, and gets
 * only the time that the tiers before it leave.
 *
 * <p>The signal of an overload is the time in the queue, as in CoDel (Nichols and Jacobson,
 * "Controlling Queue Delay", 2012). The priorities and the shared draw are those of DAGOR (Zhou et
 * al., "Overload Control for Scaling WeChat Microservices", 2018).
 */
public final class LoadShedder {
  private final Map<Key, AskKind> kinds = new ConcurrentHashMap<>();
  private final Map<Key, Samples> costs = new ConcurrentHashMap<>();
  private final Map<Tier, Samples> ages = new ConcurrentHashMap<>();
  private final Map<Tier, Samples> phases = new ConcurrentHashMap<>();
  private final Map<Tier, Overload> overloads = new HashMap<>();

  private volatile @Nullable AskKind latest; // saves most lookups

  /** The kind of the latest ask that has begun, until its cost is known. */
  private @Nullable AskKind running;

  private long runningSince;
  private long shortestTimeout = Long.MAX_VALUE;

  private record Key(Object type, Tier tier) {}

  /**
   * An ask whose turn has come.
   *
   * @param seed that of its draw
   * @param phase how many asks of its session have preceded it
   * @param age how much of the timeout its session had used when the ask was sent
   * @param reserve how much its later asks are likely to need
   * @param waited the time since the ask was sent
   */
  public record Turn(
      AskKind kind, int seed, int phase, long age, long reserve, long waited, long timeout) {}

  /**
   * Records that an ask has entered the queue. Call {@link AskKind#onLeft} before its turn.
   *
   * @param type identifies the class of its message
   */
  public AskKind onArrival(Object type, int priority, boolean hasBegun, long timeout) {
    Tier tier = Tier.of(priority, hasBegun, timeout);
    AskKind kind = latest;
    if (kind == null || !kind.tier.equals(tier) || !kind.type.equals(type)) {
      kind = kinds.computeIfAbsent(new Key(type, tier), key -> newKind(key, timeout));
      latest = kind;
    }
    kind.waiting.incrementAndGet();
    return kind;
  }

  private AskKind newKind(Key key, long timeout) {
    Key anyPriority = new Key(key.type, Tier.of(/* priority= */ 0, key.tier.hasBegun(), timeout));
    Tier anyPhase = Tier.of(key.tier.priority(), /* hasBegun= */ false, timeout);
    return new AskKind(
        key.type,
        key.tier,
        timeout,
        costs.computeIfAbsent(anyPriority, _ -> new Samples(64)),
        ages.computeIfAbsent(anyPhase, _ -> new Samples(64)),
        phases.computeIfAbsent(anyPhase, _ -> new Samples(64)));
  }

  /** Returns whether the actor should begin an ask. */
  public synchronized boolean admits(Turn turn, long now) {
    endCost(now);
    turn.kind.onTurn(turn, now);
    shortestTimeout = Math.min(shortestTimeout, turn.timeout);
    boolean isAdmitted =
        isFarFromLate(turn)
            || decide(turn, AskQueue.of(turn.kind, turn.waited, kinds.values(), now), now);
    if (isAdmitted) {
      running = turn.kind;
      runningSince = now;
    }
    return isAdmitted;
  }

  /** A member that keeps up need not look at all its kinds of asks. */
  private boolean isFarFromLate(Turn turn) {
    return turn.waited < AskQueue.MIN_WAIT / AskQueue.MAX_PHASES * shortestTimeout
        && turn.age + turn.waited < AskQueue.MIN_WAIT * turn.timeout
        && (overloads.isEmpty() || !overloads.containsKey(turn.kind.tier));
  }

  private boolean decide(Turn turn, AskQueue queue, long now) {
    long used = turn.age + turn.waited;
    boolean isLate =
        used >= AskQueue.MIN_WAIT * turn.timeout && used + queue.duration() >= turn.timeout;
    Tier tier = turn.kind.tier;
    Overload overload = overloads.get(tier);
    if (overload != null && overload.isOver(queue, now)) {
      overloads.remove(tier);
      overload = null;
    }
    if (overload == null) {
      if (queue.excess() < 0 || !(isLate || (queue.givesWay() && queue.overflows()))) {
        return !isLate;
      }
      overload = new Overload(now);
      overloads.put(tier, overload);
    }
    double share = overload.share(queue, isLate, now);
    return !isLate && 1 - new SplittableRandom(turn.seed).nextDouble() <= share;
  }

  /** Records the time from the turn of an ask to its reply. */
  public synchronized void onReplied(AskKind kind, long begunAt, long now) {
    kind.durations.add(now - begunAt, now);
    if (kind.equals(running) && begunAt == runningSince) {
      endCost(now);
    }
  }

  private void endCost(long now) {
    if (running != null) {
      running.costs.add(now - runningSince, now);
      running = null;
    }
  }

  /** Returns the longest time that any of the latest asks has taken; 0 if there was none. */
  public synchronized long longestDuration() {
    return kinds.values().stream().mapToLong(kind -> kind.durations.maxOfAnyAge()).max().orElse(0);
  }
}
