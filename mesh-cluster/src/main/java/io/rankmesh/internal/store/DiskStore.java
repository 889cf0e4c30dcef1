package io.rankmesh.internal.store;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import io.rankmesh.MeshException;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.store.core.Acceptor;
import io.rankmesh.internal.time.Timers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.util.Try;

/**
 * Stores the replicated data of a control plane node on its disk.
 *
 * <p>While the disk can't be written, this node acknowledges no replicated write. It writes the
 * missing values when the disk works again.
 */
final class DiskStore {
  private static final String ID = "store-id";
  private static final String TERM = "mesh-term";
  private static final String BUCKET = "mesh-worlds-";

  static final List<String> BUCKETS =
      IntStream.range(0, Acceptor.BUCKETS).mapToObj(i -> BUCKET + i).toList();

  /** The names of all files that hold {@link StoredData}. */
  static final List<String> FILES = Stream.concat(BUCKETS.stream(), Stream.of(ID, TERM)).toList();

  private static final Logger LOG = LoggerFactory.getLogger(DiskStore.class);

  private final ActorRef<Command> self;
  private final Serialization serialization;
  private final Timers<Command> timers;
  private final StoreDirectory directory;
  private final Duration retryInterval;
  private final Map<String, StoredData> changed = new LinkedHashMap<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private Optional<String> failure = Optional.empty();

  sealed interface Command {}

  /** Queues a value for the next {@link Flush}, which replaces its file. */
  record Store(StoredData data) implements Command {}

  /**
   * Asks to run a task once the data of all earlier {@link Store} messages is on disk. The task is
   * dropped if that write fails.
   */
  record WhenWritten(Runnable task) implements Command {}

  /** Writes everything that has changed. Writes that arrive together share one flush. */
  private record Flush() implements Command {}

  private DiskStore(
      ActorContext<Command> context,
      Timers<Command> timers,
      StoreDirectory directory,
      Duration retryInterval) {
    this.self = context.getSelf();
    this.serialization = SerializationExtension.get(context.getSystem());
    this.timers = timers;
    this.directory = directory;
    this.retryInterval = retryInterval;
  }

  static Behavior<Command> create(StoreDirectory directory, Duration retryInterval) {
    return Behaviors.setup(context ->
        Timers.withTimers(
            timers -> new DiskStore(context, timers, directory, retryInterval).running()));
  }

  static String fileOf(StoredData data) {
    if (data instanceof Bucket bucket) {
      return BUCKET + bucket.index();
    }
    return data instanceof StoredData.Term ? TERM : ID;
  }

  /**
   * Opens and locks a store directory, and closes it when the ActorSystem terminates. Blocks until
   * all files are read.
   *
   * @throws MeshException if the directory or one of its files can't be used
   */
  static StoreDirectory open(ActorSystem<?> system, Path path) {
    StoreDirectory directory =
        StoreDirectory.open(
            path.toAbsolutePath(), FILES, MeshVersion.of(system.settings().config()));
    system.classicSystem().registerOnTermination(directory::close);
    return directory;
  }

  /**
   * Deserializes the files of a store directory.
   *
   * @throws MeshException if a file can't be read, or the files belong to different meshes
   */
  static List<StoredData> load(ActorSystem<?> system, Path directory, Map<String, byte[]> values) {
    Serialization serialization = SerializationExtension.get(system);
    List<StoredData> loaded = new ArrayList<>();
    values.forEach(
        (name, bytes) -> loaded.add(read(serialization, directory.resolve(name), bytes)));
    List<String> meshes = buckets(loaded).stream().map(Bucket::mesh).distinct().toList();
    if (meshes.size() > 1) {
      throw StoreDirectory.refusal(
          directory, "has files of the meshes " + meshes, "move the directory away");
    }
    return loaded;
  }

  static List<Bucket> buckets(List<StoredData> files) {
    return files.stream().filter(Bucket.class::isInstance).map(Bucket.class::cast).toList();
  }

  private static StoredData read(Serialization serialization, Path file, byte[] bytes) {
    Class<? extends StoredData> type =
        file.endsWith(ID)
            ? StoredData.StoreId.class
            : file.endsWith(TERM) ? StoredData.Term.class : Bucket.class;
    Try<? extends StoredData> read = serialization.deserialize(bytes, type);
    if (read.isSuccess()) {
      return read.get();
    }
    // The checksum was right, and no variant is ever removed, so an unknown one is a newer one.
    throw switch (read.failed().get()) {
      case InvalidTypeIdException e when e.getTypeId() != null -> newer(file, e.getTypeId());
      case InvalidFormatException e when e.getTargetType().isEnum() -> newer(file, e.getValue());
      case Throwable other -> StoreDirectory.unreadable(file, other);
    };
  }

  private static MeshException newer(Path file, Object variant) {
    return StoreDirectory.newer(
        file, "contains \"%s\", which this version does not know".formatted(variant));
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Store.class, this::onStore)
        .onMessage(WhenWritten.class, this::onWhenWritten)
        .onMessage(Flush.class, flush -> onFlush())
        .build();
  }

  private Behavior<Command> onStore(Store store) {
    changed.put(fileOf(store.data()), store.data());
    return Behaviors.same();
  }

  private Behavior<Command> onWhenWritten(WhenWritten request) {
    if (waiting.isEmpty()) {
      self.tell(new Flush());
    }
    waiting.add(request.task());
    return Behaviors.same();
  }

  /**
   * Writes the changed values to disk, and then runs the {@link WhenWritten} tasks. On an
   * exception, drops the tasks and retries the write later, because the node needs this actor to
   * acknowledge writes.
   */
  private Behavior<Command> onFlush() {
    try {
      changed.forEach((name, data) -> directory.put(name, serialization.serialize(data).get()));
      changed.clear();
      directory.flush();
      failure.ifPresent(before -> LOG.info("store {}: is writable again", directory.path()));
      failure = Optional.empty();
      waiting.forEach(Runnable::run);
    } catch (IOException e) {
      onFailure(StoreDirectory.reason(e));
    } catch (RuntimeException e) {
      onFailure(e.toString());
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
