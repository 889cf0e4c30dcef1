package io.rankmesh.internal.host.outputstore;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.subprocess.pipes.Spool;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.host.HostMessage.ReadOutput;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Replies to {@link ReadOutput}, at once if the client is behind, and otherwise when there is new
 * output. Reads files, so it has a thread of its own.
 */
final class OutputServer {
  /** New output is collected for this long, so that a reply contains more than one line. */
  private static final Duration LINGER = Duration.ofMillis(10);

  /**
   * How long clients can still read the output of a stopped world's procs that the host no longer
   * keeps a record of.
   */
  private static final Duration WORLD_KEPT = Duration.ofMinutes(1);

  /** Time after which the host warns that a reader has not contacted it. */
  private static final Duration READER_OVERDUE = Duration.ofMinutes(1);

  /**
   * Maximum number of sessions, not counting those of a world's output reader. The limit is needed
   * because killed clients leave their sessions behind.
   */
  private static final int MAX_SESSIONS = 256;

  /** A reader that sends no request for this many timeouts of its requests counts as gone. */
  private static final int SILENT_TIMEOUTS = 10;

  private static final long MAX_FRAME_BYTES = 256 * 1024;

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final String node;
  private final OutputSettings settings;
  private final AtomicBoolean isListening;
  private final int fullBatchBytes;
  private final OutputCatalog catalog = new OutputCatalog();
  private final Map<Long, ReadSession> sessions =
      new LinkedHashMap<>(); // least recently used first
  private final List<CompletableFuture<Done>> shutdowns = new ArrayList<>();

  sealed interface Command {}

  record Read(ReadOutput request) implements Command {}

  record Begun(StoredOutput output) implements Command {}

  record Forgotten(ProcIncarnation proc) implements Command {}

  record WorldStopped(WorldId world) implements Command {}

  record Abandoned(WorldId world, String reader) implements Command {}

  /** A spool has changed. Sent once after the server has begun to listen. */
  record Changed() implements Command {}

  /**
   * Completes {@code read} when the clients that are currently reading have received all their
   * output.
   */
  record AwaitReaders(CompletableFuture<Done> read) implements Command, DeadLetterSuppression {}

  private record Flush() implements Command {}

  private record ReplyDue(long subscription) implements Command {}

  private record WorldExpired(WorldId world) implements Command {}

  private record ReaderOverdue(String reader) implements Command {}

  private record ReaderGone(String reader) implements Command {}

  private record ReaderExpired(String reader) implements Command {}

  private OutputServer(
      ActorContext<Command> context,
      Timers<Command> timers,
      String node,
      OutputSettings settings,
      AtomicBoolean isListening) {
    context.setLoggerName(OutputServer.class);
    this.context = context;
    this.timers = timers;
    this.node = node;
    this.settings = settings;
    this.isListening = isListening;
    long frameBytes =
        context
            .getSystem()
            .settings()
            .config()
            .getBytes("akka.remote.artery.advanced.maximum-frame-size");
    this.fullBatchBytes =
        (int) Math.min(frameBytes, MAX_FRAME_BYTES) * 7 / 8 - Spool.MAX_CHUNK_BYTES;
  }

  /**
   * @param isListening set by the server while it wants to receive {@link Changed}
   */
  static Behavior<Command> create(String node, OutputSettings settings, AtomicBoolean isListening) {
    return Behaviors.setup(context ->
        Timers.withTimers(
            timers -> new OutputServer(context, timers, node, settings, isListening).running()));
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Read.class, read -> onRead(read.request()))
        .onMessage(Begun.class, begun -> onBegun(begun.output()))
        .onMessage(Forgotten.class, this::onForgotten)
        .onMessage(WorldStopped.class, this::onWorldStopped)
        .onMessage(WorldExpired.class, this::onWorldExpired)
        .onMessage(Changed.class, changed -> flushSoon())
        .onMessage(Flush.class, flush -> onFlush())
        .onMessage(ReplyDue.class, this::onReplyDue)
        .onMessage(ReaderOverdue.class, this::onReaderOverdue)
        .onMessage(Abandoned.class, this::onAbandoned)
        .onMessage(ReaderGone.class, gone -> settleAbandoned(gone.reader()))
        .onMessage(ReaderExpired.class, this::onReaderExpired)
        .onMessage(AwaitReaders.class, this::onAwaitReaders)
        .onSignal(PostStop.class, stopped -> onPostStop())
        .build();
  }

  private Behavior<Command> onRead(ReadOutput request) {
    ReadSession session = session(request);
    if (request.sequence() < session.request().sequence()) {
      return Behaviors.same();
    }
    session.onRequest(request);
    session.reader().ifPresent(reader -> onReaderSeen(reader, request));
    ReplyDue due = new ReplyDue(request.subscription());
    if (request.mode() == ReadOutput.Mode.CLOSE) {
      sessions.remove(request.subscription());
    } else if (request.mode().expectsReply() && session.isUrgent()) {
      reply(session);
    } else if (session.isWaiting() && !timers.isTimerActive(due)) {
      timers.startSingleTimer(due, due, request.timeout());
      flushSoon();
    }
    completeShutdowns();
    return Behaviors.same();
  }

  private ReadSession session(ReadOutput request) {
    ReadSession session = sessions.remove(request.subscription());
    if (session == null) {
      List<ReadSession> others =
          sessions.values().stream().filter(other -> other.reader().isEmpty()).toList();
      if (others.size() >= MAX_SESSIONS) {
        sessions.remove(others.get(0).request().subscription());
      }
      session = new ReadSession(ThreadLocalRandom.current().nextLong(), node, catalog, request);
    }
    sessions.put(request.subscription(), session);
    return session;
  }

  private void reply(ReadSession session) {
    timers.cancel(new ReplyDue(session.request().subscription()));
    session.request().replyTo().tell(session.reply(fullBatchBytes));
  }

  private Behavior<Command> flushSoon() {
    if (!timers.isTimerActive(Flush.class)) {
      timers.startSingleTimer(Flush.class, new Flush(), LINGER);
    }
    return Behaviors.same();
  }

  /**
   * Replies to the waiting clients that have new output. Listens for changes first, so that it
   * misses none.
   */
  private Behavior<Command> onFlush() {
    List<ReadSession> waiting = sessions.values().stream().filter(ReadSession::isWaiting).toList();
    isListening.set(!waiting.isEmpty());
    waiting.stream().filter(ReadSession::hasNews).forEach(this::reply);
    return Behaviors.same();
  }

  private Behavior<Command> onReplyDue(ReplyDue due) {
    ReadSession session = sessions.get(due.subscription());
    if (session != null && session.isWaiting()) {
      reply(session);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onBegun(StoredOutput output) {
    // The expiry of an earlier world of this name must not remove the new output.
    timers.cancel(new WorldExpired(output.proc().id().world()));
    catalog.add(output);
    sessions.values().forEach(session -> session.onBegun(output));
    output.owedTo().ifPresent(this::expectReader);
    return flushSoon();
  }

  private Behavior<Command> onForgotten(Forgotten forgotten) {
    catalog.forget(forgotten.proc());
    return Behaviors.same();
  }

  private Behavior<Command> onWorldStopped(WorldStopped stopped) {
    catalog.stopped(stopped.world());
    WorldExpired expired = new WorldExpired(stopped.world());
    timers.startSingleTimer(expired, expired, WORLD_KEPT);
    return Behaviors.same();
  }

  private Behavior<Command> onWorldExpired(WorldExpired expired) {
    catalog.remove(expired.world());
    return Behaviors.same();
  }

  private void expectReader(String reader) {
    if (!timers.isTimerActive(new ReaderExpired(reader))) {
      renew(reader);
      timers.startSingleTimer(new ReaderOverdue(reader), new ReaderOverdue(reader), READER_OVERDUE);
    }
  }

  private void onReaderSeen(String reader, ReadOutput request) {
    timers.cancel(new ReaderOverdue(reader));
    renew(reader);
    ReaderGone gone = new ReaderGone(reader);
    if (request.mode() == ReadOutput.Mode.CLOSE) {
      timers.cancel(gone);
      settleAbandoned(reader);
    } else {
      timers.startSingleTimer(gone, gone, request.timeout().multipliedBy(SILENT_TIMEOUTS));
    }
  }

  /**
   * Handles the loss of a world's creator. The output is kept while its reader, which may be
   * another client, still contacts the host.
   */
  private Behavior<Command> onAbandoned(Abandoned abandoned) {
    String reader = abandoned.reader();
    catalog.owedTo(reader).stream()
        .filter(output -> output.proc().id().world().equals(abandoned.world()))
        .forEach(StoredOutput::abandon);
    return timers.isTimerActive(new ReaderGone(reader))
        ? Behaviors.same()
        : settleAbandoned(reader);
  }

  private Behavior<Command> settleAbandoned(String reader) {
    catalog.owedTo(reader).stream().filter(StoredOutput::isAbandoned).forEach(catalog::settle);
    completeShutdowns();
    return Behaviors.same();
  }

  private void renew(String reader) {
    ReaderExpired expired = new ReaderExpired(reader);
    timers.startSingleTimer(expired, expired, settings.retention());
  }

  private Behavior<Command> onReaderOverdue(ReaderOverdue overdue) {
    context
        .getLog()
        .warn(
            "output reader {} has not contacted this host; its ranks block when their spools are"
                + " full. Call MeshAdmin.receiveOutput on a node that can connect to this one",
            overdue.reader());
    return Behaviors.same();
  }

  /**
   * Discards the output of exited procs whose reader has been gone for too long. Running procs keep
   * waiting for the reader.
   */
  private Behavior<Command> onReaderExpired(ReaderExpired expired) {
    String reader = expired.reader();
    List<StoredOutput> owed = catalog.owedTo(reader);
    List<StoredOutput> closed = owed.stream().filter(StoredOutput::isClosed).toList();
    if (!closed.isEmpty()) {
      context
          .getLog()
          .warn(
              "output reader {} has been gone for longer than mesh.host.output.retention, so the"
                  + " unread output of exited procs ({} in all) is discarded",
              reader,
              closed.size());
    }
    closed.forEach(catalog::settle);
    sessions.values().removeIf(session -> session.reader().filter(reader::equals).isPresent());
    if (closed.size() < owed.size()) {
      renew(reader);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onAwaitReaders(AwaitReaders await) {
    shutdowns.add(await.read());
    completeShutdowns();
    return Behaviors.same();
  }

  private void completeShutdowns() {
    if (!shutdowns.isEmpty()
        && sessions.values().stream()
            .flatMap(session -> session.reader().stream())
            .allMatch(reader -> catalog.owedTo(reader).isEmpty())) {
      shutdowns.forEach(read -> read.complete(Done.getInstance()));
      shutdowns.clear();
    }
  }

  private Behavior<Command> onPostStop() {
    isListening.set(false);
    sessions.clear();
    completeShutdowns();
    catalog.all().forEach(output -> output.spool().ifPresent(Spool::delete));
    return Behaviors.same();
  }
}
