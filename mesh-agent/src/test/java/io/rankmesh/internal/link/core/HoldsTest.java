package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import io.rankmesh.internal.link.core.Holds.Absent;
import io.rankmesh.internal.link.core.Holds.Gone;
import io.rankmesh.internal.link.core.Holds.Location;
import io.rankmesh.internal.link.core.Holds.Probe;
import io.rankmesh.internal.link.core.Holds.Resend;
import io.rankmesh.internal.link.core.Holds.Return;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.internal.link.core.Holds.Step;
import io.rankmesh.internal.link.core.Holds.Wait;
import io.rankmesh.topology.ActorId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The hold of one actor. Messages are their own numbers. */
class HoldsTest {
  private static final int SEEDS = Integer.getInteger("mesh.hold.seeds", 300);
  private static final ActorId ACTOR = ActorId.parse("train[0].a[0]");
  private static final UndeliverableReason RESTARTING = new Restarting(ACTOR);
  private static final UndeliverableReason LOST = new ProcLost(ACTOR.owner(), "is lost");
  private static final Running NEW = new Running("n", 2);

  private final LinkSettings limits = TestLink.limits(32, 1000, 32);
  private final Holds<ActorId, Integer> holds = new Holds<>(limits);

  @Test
  @DisplayName("AM-50: after any planned restarts, each message is delivered once, in order")
  void plannedRestartsLoseNothing() {
    int resent = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      History history = new History(seed, 1000, false).run();
      assertThat(history.delivered).as("seed %s", seed).isEqualTo(history.all());
      resent += history.resent;
    }
    assertThat(resent).isGreaterThan(10 * SEEDS);
  }

  @Test
  @DisplayName("AM-52: with failures and a small limit, it is delivered in order, or returned")
  void nothingIsDroppedSilently() {
    int returned = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      History history = new History(seed, 16, true).run();
      assertThat(history.delivered).as("seed %s", seed).isSorted();
      assertThat(Stream.concat(history.delivered.stream(), history.returned.stream()).sorted())
          .as("seed %s", seed)
          .isEqualTo(history.all());
      returned += history.returned.size();
    }
    assertThat(returned).isGreaterThan(SEEDS);
  }

  @Test
  @DisplayName("AM-52: a full hold refuses new messages, but takes those that come back")
  void isBounded() {
    holds.addRejected(ACTOR, 2, 2, 1000, 0);

    assertThat(holds.add(ACTOR, 3, 3, 1)).containsInstanceOf(Overflow.class);
    holds.addRejected(ACTOR, 1, 1, 1, 0);
    assertThat(holds.end(ACTOR)).containsExactly(1, 2);
    assertThat(holds.hasMessages()).isFalse();
  }

  @Test
  @DisplayName(
      "AM-52: the delivery timeout starts when the old proc is gone and nothing is in flight")
  void timesOutWithoutProgress() {
    long timeout = limits.delivery();
    holds.addRejected(ACTOR, 1, 1, 1, 0);

    assertThat(holds.next(ACTOR, new Absent(LOST), true, 0)).isInstanceOf(Wait.class);
    assertThat(holds.next(ACTOR, new Absent(LOST), true, 3 * timeout)).isInstanceOf(Wait.class);
    assertThat(holds.next(ACTOR, new Absent(LOST), false, 4 * timeout - 1))
        .isInstanceOf(Wait.class);
    assertThat(holds.next(ACTOR, new Absent(LOST), false, 4 * timeout))
        .isEqualTo(new Return<>(List.of(1), LOST));
  }

  @Test
  @DisplayName(
      "AM-52: held messages are returned for certain, even if the outcome of a probe is not")
  void returnsForCertain() {
    holds.addRejected(ACTOR, 1, 1, 1, 0);
    holds.probed(
        ACTOR, (Probe<Integer>) holds.next(ACTOR, NEW, false, 0), Optional.of(new Unknown()), 0);

    Return<Integer> back = (Return<Integer>) holds.next(ACTOR, NEW, false, limits.delivery());

    assertThat(back.why().isCertain()).isTrue();
  }

  @Test
  @DisplayName("AM-50: the answer that an actor is missing does not decide about later messages")
  void aMissingActorMayHaveStartedSince() {
    holds.addRejected(ACTOR, 1, 1, 1, 0);
    Probe<Integer> probe = (Probe<Integer>) holds.next(ACTOR, NEW, false, 0);
    holds.probed(ACTOR, probe, Optional.of(new NoSuchName(ACTOR)), 0);
    holds.add(ACTOR, 2, 2, 1);

    assertThat(holds.next(ACTOR, NEW, false, 0)).isEqualTo(new Resend<>(NEW, List.of(1, 2)));
  }

  @Test
  @DisplayName("AM-50: a long hold is released a window at a time")
  void resendsAWindowAtATime() {
    IntStream.range(0, 5).forEach(i -> holds.addRejected(ACTOR, i, i, 1, 0));
    holds.probed(ACTOR, (Probe<Integer>) holds.next(ACTOR, NEW, false, 0), Optional.empty(), 0);

    assertThat(holds.next(ACTOR, NEW, false, 0)).isEqualTo(new Resend<>(NEW, List.of(0, 1, 2)));
    assertThat(holds.next(ACTOR, NEW, true, 0)).isInstanceOf(Wait.class);
    assertThat(holds.next(ACTOR, NEW, false, 0)).isEqualTo(new Resend<>(NEW, List.of(3, 4)));
  }

  /**
   * A sender and the incarnations of an actor, which take random steps. Each link keeps its order,
   * but outcomes and news of the proc arrive late, and outcomes in any order.
   */
  private static final class History {
    final List<Integer> delivered = new ArrayList<>();
    final List<Integer> returned = new ArrayList<>();
    int resent;

    private final Random random;
    private final boolean hasFailures;
    private final LinkSettings limits;
    private final Holds<ActorId, Integer> holds;
    private final List<Incarnation> procs = new ArrayList<>(List.of(new Incarnation(Stage.OPEN)));
    private final List<Runnable> outcomes = new ArrayList<>();
    private final Deque<Location> news = new ArrayDeque<>();
    private final Set<Integer> inFlight = new HashSet<>();
    private Running placement = new Running("n", 0);
    private Location location = placement;
    private int sent;
    private long now;

    private enum Stage {
      CLOSED,
      OPEN,
      STOPPING,
      EXITED,
      KILLED
    }

    History(int seed, int queued, boolean hasFailures) {
      this.random = new Random(seed);
      this.hasFailures = hasFailures;
      this.limits = TestLink.limits(queued, 1_000_000, queued, 64);
      this.holds = new Holds<>(limits);
    }

    List<Integer> all() {
      return IntStream.range(0, sent).boxed().toList();
    }

    History run() {
      IntStream.range(0, 1000).forEach(i -> step(false));
      for (int i = 0; i < 100_000 && !(holds.isEmpty() && inFlight.isEmpty()); i++) {
        step(true);
      }
      return this;
    }

    private void step(boolean isCalm) {
      now += hasFailures && random.nextInt(300) == 0 ? limits.delivery() : 1;
      int kind = random.nextInt(20);
      if (kind < 2 && !isCalm) {
        send(sent++);
      } else if (kind < 7) {
        procs.forEach(Incarnation::step);
      } else if (kind < 13 && !outcomes.isEmpty()) {
        outcomes.remove(random.nextInt(outcomes.size())).run();
      } else if (kind == 13 && !news.isEmpty()) {
        learn(news.remove());
      } else if (kind == 14 && random.nextBoolean()) {
        operate(isCalm);
      } else if (kind > 14 && holds.contains(ACTOR)) {
        take(holds.next(ACTOR, location, !inFlight.isEmpty(), now));
      }
    }

    private void operate(boolean isCalm) {
      Incarnation last = procs.get(procs.size() - 1);
      if (last.stage == Stage.EXITED || last.stage == Stage.KILLED) {
        news.add(new Running("n", procs.size()));
        procs.add(new Incarnation(Stage.CLOSED));
      } else if (last.stage == Stage.STOPPING) {
        last.stage = Stage.EXITED;
        news.add(new Absent(LOST));
      } else if (!isCalm && hasFailures && random.nextInt(8) == 0) {
        last.stage = Stage.KILLED;
        news.add(new Gone(LOST));
      } else {
        last.stage = !isCalm && random.nextInt(3) == 0 ? Stage.STOPPING : Stage.OPEN;
      }
    }

    private void learn(Location current) {
      location = current;
      if (current instanceof Running moved) {
        placement = moved;
        if (!inFlight.isEmpty()) {
          holds.begin(ACTOR, now);
        }
      }
    }

    private void send(int message) {
      if (holds.contains(ACTOR)) {
        holds.add(ACTOR, message, message, 1).ifPresent(why -> returned.add(message));
      } else {
        post(placement, message);
      }
    }

    private void post(Running to, int message) {
      inFlight.add(message);
      Incarnation proc = procs.get((int) to.incarnation());
      proc.link.add(() -> proc.onMessage(message));
    }

    private void take(Step<Integer> step) {
      if (step instanceof Probe<Integer> probe) {
        Incarnation proc = procs.get((int) probe.at().incarnation());
        proc.link.add(() -> proc.onProbe(probe));
      } else if (step instanceof Resend<Integer> resend) {
        resend.messages().forEach(message -> post(resend.to(), message));
        resent += resend.messages().size();
      } else if (step instanceof Return<Integer> back) {
        returned.addAll(back.messages());
      }
    }

    private void onOutcome(int message, Optional<UndeliverableReason> why) {
      inFlight.remove(message);
      if (why.equals(Optional.of(RESTARTING))) {
        holds.addRejected(ACTOR, message, message, 1, now);
      } else if (why.isPresent()) {
        returned.add(message);
      }
    }

    private final class Incarnation {
      final Deque<Runnable> link = new ArrayDeque<>();
      final Deque<Integer> mailbox = new ArrayDeque<>();
      Stage stage;
      boolean hasRejected;

      Incarnation(Stage stage) {
        this.stage = stage;
      }

      void step() {
        if (random.nextBoolean() && !link.isEmpty()) {
          link.remove().run();
        } else if (!mailbox.isEmpty() && (stage == Stage.OPEN || stage == Stage.STOPPING)) {
          delivered.add(mailbox.element());
          report(mailbox.remove(), Optional.empty());
        } else if (!mailbox.isEmpty()) {
          report(mailbox.remove(), refusal());
        }
      }

      Optional<UndeliverableReason> refusal() {
        return Optional.of(stage == Stage.KILLED ? LOST : RESTARTING)
            .filter(why -> stage != Stage.OPEN);
      }

      void onMessage(int message) {
        hasRejected |= stage != Stage.OPEN;
        if (hasRejected) {
          report(message, refusal().or(() -> Optional.of(RESTARTING)));
        } else {
          mailbox.add(message);
        }
      }

      void onProbe(Probe<Integer> probe) {
        Optional<UndeliverableReason> answer = refusal();
        hasRejected &= answer.isPresent();
        outcomes.add(() -> holds.probed(ACTOR, probe, answer, now));
      }

      void report(int message, Optional<UndeliverableReason> why) {
        outcomes.add(() -> onOutcome(message, why));
      }
    }
  }
}
