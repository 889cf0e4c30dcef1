package io.rankmesh.internal.diagnosis;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.JournalEntry;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.EventStream;
import io.rankmesh.protocol.settings.Settings;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.protocol.time.WallClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes the events of all worlds to the journal of this node. Each file begins with the state of
 * all worlds, so that it can be read without its predecessors: a new subscription delivers that
 * state, which opens the new file.
 */
public final class EventJournal {
  private static final Path OFF = Path.of("off");

  /**
   * Maximum number of events queued while the disk is blocked. Further events are dropped, which
   * leaves a gap in the sequence numbers.
   */
  private static final int MAX_WAITING = 10_000;

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ControlPlaneClient client;
  private final Path path;
  private final JournalFile file;
  private Optional<ActorRef<EventStream.Command>> stream = Optional.empty(); // the newest
  private Optional<ActorRef<EventStream.Command>> replaced = Optional.empty();
  private int subscriptions;
  private int written; // the subscription whose events are written
  private long offset; // sequence number of the first event of that subscription
  private long next;
  private boolean mustRotate;
  private long lost;

  private sealed interface Command {}

  /** An event with its number in its subscription, from 0. */
  private record Received(int subscription, long number, Instant time, WorldEvent event)
      implements Command {}

  private record StreamTerminated(int subscription) implements Command {}

  private record Subscribe() implements Command {}

  private EventJournal(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      Path path,
      JournalFile file) {
    context.setLoggerName(EventJournal.class);
    this.context = context;
    this.timers = timers;
    this.client = client;
    this.path = path;
    this.file = file;
  }

  /**
   * Starts the journal if {@code mesh.journal.file} is set.
   *
   * @throws IllegalArgumentException if a value in {@code mesh.journal} is invalid; names its path
   */
  public static void start(ControlPlaneClient client) {
    Settings in = Settings.at(client.system().settings().config(), "mesh.journal");
    Path path = Path.of(in.text("file"));
    JournalFile file =
        new JournalFile(
            path, in.bytes("max-bytes", 1, Long.MAX_VALUE), in.integer("max-files", 1, 1000));
    if (!path.equals(OFF)) {
      client
          .system()
          .systemActorOf(
              create(client, path, file),
              "mesh-journal",
              MailboxSelector.bounded(MAX_WAITING)
                  .withDispatcherFromConfig("akka.actor.default-blocking-io-dispatcher"));
    }
  }

  private static Behavior<Command> create(ControlPlaneClient client, Path path, JournalFile file) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers -> new EventJournal(context, timers, client, path, file).running()));
  }

  private Behavior<Command> running() {
    subscribe();
    return Behaviors.receive(Command.class)
        .onMessage(Received.class, this::onReceived)
        .onMessage(StreamTerminated.class, this::onStreamTerminated)
        .onMessage(Subscribe.class, again -> subscribe())
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  private Behavior<Command> subscribe() {
    int subscription = ++subscriptions;
    ActorRef<Command> self = context.getSelf();
    AtomicLong numbers = new AtomicLong();
    CompletableFuture<Done> terminated = new CompletableFuture<>();
    replaced = stream;
    stream =
        Optional.of(
            client.events(
                SnapshotFilter.all(),
                event ->
                    self.tell(
                        new Received(
                            subscription, numbers.getAndIncrement(), WallClock.now(), event)),
                terminated));
    terminated.whenComplete((done, failure) -> self.tell(new StreamTerminated(subscription)));
    return Behaviors.same();
  }

  /** Resubscribes after the control plane has been unresponsive. */
  private Behavior<Command> onStreamTerminated(StreamTerminated terminated) {
    if (terminated.subscription() == subscriptions) {
      timers.startSingleTimer(new Subscribe(), client.settings().subscriptionRenewal());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onReceived(Received received) {
    if (received.subscription() < written) {
      return Behaviors.same();
    }
    try {
      if (received.subscription() > written) { // its first event is the state of all worlds
        written = received.subscription();
        offset = next - received.number();
        mustRotate = file.isFull();
        replaced.ifPresent(older -> older.tell(new EventStream.Close()));
      }
      next = offset + received.number() + 1;
      if (mustRotate) {
        file.rotate();
        mustRotate = false;
      }
      file.append(new JournalEntry(received.time(), next - 1, received.event()).toJson());
      if (subscriptions == written && (file.isFull() || lost > 0)) {
        subscribe();
      }
      if (lost > 0) {
        context.getLog().warn("journal {}: writable again; {} events were lost", path, lost);
        lost = 0;
      }
    } catch (IOException e) {
      if (lost++ == 0) {
        context
            .getLog()
            .error(
                "journal {}: cannot be written: {}; free or repair the disk. Events are not recorded"
                    + " until then",
                path,
                e.getMessage());
      }
    }
    return Behaviors.same();
  }

  private Behavior<Command> onStopped() {
    try {
      file.close();
    } catch (IOException e) {
      context.getLog().warn("journal {}: cannot be closed: {}", path, e.getMessage());
    }
    return Behaviors.same();
  }
}
