package io.rankmesh.internal.store;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.rankmesh.internal.controlplane.WorldStore;
import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.controlplane.WorldStore.Superseded;
import io.rankmesh.internal.controlplane.core.NewerRecords;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.store.RecordCollector.Found;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.system.WorldRequest.Recovery;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the records on the control plane's nodes, as {@link Replicas}. Hosts keep copies, from
 * which a takeover restores what these nodes have lost.
 *
 * <p>A takeover first writes its epoch to a majority and then reads. A save first writes to a
 * majority and then checks for a newer epoch. The two majorities overlap, so either the save fails
 * or the takeover has read its records.
 */
public record DistributedWorldStore(
    Replicas replicas,
    ActorRef<RecordCopier.Command> copier,
    StoreSettings settings,
    InstantSource clock)
    implements WorldStore {
  private static final Logger LOG = LoggerFactory.getLogger(DistributedWorldStore.class);

  private static final Comparator<WorldRecord> BY_NAME =
      Comparator.comparing(record -> record.world().name());

  private static final int READS = Bucket.NAMES.size();

  /** An empty store depends on the hosts: the procs of a world whose copy it misses are stopped. */
  private static final int ATTEMPTS_WHEN_EMPTY = 10;

  /** If two nodes take over at the same time, both retry, and the later one wins. */
  @Override
  public CompletionStage<StoredState> takeOver() {
    return readTerm()
        .thenCompose(before -> readHosts(before).thenCompose(onHosts -> begin(before, onHosts)))
        .exceptionallyCompose(
            failure ->
                Throwables.unwrap(failure) instanceof Superseded
                    ? takeOver()
                    : CompletableFuture.failedStage(Throwables.unwrap(failure)));
  }

  /** Returns the hosts of respawning worlds, according to the records on this node. */
  public CompletionStage<List<String>> leaseHolders() {
    return Source.from(Bucket.NAMES)
        .mapAsync(READS, replicas::readHere)
        .mapConcat(bucket -> bucket.map(Bucket::worlds).orElse(List.of()))
        .collectType(WorldRecord.Created.class)
        .filter(world -> world.request().recovery() instanceof Recovery.Respawn)
        .mapConcat(WorldRecord.Created::hosts)
        .map(host -> host.host().node())
        .runWith(Sink.seq(), replicas.system());
  }

  private CompletionStage<Optional<LeadershipTerm>> readTerm() {
    return replicas.whenComplete().thenCompose(complete -> replicas.read(LeadershipTerm.NAME));
  }

  private CompletionStage<Found> readHosts(Optional<LeadershipTerm> before) {
    int attempts = before.isPresent() ? 1 : ATTEMPTS_WHEN_EMPTY;
    return RecordCollector.collect(replicas.system(), settings.replyTimeout(), attempts);
  }

  /**
   * A node that knows no term continues the run of the system whose procs are running, if there is
   * one.
   */
  private CompletionStage<StoredState> begin(Optional<LeadershipTerm> before, Found onHosts) {
    Set<String> running = onHosts.systems();
    if (before.isPresent() && !running.isEmpty() && !running.contains(before.get().executionId())) {
      return CompletableFuture.failedStage(
          new OtherSystem(place(), before.get().executionId(), String.join(", ", running)));
    }
    String me = UUID.randomUUID().toString();
    long nowMs = Math.max(clock.millis(), onHosts.newest().value() + 1);
    String execution = running.stream().sorted().findFirst().orElse(UUID.randomUUID().toString());
    LeadershipTerm mine = LeadershipTerm.after(before, nowMs, me, execution);
    return replicas
        .write(LeadershipTerm.NAME, mine, current -> current.merge(mine))
        .thenCompose(written -> replicas.read(LeadershipTerm.NAME))
        .thenCompose(
            now -> {
              LeadershipTerm newest = now.orElse(mine);
              return newest.isOwnedBy(me)
                  ? inherit(newest, onHosts.records())
                  : CompletableFuture.failedStage(new Superseded(mine.epoch(), newest.epoch()));
            });
  }

  private String place() {
    return settings.directory().map(Path::toString).orElse("in memory");
  }

  private CompletionStage<StoredState> inherit(LeadershipTerm mine, List<WorldRecord> onHosts) {
    Map<StoredData.Name<Bucket>, List<WorldRecord>> copies = byBucket(onHosts);
    return Source.from(Bucket.NAMES)
        .mapAsync(READS, name -> inherit(name, mine.epoch(), copies.getOrDefault(name, List.of())))
        .mapConcat(Bucket::worlds)
        .runWith(Sink.seq(), replicas.system())
        .thenCompose(
            worlds ->
                copy(worlds)
                    .thenApply(
                        copied ->
                            new StoredState(
                                mine.epoch(),
                                mine.executionId(),
                                worlds.stream().sorted(BY_NAME).toList())));
  }

  /**
   * The read copies the majority's state to this node. The write continues from there in the new
   * epoch, with the records that only hosts have.
   */
  private CompletionStage<Bucket> inherit(
      StoredData.Name<Bucket> name, Epoch epoch, List<WorldRecord> copies) {
    Instant forgotten = forgotten();
    return replicas
        .read(name)
        .thenCompose(
            read -> {
              List<WorldRecord> stored = read.map(Bucket::worlds).orElse(List.of());
              List<WorldRecord> newer = NewerRecords.of(copies, stored);
              newer.forEach(record -> logFromHosts(record, stored));
              return replicas.write(
                  name, Bucket.empty(), bucket -> bucket.with(epoch, newer, forgotten));
            })
        .thenCompose(written -> replicas.readHere(name))
        .thenApply(
            here -> {
              Bucket bucket = here.orElseThrow();
              if (!bucket.epoch().equals(epoch)) {
                throw new Superseded(epoch, bucket.epoch());
              }
              return bucket;
            });
  }

  private void logFromHosts(WorldRecord record, List<WorldRecord> stored) {
    boolean isOld = stored.stream().anyMatch(old -> old.world().equals(record.world()));
    LOG.warn(
        "{}: taken over from its hosts, because the store {} has {}",
        record.world(),
        place(),
        isOld ? "only an older record" : "no record of it");
  }

  /** Completes when the copies have been sent, so that they arrive before later commands. */
  private CompletionStage<Done> copy(List<WorldRecord> stored) {
    CompletableFuture<Done> sent = new CompletableFuture<>();
    copier.tell(new RecordCopier.Copy(stored, sent));
    return sent;
  }

  private static Map<StoredData.Name<Bucket>, List<WorldRecord>> byBucket(
      List<WorldRecord> records) {
    return records.stream().collect(Collectors.groupingBy(record -> Bucket.of(record.world())));
  }

  @Override
  public CompletionStage<Done> save(Epoch epoch, List<WorldRecord> worlds) {
    Instant forgotten = forgotten();
    List<CompletableFuture<Done>> writes = new ArrayList<>();
    byBucket(worlds)
        .forEach(
            (name, records) ->
                writes.add(
                    replicas
                        .write(
                            name, Bucket.empty(), bucket -> bucket.with(epoch, records, forgotten))
                        .toCompletableFuture()));
    return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
        .thenCompose(written -> replicas.read(LeadershipTerm.NAME))
        .thenCompose(
            term -> {
              if (term.isPresent() && term.get().epoch().compareTo(epoch) > 0) {
                throw new Superseded(epoch, term.get().epoch());
              }
              return copy(worlds);
            })
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(Throwables.unwrap(failure)));
  }

  /**
   * Notifies the other nodes of the control plane that the system has stopped. Completes when they
   * have stored that or the timeout has expired.
   */
  public CompletionStage<Done> end() {
    LeadershipTerm unknown = new LeadershipTerm(new Epoch(0), "", "", false);
    return replicas.writeToAll(LeadershipTerm.NAME, unknown, LeadershipTerm::stopped);
  }

  private Instant forgotten() {
    return clock.instant().minus(settings.endedKept());
  }
}
