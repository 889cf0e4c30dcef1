package io.rankmesh.internal.code;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.protocol.CodeMessage.Kept;
import io.rankmesh.internal.protocol.CodeMessage.Piece;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Downloads jars from other nodes into the {@link ContentStore} of this node, and serves them to
 * other nodes. A jar that several users need is downloaded once.
 *
 * <p>The actor reads and writes files, so it needs {@link MeshProps#BLOCKING}. It opens the store
 * on first use.
 */
public final class CodeAgent {
  /**
   * Maximum number of chunks that have been requested but have not arrived. Other messages from the
   * same node queue behind them.
   */
  private static final int PIECES_IN_FLIGHT = 8;

  private static final long MEGABYTE = 1_000_000;

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final CodeSettings settings;
  private final InstantSource clock;
  private final Supplier<List<String>> keepers;
  private final ActorRef<CodeMessage> address;
  private final ActorRef<Piece> pieces;
  private final String node;
  private final Map<Object, Load> users = new HashMap<>();
  private final Map<String, Download> downloads = new LinkedHashMap<>();
  private Optional<ContentStore> store = Optional.empty();

  public sealed interface Command {}

  private record Received(CodeMessage message) implements Command {}

  private record PieceReceived(Piece piece) implements Command {}

  private record CheckProgress() implements Command {}

  /**
   * Downloads the jars that this node lacks from the nodes of the control plane. The jars are not
   * deleted until {@link Release}.
   *
   * @param user identifies the user of the jars. A new request of the same user replaces the old
   *     one. If the user is a {@link WorldId}, these jars may be the only copies, so they are kept
   *     open and can be restored if the cache is deleted.
   * @param progress periodically receives a progress message during the download
   * @param files completed with the files in the same order, or failed with an {@link IOException}
   */
  public record Load(
      Object user,
      List<CodeJar> jars,
      Consumer<String> progress,
      CompletableFuture<List<Path>> files)
      implements Command {}

  /** Releases a user's jars, and cancels the downloads that nobody else needs. */
  public record Release(Object user) implements Command {}

  private CodeAgent(
      ActorContext<Command> context,
      MessageAdapters<Command> adapters,
      TimerScheduler<Command> timers,
      CodeSettings settings,
      InstantSource clock,
      Supplier<List<String>> keepers) {
    context.setLoggerName(CodeAgent.class);
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.clock = clock;
    this.keepers = keepers;
    this.address = adapters.add(context.getSelf(), CodeMessage.class, Received::new);
    this.pieces = context.messageAdapter(Piece.class, PieceReceived::new);
    String self =
        ActorRefResolver.get(context.getSystem()).toSerializationFormat(context.getSelf());
    this.node = self.substring(0, self.indexOf('/', "akka://".length()));
  }

  /**
   * Creates the behaviour, which accepts {@link Command} and {@link CodeMessage}.
   *
   * @param keepers returns the paths of the agents on the reachable control plane nodes
   */
  public static Behavior<Command> create(
      CodeSettings settings, InstantSource clock, Supplier<List<String>> keepers) {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    return adapters.around(
        Behaviors.setup(context ->
            Behaviors.withTimers(timers ->
                new CodeAgent(context, adapters, timers, settings, clock, keepers).starting())));
  }

  private Behavior<Command> starting() {
    try {
      ContentStore.deleteAbandonedCopies(settings.cache());
    } catch (IOException e) {
      context
          .getLog()
          .warn(
              "can't look for the files of crashed hosts in {}: {}",
              settings.cache(),
              e.toString());
    }
    return running();
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Received.class, received -> onMessage(received.message()))
        .onMessage(PieceReceived.class, received -> onPiece(received.piece()))
        .onMessage(Load.class, load -> load(load, Optional.empty()))
        .onMessage(Release.class, this::onRelease)
        .onMessage(CheckProgress.class, check -> onCheckProgress())
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private ContentStore store() throws IOException {
    if (store.isEmpty()) {
      store = Optional.of(ContentStore.open(settings.cache(), settings.cacheBytes(), clock));
    }
    return store.get();
  }

  private Behavior<Command> onMessage(CodeMessage message) {
    switch (message) {
      case CodeMessage.Read read -> read.replyTo().tell(piece(read));
      case CodeMessage.Keep keep -> onKeep(keep);
      case CodeMessage.FindKeepers find ->
          find.replyTo().tell(new CodeMessage.Keepers(keepers.get()));
    }
    return Behaviors.same();
  }

  private Piece piece(CodeMessage.Read read) {
    try {
      Optional<Path> file = store().find(read.jar());
      return file.isPresent()
          ? piece(read, file.get())
          : new Piece(
              read.jar(), read.offset(), new byte[0], Optional.of(node + " does not have it"));
    } catch (IOException e) {
      return new Piece(
          read.jar(), read.offset(), new byte[0], Optional.of(node + " can't read it: " + e));
    }
  }

  /** Reads the requested chunk of a file. */
  public static Piece piece(CodeMessage.Read read, Path file) throws IOException {
    byte[] bytes = ContentStore.read(file, read.offset(), Piece.MAX_BYTES);
    return new Piece(read.jar(), read.offset(), bytes, Optional.empty());
  }

  private void onKeep(CodeMessage.Keep keep) {
    if (users.containsKey(keep.replyTo())) { // a repeated request; its jars are still loading
      return;
    }

    CompletableFuture<List<Path>> files = new CompletableFuture<>();
    files.whenComplete((done, failure) -> {
      users.remove(keep.replyTo());
      keep.replyTo()
          .tell(
              new Kept(
                  address,
                  failure == null ? force(done) : Optional.of(Throwables.message(failure))));
    });
    load(new Load(keep.replyTo(), keep.jars(), text -> {}, files), Optional.of(keep.source()));
  }

  /** Forces files to disk. Returns the error text if that fails. */
  private Optional<String> force(List<Path> files) {
    try {
      ContentStore.force(files);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(node + " can't write it: " + Throwables.message(e));
    }
  }

  private Behavior<Command> load(Load load, Optional<ActorRef<CodeMessage>> client) {
    users.put(load.user(), load);
    for (CodeJar jar : load.jars()) {
      try {
        if (downloads.containsKey(jar.sha256())
            || (store().find(jar).isEmpty() && !store().share(jar, used()))) {
          Download download = downloads.computeIfAbsent(jar.sha256(), hash -> new Download(jar));
          client.ifPresent(download::addClient);
        }
      } catch (IOException e) {
        fail(load, jar, Throwables.message(e));
        break;
      }
    }
    completeIfLoaded(load);
    dropUnused();
    request();
    return Behaviors.same();
  }

  private void completeIfLoaded(Load load) {
    if (load.jars().stream().anyMatch(jar -> downloads.containsKey(jar.sha256()))) {
      return;
    }
    List<Path> files = new ArrayList<>();
    for (CodeJar jar : load.jars()) {
      try {
        Optional<Path> file = store().find(jar);
        if (file.isPresent() && load.user() instanceof WorldId) {
          store().pin(jar, file.get());
        }
        file.ifPresent(files::add);
      } catch (IOException e) {
        fail(load, jar, Throwables.message(e));
      }
    }
    if (files.size() == load.jars().size()) {
      load.files().complete(files);
    } else if (!load.files().isDone()) { // a jar was damaged or deleted
      load(load, Optional.empty());
    }
  }

  private void fail(Load load, CodeJar jar, String why) {
    users.remove(load.user(), load);
    String text = jar.name() + " can't be loaded on " + node + ": " + why;
    context.getLog().warn("{}", text);
    load.files().completeExceptionally(new IOException(text));
  }

  private Behavior<Command> onRelease(Release release) {
    users.remove(release.user());
    dropUnused();
    return Behaviors.same();
  }

  private void dropUnused() {
    Set<String> used = used();
    store.ifPresent(open -> close(() -> open.unpinExcept(used)));
    List.copyOf(downloads.values()).stream()
        .filter(download -> !used.contains(download.jar().sha256()))
        .forEach(this::remove);
  }

  private Set<String> used() {
    return users.values().stream()
        .flatMap(load -> load.jars().stream())
        .map(CodeJar::sha256)
        .collect(Collectors.toSet());
  }

  /** Requests chunks, in the order of the jars, until enough of them are in flight. */
  private void request() {
    long free = (long) PIECES_IN_FLIGHT * Piece.MAX_BYTES;
    for (Download download : downloads.values()) {
      free -= download.inFlight();
    }
    List<TypedSelection<CodeMessage>> others = free > 0 ? otherKeepers() : List.of();
    for (Download download : downloads.values()) {
      while (free > 0 && !download.isRequested()) {
        download.request(others, pieces);
        free -= Piece.MAX_BYTES;
      }
    }
    if (!downloads.isEmpty() && !timers.isTimerActive(CheckProgress.class)) {
      Duration interval = settings.transferTimeout().dividedBy(Download.ATTEMPTS);
      timers.startTimerWithFixedDelay(CheckProgress.class, new CheckProgress(), interval);
    }
  }

  private List<TypedSelection<CodeMessage>> otherKeepers() {
    String self = TypedSelection.pathOf(context.getSystem(), context.getSelf());
    return keepers.get().stream()
        .filter(path -> !path.equals(self))
        .map(path -> new TypedSelection<CodeMessage>(context.getSystem(), path))
        .toList();
  }

  /**
   * Writes the next chunk of a download. Ignores chunks that are out of order, which are requested
   * again.
   */
  private Behavior<Command> onPiece(Piece piece) {
    Download download = downloads.get(piece.jar().sha256());
    if (download == null || piece.offset() != download.received()) {
      return Behaviors.same();
    }
    if (piece.problem().isPresent()) {
      download.refused(piece.problem().get(), otherKeepers().size());
    } else {
      try {
        if (download.append(piece.bytes(), store(), this::used)) {
          remove(download);
          usersOf(download).forEach(this::completeIfLoaded);
        }
      } catch (IOException e) {
        fail(download, Throwables.message(e));
      }
    }
    request();
    return Behaviors.same();
  }

  private List<Load> usersOf(Download download) {
    return users.values().stream()
        .filter(load -> load.jars().stream().anyMatch(download::isOf))
        .toList();
  }

  private void fail(Download download, String why) {
    remove(download);
    usersOf(download).forEach(load -> fail(load, download.jar(), why));
    dropUnused();
  }

  private void remove(Download download) {
    downloads.remove(download.jar().sha256());
    close(download::close);
    if (downloads.isEmpty()) {
      timers.cancel(CheckProgress.class);
    }
  }

  private void close(AutoCloseable files) {
    try {
      files.close();
    } catch (Exception e) {
      context.getLog().warn("failed to close a file in the code cache: {}", e.toString());
    }
  }

  /** Requests missing chunks again, and fails downloads that make no progress. */
  private Behavior<Command> onCheckProgress() {
    List<TypedSelection<CodeMessage>> others = otherKeepers();
    for (Download download : List.copyOf(downloads.values())) {
      download
          .check(others)
          .ifPresent(problem ->
              fail(
                  download,
                  "no progress for %s ms; %s"
                      .formatted(settings.transferTimeout().toMillis(), problem)));
    }
    users.values().stream()
        .filter(load -> !load.files().isDone())
        .forEach(load -> load.progress().accept(progress(load)));
    request();
    return Behaviors.same();
  }

  private String progress(Load load) {
    long all = load.jars().stream().mapToLong(CodeJar::bytes).sum();
    long missing =
        load.jars().stream()
            .map(jar -> downloads.get(jar.sha256()))
            .filter(download -> download != null)
            .mapToLong(download -> download.jar().bytes() - download.received())
            .sum();
    return "is loading its code on %s: %s of %s MB"
        .formatted(node, (all - missing) / MEGABYTE, all / MEGABYTE);
  }

  private Behavior<Command> onPostStop() {
    downloads.values().forEach(download -> close(download::close));
    store.ifPresent(this::close);
    return Behaviors.same();
  }
}
