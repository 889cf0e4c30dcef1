package io.rankmesh.internal.store;

import akka.actor.AbstractActorWithTimers;
import akka.actor.Props;
import akka.actor.typed.ActorSystem;
import akka.cluster.ddata.DurableStore;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import io.rankmesh.MeshException;
import io.rankmesh.internal.membership.MeshVersion;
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
import scala.jdk.javaapi.CollectionConverters;
import scala.util.Try;

/**
 * Stores the replicated data of a control plane node on its disk. A child of Akka's Replicator,
 * which does not confirm a write before this actor has replied.
 *
 * <p>While the disk can't be written, this node confirms no write. It writes the missing values
 * when the disk works again.
 */
final class DiskStore extends AbstractActorWithTimers {
  /** Akka's dispatcher for such stores, with a thread of its own. */
  private static final String DISPATCHER = "akka.cluster.distributed-data.durable.pinned-store";

  private static final Logger LOG = LoggerFactory.getLogger(DiskStore.class);

  private final StoreDirectory directory;
  private final Map<String, StoredData> loaded;
  private final Duration retryInterval;
  private final Serialization serialization;
  private final Map<String, StoredData> changed = new LinkedHashMap<>();
  private final List<DurableStore.StoreReply> waiting = new ArrayList<>();
  private Optional<String> failure = Optional.empty();

  /** Writes everything that has changed. Writes that arrive together share one of these. */
  private enum Flush {
    NOW
  }

  private DiskStore(
      StoreDirectory directory, Map<String, StoredData> loaded, Duration retryInterval) {
    this.directory = directory;
    this.loaded = loaded;
    this.retryInterval = retryInterval;
    this.serialization = SerializationExtension.get(getContext().getSystem());
  }

  /**
   * Reads the values in a directory, and returns the actor that stores their changes there. Blocks
   * until all files are read. The directory is released when the ActorSystem terminates.
   *
   * @throws MeshException if the directory or one of its files can't be used
   */
  static Props open(ActorSystem<?> system, Path path, Duration retryInterval) {
    StoreDirectory directory =
        StoreDirectory.open(
            path.toAbsolutePath(), StoredData.names(), MeshVersion.of(system.settings().config()));
    system.classicSystem().registerOnTermination(directory::close);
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
    return Props.create(DiskStore.class, () -> new DiskStore(directory, loaded, retryInterval))
        .withDispatcher(DISPATCHER);
  }

  private static StoredData read(Serialization serialization, Path file, byte[] bytes) {
    boolean isTerm = file.endsWith(LeadershipTerm.NAME.id());
    Class<? extends StoredData> type = isTerm ? LeadershipTerm.class : Bucket.class;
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

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(DurableStore.LoadAll$.MODULE$, load -> onLoad())
        .match(DurableStore.Store.class, this::onStore)
        .matchEquals(Flush.NOW, flush -> onFlush())
        .build();
  }

  private void onLoad() {
    Map<String, DurableStore.DurableDataEnvelope> all = new HashMap<>();
    loaded.forEach((name, value) -> all.put(name, new DurableStore.DurableDataEnvelope(value)));
    getSender()
        .tell(
            new DurableStore.LoadData(
                scala.collection.immutable.Map.from(CollectionConverters.asScala(all))),
            getSelf());
    getSender().tell(DurableStore.LoadAllCompleted$.MODULE$, getSelf());
  }

  private void onStore(DurableStore.Store store) {
    if (changed.isEmpty()) {
      getSelf().tell(Flush.NOW, getSelf());
    }
    changed.put(store.key(), (StoredData) store.data().data());
    if (store.reply().isDefined()) {
      waiting.add(store.reply().get());
    }
  }

  private void onFlush() {
    changed.forEach((name, value) -> directory.put(name, serialization.serialize(value).get()));
    changed.clear();
    try {
      directory.flush();
      failure.ifPresent(before -> LOG.info("store {}: is writable again", directory.path()));
      failure = Optional.empty();
    } catch (IOException e) {
      onFailure(StoreDirectory.reason(e));
    }
    for (DurableStore.StoreReply reply : waiting) {
      reply.replyTo().tell(failure.isEmpty() ? reply.successMsg() : reply.failureMsg(), getSelf());
    }
    waiting.clear();
  }

  private void onFailure(String reason) {
    if (!failure.equals(Optional.of(reason))) {
      LOG.error(
          "store {}: can't be written: {}; free or repair the disk. Until then, requests wait"
              + " unless the other control plane nodes are a majority",
          directory.path(),
          reason);
    }
    failure = Optional.of(reason);
    getTimers().startSingleTimer(Flush.NOW, Flush.NOW, retryInterval);
  }
}
