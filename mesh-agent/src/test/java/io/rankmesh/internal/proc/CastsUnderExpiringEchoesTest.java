package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Casts with an echo TTL so short that echoes keep expiring, which ends epochs while casts wait in
 * mailboxes.
 */
class CastsUnderExpiringEchoesTest {
  private static final String SHORT =
      "mesh.link { delivery-timeout = 1s, advanced { echo-ttl = 30ms, probe-after = 20ms } }";

  private final TestNode here = new TestNode(SHORT);
  private final TestNode there = new TestNode(SHORT);
  private final CastWorld world = new CastWorld(here, there);

  /** The handled casts of each rank, in order. */
  private final Map<Integer, Queue<Integer>> handled = new ConcurrentHashMap<>();

  private final Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();

  @AfterEach
  void stopNodes() {
    here.close();
    there.close();
  }

  @Test
  @Tag("slow")
  @DisplayName("RT-5: while echoes expire, each cast is handled once and in order, or returned")
  void eachCastIsHandledOnceOrReturned() {
    List<Integer> ranks = List.of(1, 3);
    ranks.forEach(this::handle);
    TestCaster caster = new TestCaster(here, returned::add);
    Receivers group = world.of(1, 3);
    AtomicInteger casts = new AtomicInteger();

    Waiting.until(
        "the end of several epochs",
        () -> {
          for (int i = 0; i < 300; i++) {
            caster.cast(group, casts.getAndIncrement());
          }
          Waiting.untilAsserted(() -> assertOutcomes(casts.get()));
          return casts.get() >= 1500 && here.statsOf(there).orElseThrow().epoch() > 3;
        });

    for (int rank : ranks) {
      List<Integer> got = new ArrayList<>(handled.get(rank));
      assertThat(got).isSorted().doesNotHaveDuplicates();
      List<Undeliverable> back = returnedTo(rank);
      assertThat(back).extracting(this::number).doesNotHaveDuplicates();
      assertThat(back)
          .filteredOn(one -> one.isCertain())
          .extracting(this::number)
          .noneMatch(got::contains); // on a busy machine, a rank may have handled none
    }
    world.awaitRest();
  }

  /** Asserts that each cast was either handled by both members or returned. */
  private void assertOutcomes(int casts) {
    for (int rank : handled.keySet()) {
      Set<Integer> outcomes = new HashSet<>(handled.get(rank));
      returnedTo(rank).forEach(back -> outcomes.add(number(back)));
      assertThat(outcomes).hasSize(casts);
    }
  }

  private int number(Undeliverable back) {
    return (Integer) back.message();
  }

  private List<Undeliverable> returnedTo(int rank) {
    return returned.stream().filter(back -> back.rank() == rank).toList();
  }

  private void handle(int rank) {
    handled.put(rank, new ConcurrentLinkedQueue<>());
    world.spawn(
        rank,
        Integer.class,
        ports ->
            Behaviors.receiveMessage(number -> {
              handled.get(rank).add(number);
              work(rank == 1 ? 200 : 0);
              return Behaviors.same();
            }));
  }

  /** Delays one member, so that epochs end between the two. */
  private static void work(int micros) {
    long until = System.nanoTime() + TimeUnit.MICROSECONDS.toNanos(micros);
    while (System.nanoTime() < until) {
      Thread.onSpinWait();
    }
  }
}
