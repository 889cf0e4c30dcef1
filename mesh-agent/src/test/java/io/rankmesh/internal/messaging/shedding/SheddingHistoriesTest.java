package io.rankmesh.internal.messaging.shedding;

import static io.rankmesh.internal.messaging.shedding.SimulatedService.millis;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.messaging.shedding.SimulatedService.Query;
import io.rankmesh.internal.messaging.shedding.SimulatedService.Tally;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random mixtures of callers, which a random disturbance hits. The system properties {@code
 * -Dmesh.shedding.histories} and {@code -Dmesh.shedding.seed} set their number and the first seed.
 */
class SheddingHistoriesTest {
  private static final int HISTORIES = Integer.getInteger("mesh.shedding.histories", 150);
  private static final long SEED = Long.getLong("mesh.shedding.seed", 0);

  /** The timeouts are from one to two of these, apart from those of writes. */
  private static final long SECOND = millis(1000);

  private static final long DISTURBED_AT = 5 * SECOND;
  private static final long RECOVERY = 8 * SECOND;
  private static final long END = 35 * SECOND;

  @Test
  @DisplayName("AM-14: a few seconds after a disturbance, a load that fits loses nothing")
  void aLoadThatFitsRecovers() {
    assertRecovers(SEED, HISTORIES);
  }

  @Test
  @Tag("nightly")
  void theSameHoldsForNewSeeds() {
    assertRecovers(ThreadLocalRandom.current().nextLong(1L << 40), 10_000);
  }

  private static void assertRecovers(long first, int count) {
    List<History> fitting =
        LongStream.range(first, first + count)
            .parallel()
            .mapToObj(History::new)
            .filter(History::fits)
            .toList();

    assertThat(fitting).hasSizeGreaterThan(count / 2);
    assertThat(fitting.parallelStream().flatMap(history -> history.losses().stream())).isEmpty();
  }

  private record History(long seed) {
    /** A load fits if it loses nothing without the disturbance, even with shorter timeouts. */
    boolean fits() {
      Mixture calm = new Mixture(seed, /* patience= */ 0.85);
      calm.service.pass(END + 2 * SECOND);
      return calm.callers.values().stream().allMatch(tally -> tally.lost.isEmpty());
    }

    List<String> losses() {
      Mixture mixture = new Mixture(seed, /* patience= */ 1);
      mixture.service.pass(DISTURBED_AT);
      long length = mixture.draw(300, 5000);
      String disturbance = mixture.disturb(length);
      mixture.service.pass(END);
      long from = DISTURBED_AT + length + RECOVERY;
      return mixture.callers.entrySet().stream()
          .filter(caller -> caller.getValue().lostSince(from) > 0)
          .map(caller ->
              "seed %s: after %s for %s ms, %s of %s has lost %s, the last at %s ms%n"
                  .formatted(
                      seed,
                      disturbance,
                      length / millis(1),
                      caller.getKey(),
                      mixture.callers.keySet(),
                      caller.getValue().lostSince(from),
                      caller.getValue().lost.getLast() / millis(1)))
          .toList();
    }
  }

  private static final class Mixture {
    final SimulatedService service;
    final Map<String, Tally> callers = new LinkedHashMap<>();
    private final Random random;
    private final int threads;
    private int slowdown = 1;

    Mixture(long seed, double patience) {
      random = new Random(new SplittableRandom(seed).nextLong());
      service = new SimulatedService(seed, random.nextInt(1, 4), /* replicas= */ 1);
      threads = random.nextInt(4) == 0 ? 4 : 1;
      service.members().forEach(member -> member.threads = threads);
      int count = random.nextInt(1, 4);
      for (int caller = 0; caller < count; caller++) {
        addCaller(caller, 1.0 / count, patience);
      }
    }

    long draw(int leastMillis, int mostMillis) {
      return millis(random.nextInt(leastMillis, mostMillis));
    }

    private LongSupplier cost(long mean) {
      LongSupplier usual = service.about(mean * threads);
      return () -> slowdown * usual.getAsLong();
    }

    private void addCaller(int number, double share, double patience) {
      long cost = draw(4, 40);
      int kind = random.nextInt(4);
      int phases = random.nextInt(4) == 0 ? 2 : 1;
      long timeout = (long) (patience * (kind == 0 ? 75 * SECOND : draw(1000, 2000)));
      Query query =
          new Query(
              "type " + random.nextInt(2),
              timeout,
              /* priority= */ random.nextInt(5) == 0 ? 1 : 0,
              List.of(cost(cost), cost(millis(1))).subList(0, phases));
      double part = share * random.nextDouble(0.2, 0.9);
      int open = (int) Math.max(1, part * SECOND / cost / phases);
      String name =
          "%s: %s %.2f, %s ms, %s phases, timeout %s, priority %s"
              .formatted(
                  number,
                  List.of("writes", "closed", "regular", "random").get(kind),
                  part,
                  cost / millis(1),
                  phases,
                  timeout / millis(1),
                  query.priority());
      long interval = (long) (cost / part);
      callers.put(
          name,
          switch (kind) {
            case 0, 1 -> service.closedLoop(query, open, END);
            case 2 -> service.openLoop(query, () -> interval, END);
            default -> service.openLoop(query, service.randomly(cost / part), END);
          });
    }

    String disturb(long length) {
      return switch (random.nextInt(4)) {
        case 0 -> {
          service.first().stall(length);
          yield "a stall of one shard";
        }
        case 1 -> {
          service.members().forEach(member -> member.stall(length));
          yield "a stall of all shards";
        }
        case 2 -> {
          slowdown = random.nextInt(2, 10);
          service.after(length, () -> slowdown = 1);
          yield "a slowdown by " + slowdown;
        }
        default -> {
          double load = random.nextDouble(0.5, 6);
          Query query = Query.of(draw(1000, 2000), cost(millis(20))).named("type 0");
          service.openLoop(query, service.randomly(millis(20) / load), length);
          yield "a surge of %.1f".formatted(load);
        }
      };
    }
  }
}
