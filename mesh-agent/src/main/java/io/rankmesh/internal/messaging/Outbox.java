package io.rankmesh.internal.messaging;

import akka.Done;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.SerialExecutor;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.RankQueue.Attempt;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.ReturnedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Holds the messages of this node to a service while their ranks move or restart, in one {@link
 * RankQueue} for each rank. They count toward the node's {@code SendMemory}. Thread-safe; no method
 * blocks.
 *
 * <p>It handles one event at a time, but is not an actor, because it must still return messages
 * while the ActorSystem terminates.
 */
public final class Outbox {
  /** The interval between attempts to reach a member that refuses messages. */
  private static final Duration TICK = Duration.ofMillis(50);

  private static final int TICKS_PER_REFRESH = 10;

  private static final FailureCause WITHDRAWN =
      new FailureCause.ServiceUnavailable("its ask has ended");

  private final Router router;
  private final ReplyRefs replies;
  private final Directory directory;
  private final Executor events = new SerialExecutor(Background.EXECUTOR);
  private final Map<Integer, RankQueue> queues = new HashMap<>();

  /** The ranks whose queues are not empty. */
  private final Set<Integer> busy = new HashSet<>();

  private final List<Flush> flushes = new ArrayList<>();
  private boolean isClosed;
  private boolean isTicking;
  private long ticks;

  private record Flush(long requestedAt, CompletableFuture<Done> done) {}

  /** The proc that runs a rank. */
  public record Location(String node, long incarnation, boolean isReachable) {}

  /** Tells an ask which proc has begun to handle its request, and so owes the reply. */
  public record Delivered(int rank, long incarnation) {}

  /** What this node knows of the service. Its methods are thread-safe, and must not block. */
  public interface Directory {
    /** Returns where a rank runs; empty if it does not. */
    Optional<Location> locate(int rank);

    /** Returns the cause for a message that has waited for this rank in vain. */
    FailureCause whyUnavailable(int rank);

    /** Returns whether a rank does not run, and no node is left that could start it. */
    boolean hasNoHost(int rank);

    /** Returns why this node can't use the service at all, if it can't. */
    Optional<FailureCause> conflict();

    /** Asks the control plane for news, because messages are waiting. */
    void refresh();
  }

  /** Creates the requests again whose reply reference is valid on one node only. */
  interface Bodies {
    /** Returns the body for a rank on this node; empty if the original body is valid there. */
    Optional<MessageBody> on(int rank, String node);
  }

  public Outbox(Router router, ReplyRefs replies, Directory directory) {
    this.router = router;
    this.replies = replies;
    this.directory = directory;
  }

  /** Returns the node on which a rank runs now. */
  Optional<String> nodeOf(int rank) {
    return directory.locate(rank).map(Location::node);
  }

  /** Queues the envelopes of a cast, or returns those for which the node has no memory left. */
  void post(List<Outgoing> messages, Bodies bodies, Optional<SentRequests> sent) {
    List<Outgoing> admitted = messages.stream().filter(router::admit).toList();
    events.execute(
        () -> {
          List<Integer> ranks = new ArrayList<>();
          for (Outgoing message : admitted) {
            int rank = Receivers.rankOf(message.target());
            queue(rank).add(new RankQueue.Entry(message, bodies, sent, AwakeClock.nanos()));
            ranks.add(rank);
          }
          advance(ranks);
        });
  }

  /** Sends the waiting messages whose ranks run now. Call it when the directory has changed. */
  public void onChange() {
    events.execute(() -> advance(List.copyOf(busy)));
  }

  /** Returns the cause for a request that has waited for this rank in vain. */
  public FailureCause whyUnavailable(int rank) {
    return directory.whyUnavailable(rank);
  }

  /** Frees the unsent requests of an ask that has ended. */
  public void withdraw(String ask, int[] ranks) {
    events.execute(() -> IntStream.of(ranks).forEach(rank -> queue(rank).withdraw(ask, WITHDRAWN)));
  }

  /** Completes when each message that was posted so far has its outcome, or no host to go to. */
  public CompletableFuture<Done> flush() {
    CompletableFuture<Done> done = new CompletableFuture<>();
    events.execute(
        () -> {
          flushes.add(new Flush(AwakeClock.nanos(), done));
          advance(List.of());
        });
    return done;
  }

  /** Returns all waiting and later messages, because this node terminates. */
  public CompletableFuture<Done> close() {
    return CompletableFuture.supplyAsync(
        () -> {
          isClosed = true;
          advance(List.copyOf(busy));
          return Done.getInstance();
        },
        events);
  }

  private RankQueue queue(int rank) {
    LinkSettings link = router.links.settings();
    return queues.computeIfAbsent(
        rank, first -> new RankQueue(link.delivery(), link.fence(), AwakeClock.nanos()));
  }

  /**
   * Sends what the queues of these ranks permit. The envelopes for one node are posted together.
   */
  private void advance(List<Integer> ranks) {
    Optional<FailureCause> refusal =
        isClosed ? Optional.of(new FailureCause.SenderTerminated()) : directory.conflict();
    Map<String, List<Outgoing>> byNode = new HashMap<>();
    for (int rank : ranks) {
      RankQueue queue = queue(rank);
      refusal.ifPresent(queue::returnWaiting);
      queue.locate(directory.locate(rank), AwakeClock.nanos());
      for (Optional<Attempt> next = queue.next(); next.isPresent(); next = queue.next()) {
        new Transmission(rank, next.get()).addTo(byNode);
      }
      if (queue.isEmpty()) {
        busy.remove(rank);
      } else {
        busy.add(rank);
      }
    }
    byNode.forEach((node, messages) -> router.send(new Route.ToNode(node), messages));
    flushes.removeIf(this::tryComplete);
    if (!busy.isEmpty() && !isTicking && !isClosed) {
      isTicking = true;
      Background.after(TICK, events).execute(this::tick);
    }
  }

  private boolean tryComplete(Flush flush) {
    if (busy.stream()
        .noneMatch(
            rank -> queue(rank).holdsAnyFrom(flush.requestedAt()) && !directory.hasNoHost(rank))) {
      flush.done().complete(Done.getInstance());
    }
    return flush.done().isDone();
  }

  private void tick() {
    isTicking = false;
    busy.forEach(
        rank -> queue(rank).tick(() -> directory.whyUnavailable(rank), AwakeClock.nanos()));
    if (busy.stream().map(this::queue).anyMatch(RankQueue::isStalled)
        && ticks++ % TICKS_PER_REFRESH == 0) {
      directory.refresh();
    }
    advance(List.copyOf(busy));
  }

  /** Sends an attempt, and passes its outcome to its queue. */
  private final class Transmission implements Outgoing.Listener {
    private final int rank;
    private final Attempt attempt;

    Transmission(int rank, Attempt attempt) {
      this.rank = rank;
      this.attempt = attempt;
    }

    void addTo(Map<String, List<Outgoing>> byNode) {
      if (!attempt.entry.sent.map(sent -> sent.trySend(rank)).orElse(true)) {
        fail(WITHDRAWN);
        return;
      }
      Location to = attempt.to;
      try {
        Outgoing copy =
            attempt.entry.message.attempt(
                to.incarnation(), attempt.entry.bodies.on(rank, to.node()), this);
        byNode.computeIfAbsent(to.node(), first -> new ArrayList<>()).add(copy);
      } catch (Throwable e) { // from the application's function that creates the request
        fail(
            new FailureCause.ServiceUnavailable(
                "its rank has moved, and it could not be created again: "
                    + Throwables.readable(e)));
      }
    }

    @Override
    public boolean isAwaited() {
      return attempt.isProbe || attempt.entry.message.isAwaited();
    }

    @Override
    public void onBegun() {
      attempt
          .entry
          .replyTo()
          .ifPresent(ask -> replies.tell(ask.ask(), new Delivered(rank, attempt.to.incarnation())));
      update(queue -> queue.onBegun(attempt));
    }

    @Override
    public void onReturned(ReturnedMessage returned) {
      if (returned.isCertain()) {
        attempt.entry.sent.ifPresent(sent -> sent.onRefused(rank));
      }
      fail(returned.cause());
    }

    private void fail(FailureCause why) {
      update(queue -> queue.onReturned(attempt, why, AwakeClock.nanos()));
    }

    private void update(Consumer<RankQueue> change) {
      events.execute(
          () -> {
            change.accept(queue(rank));
            advance(List.of(rank));
          });
    }
  }
}
