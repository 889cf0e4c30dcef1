package io.rankmesh.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.Reply;
import io.rankmesh.World;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.chaos.check.Bounds;
import io.rankmesh.chaos.check.Checker;
import io.rankmesh.chaos.check.Verdict;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactFiles;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.fact.InstanceId;
import io.rankmesh.chaos.fact.MessageId;
import io.rankmesh.it.operations.Counter.Answer;
import io.rankmesh.it.operations.Counter.Command;
import io.rankmesh.it.operations.Counter.Count;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Owns a {@link Counter} on each rank of a world. Casts to them 100 times a second, asks them after
 * every tenth cast, and records the outcomes. Thread-safe.
 */
public final class CountedTraffic implements AutoCloseable {
  private static final String NAME = "counter";
  private static final long INTERVAL_MS = 10;
  private static final int CASTS_PER_ASK = 10;

  /** Prime, so that both casts and asks are sometimes larger than a frame. */
  private static final int LARGE_EVERY = 151;

  private static final int LARGE_BYTES = 300_000;

  /** No message may be without an outcome when the traffic has ended. */
  private static final Bounds BOUNDS =
      new Bounds(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(1), Duration.ZERO);

  private final WorldId world;
  private final FactLog log;
  private final String self;
  private final Map<Integer, Long> lastAnswered = new ConcurrentHashMap<>();
  private final AtomicInteger openAsks = new AtomicInteger();
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledFuture<?> traffic;
  private final OwnedActorMesh<Command> mesh;
  private volatile long sent;
  private long casts;

  /** Spawns the counters, and begins to cast. */
  public CountedTraffic(World world, Ownership ownership, Path run) {
    this.world = world.id();
    this.log = FactLog.open(run);
    this.self = InstanceId.of("driver-" + world.id());
    log.add(new Fact.Started(self, "", 0, 0));
    Counter.Params params = new Counter.Params(run.toAbsolutePath().toString());
    Ownership logged =
        ownership.withFailureListener(failure ->
            log.add(new Fact.Failure(failure.actor().owner().toString(), failure.message())));
    this.mesh =
        Waiting.get(world.spawn(NAME, Counter.TYPE, params, logged))
            .withReturnHandler(this::onReturned);
    traffic = clock.scheduleAtFixedRate(this::next, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  WorldId world() {
    return world;
  }

  /** Returns the number of casts and asks so far. */
  long sent() {
    return sent;
  }

  private void next() {
    mesh.cast(count(Fact.Route.CAST));
    if (++casts % CASTS_PER_ASK == 0) {
      log.add(new Fact.Beat(self));
      Count count = count(Fact.Route.ASK);
      openAsks.incrementAndGet();
      mesh.ask(Answer.class, replyTo -> new Counter.Ask(count, replyTo)).stream(
              (rank, reply) -> onReply(rank, count.number(), reply))
          .whenComplete((done, failure) -> openAsks.decrementAndGet());
    }
  }

  private Count count(Fact.Route route) {
    long number = sent + 1;
    boolean isLarge = number % LARGE_EVERY == 0 || number == CASTS_PER_ASK + 1; // the first ask
    byte[] content = new byte[isLarge ? LARGE_BYTES : 0];
    for (int rank = 0; rank < mesh.size(); rank++) {
      log.add(new Fact.Sent(id(rank, number), route, content.length));
    }
    sent = number;
    return new Count(self, number, content);
  }

  private MessageId id(int rank, long number) {
    return new MessageId(self, world.proc(rank).toString(), number);
  }

  private void onReply(int rank, long number, Reply<Answer> reply) {
    if (reply instanceof Reply.Value<Answer> answer) {
      log.add(new Fact.Replied(id(rank, number), answer.value().content().length));
      lastAnswered.merge(rank, number, Math::max);
    } else {
      log.add(new Fact.Unanswered(id(rank, number), reply.toString()));
    }
  }

  private void onReturned(Undeliverable back) {
    if (back.message() instanceof Count count) {
      MessageId id = id(back.destination().owner().owner().rank().value(), count.number());
      log.add(new Fact.Returned(id, back.isCertain(), back.cause().toString()));
    }
  }

  /** Waits until each rank has answered an ask that is sent from now on. */
  public void awaitAnswers() {
    long before = sent;
    Waiting.until(
        "answers of all ranks of " + world,
        () -> {
          assertRunning();
          return IntStream.range(0, mesh.size())
              .allMatch(rank -> lastAnswered.getOrDefault(rank, 0L) > before);
        });
  }

  private void assertRunning() {
    assertThat(mesh.whenFailed().getNow(null)).as("the failure of %s", mesh).isNull();
    if (traffic.isDone()) {
      assertDoesNotThrow(() -> traffic.get());
    }
  }

  /** Stops to send, waits until the counters have handled everything, and stops them. */
  public void finish() {
    awaitAnswers();
    traffic.cancel(false);
    Waiting.get(CompletableFuture.runAsync(() -> log.add(new Fact.Beat(self)), clock));
    Waiting.until("the outcomes of all asks", () -> openAsks.get() == 0);
    Waiting.get("the outcomes of all casts", mesh.deliver(new Counter.Flush()));
    Waiting.get("the stop of the counters", mesh.stop());
  }

  /** Checks the facts of a run. */
  public static Verdict judge(Path run) {
    return new Checker(BOUNDS).judge(FactFiles.read(run));
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
