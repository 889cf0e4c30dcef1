package io.rankmesh.internal.store;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import io.rankmesh.MeshException;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.time.Timers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.util.Try;

/**
 * Stores the replicated data of a control plane node on its disk.
 *
 * <p>While the disk can't be written, this node confirms no write. It writes the missing values
 * when the disk works again.
 */
final class DiskStore {
  private static final Logger LOG = LoggerFactory.getLogger(DiskStore.class);

  private final ActorRef<Command> self;
  private final Timers<Command> timers;
  private final StoreDirectory directory;
  private final Duration retryInterval;
  private final List<Runnable> waiting = new ArrayList<>();
  private Optional<String> failure = Optional.empty();

  sealed interface Command {}

  /** Replaces a value. If the disk fails, {@code whenWritten} is never run. */
  record Store(String name, byte[] value, Runnable whenWritten) implements Command {}

  /** Writes everything that has changed. Writes that arrive together share one of these. */
  private record Flush() implements Command {}

  private DiskStore(
      ActorRef<Command> self,
      Timers<Command> timers,
      StoreDirectory directory,
      Duration retryInterval) {
    this.self = self;
    this.timers = timers;
    this.directory = directory;
    this.retryInterval = retryInterval;
  }

  static Behavior<Command> create(StoreDirectory directory, Duration retryInterval) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers ->
                    new DiskStore(context.getSelf(), timers, directory, retryInterval).running()));
  }

  /**
   * Opens a directory until the ActorSystem terminates. Blocks until all files are read.
   *
   * @throws MeshException if the directory or one of its files can't be used
   */
  static StoreDirectory open(ActorSystem<?> system, Path path) {
    StoreDirectory directory =
        StoreDirectory.open(
            path.toAbsolutePath(), StoredData.names(), MeshVersion.of(system.settings().config()));
    system.classicSystem().registerOnTermination(directory::close);
    return directory;
  }

  /**
   * Returns the values with which the node starts.
   *
   * @throws MeshException if one of them can't be read
   */
  static Map<String, StoredData> load(ActorSystem<?> system, StoreDirectory directory) {
    Serialization serialization = SerializationExtension.get(system);
    Map<String, StoredData> loaded = new HashMap<>();
    directory
        .values()
        .forEach(
            (name, bytes) ->
                loaded.put(name, read(serialization, directory.path().resolve(name), bytes)));
    if (loaded.get(LeadershipTerm.NAME.id()) instanceof LeadershipTerm term && term.ended()) {
      loaded.putAll(restart(term, directory, serialization));
    }
    return loaded;
  }

  private static StoredData read(Serialization serialization, Path file, byte[] bytes) {
    Class<? extends StoredData> type = StoredData.type(file.getFileName().toString());
    Try<? extends StoredData> read = serialization.deserialize(bytes, type);
    if (read.isFailure()) {
      String reason =
          String.valueOf(read.failed().get().getMessage()).lines().findFirst().orElse("");
      throw StoreDirectory.refusal(
          file, "this version can't read the file: " + reason, "start the version that wrote it");
    }
    return read.get();
  }

  /**
   * Replaces the values of a system that was stopped with those of a new system without worlds. The
   * term is written last. The replacement is therefore repeated after a crash.
   */
  private static Map<String, StoredData> restart(
      LeadershipTerm ended, StoreDirectory directory, Serialization serialization) {
    LeadershipTerm next = ended.ofNextSystem(UUID.randomUUID().toString());
    Map<String, StoredData> fresh = new LinkedHashMap<>();
    Bucket.NAMES.forEach(name -> fresh.put(name.id(), new Bucket(next.epoch(), 0, List.of())));
    fresh.put(LeadershipTerm.NAME.id(), next);
    fresh.forEach((name, value) -> directory.put(name, serialization.serialize(value).get()));
    try {
      directory.flush();
    } catch (IOException e) {
      throw StoreDirectory.refusal(
          directory.path(),
          "can't be written: " + StoreDirectory.reason(e),
          "make it writable, or use another directory");
    }
    return fresh;
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Store.class, this::onStore)
        .onMessage(Flush.class, flush -> onFlush())
        .build();
  }

  private Behavior<Command> onStore(Store store) {
    if (waiting.isEmpty()) {
      self.tell(new Flush());
    }
    directory.put(store.name(), store.value());
    waiting.add(store.whenWritten());
    return Behaviors.same();
  }

  private Behavior<Command> onFlush() {
    try {
      directory.flush();
      failure.ifPresent(before -> LOG.info("store {}: is writable again", directory.path()));
      failure = Optional.empty();
      waiting.forEach(Runnable::run);
    } catch (IOException e) {
      onFailure(StoreDirectory.reason(e));
    }
    waiting.clear();
    return Behaviors.same();
  }

  private void onFailure(String reason) {
    if (!failure.equals(Optional.of(reason))) {
      LOG.error(
          "store {}: can't be written: {}; free or repair the disk. Until then, changes wait"
              + " unless the other control plane nodes are a majority",
          directory.path(),
          reason);
    }
    failure = Optional.of(reason);
    timers.startSingleTimer(new Flush(), retryInterval);
  }
}
