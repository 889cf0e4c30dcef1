package io.rankmesh.internal.compute.checkpoint;

import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.CheckpointOption;
import io.rankmesh.compute.FileSaver;
import io.rankmesh.internal.compute.checkpoint.Manifest.Entry;
import io.rankmesh.internal.compute.collective.Endpoint;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.collective.Group;
import io.rankmesh.internal.compute.collective.GroupCommunicator;
import io.rankmesh.topology.RankSet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Writes and restores a job's checkpoints on one rank, in one attempt. Each rank writes its own
 * files, and the first rank commits them. Create it on the thread of the job's function.
 */
public final class Checkpointer {
  private static final int ROOT = 0;

  private final GroupCommunicator ranks;
  private final String worldRanks;
  private final Endpoint endpoint;
  private final CheckpointLocation location;
  private final CheckpointDirectory directory;
  private final ProvenanceFile provenance;
  private final Driver driver;
  private final StagingArea staging;

  /** The checkpoints that have been read, by number. They own the function's copies of files. */
  private final Map<Long, StoredCheckpoint> opened = new ConcurrentHashMap<>();

  private long resumed; // the number of the checkpoint from which this attempt has started
  private boolean hasClaimed;
  private boolean hasCommitted;

  /** The number of the last committed checkpoint, or 0. */
  private volatile long number;

  /**
   * The first rank's connection to the driver of the job.
   *
   * @param known the number of the last checkpoint that an earlier attempt has reported
   * @param report sends a checkpoint number to the driver, and returns a latch that opens when the
   *     driver confirms it
   * @param onCommitted gets the directory of each checkpoint after its commit
   */
  public record Driver(
      Optional<Long> known, LongFunction<CountDownLatch> report, Consumer<Path> onCommitted) {}

  /**
   * @param run the id of the job, from {@link Claim#newRun}
   */
  public Checkpointer(
      Endpoint endpoint,
      Group group,
      CheckpointLocation location,
      String run,
      int attempt,
      Driver driver) {
    this.ranks = new GroupCommunicator(endpoint, group, Optional.of(Thread.currentThread()));
    this.worldRanks = RankSet.of(group.members().baseRanks()).toString();
    this.endpoint = endpoint;
    this.location = location;
    this.directory = location.directory();
    this.provenance = new ProvenanceFile(location);
    this.driver = driver;
    this.staging = new StagingArea(new Claim(directory, run), attempt);
  }

  /**
   * Takes the checkpoint directory over from earlier runs and attempts, finds the last checkpoint
   * and checks its files. All ranks must call this together.
   */
  public void open() {
    number = ranks.broadcast(isRoot() ? takeOver() : 0L, ROOT);
    resumed = number;
    hasClaimed = true;
    if (isRoot()) {
      report(number);
    }
    requireClaim();
    stored().ifPresent(last -> last.verifyFiles(ranks.index(), ranks.size()));
    ranks.synchronize("the check of the checkpoint directory");
  }

  private boolean isRoot() {
    return ranks.index() == ROOT;
  }

  /**
   * Begins this attempt, and returns the number of the last checkpoint. The first report to the
   * driver follows at once, and tells later attempts that the job has claimed the directory.
   */
  private long takeOver() {
    Claim claim = staging.claim();
    if (driver.known().isEmpty()) {
      location.create();
      claim.take(this::checkLast);
    }
    claim.beginAttempt(staging.attempt());
    long last = directory.openLast(this::stored).map(Checkpoint::number).orElse(0L);
    if (last < driver.known().orElse(0L)) {
      throw new CheckpointException(
          "the job has reached checkpoint %s, which is no longer in %s; let nothing else change that directory"
              .formatted(driver.known().orElseThrow(), directory.root()));
    }
    return last;
  }

  /**
   * Throws if another run has taken over the checkpoint directory. That is then the likely cause of
   * any other failure, because the new run deletes checkpoints that this job reads.
   */
  public void requireClaim() {
    if (hasClaimed) {
      staging.claim().requireHeld();
    }
  }

  /** Checks that this job may resume from the newest checkpoint. */
  private void checkLast() {
    Optional<StoredCheckpoint> last = directory.openLast(this::stored);
    if (last.isPresent() && !location.options().contains(CheckpointOption.ALLOW_OTHER_SHAPE)) {
      Manifest written = last.get().manifest();
      if (!written.shape().equals(ranks.shape()) || !written.ranks().equals(worldRanks)) {
        throw new CheckpointException(
            "%s was written in the shape %s on the ranks %s, but this job has the shape %s on the ranks %s; use the same, or another directory. If this job can redistribute the state, pass CheckpointOption.ALLOW_OTHER_SHAPE"
                .formatted(
                    last.get(), written.shape(), written.ranks(), ranks.shape(), worldRanks));
      }
    }
    provenance.check(last.isPresent());
  }

  private void report(long checkpoint) {
    try {
      driver.report().apply(checkpoint).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      endpoint.fail(Fault.of(endpoint.proc(), "was interrupted while it reported a checkpoint"));
    }
  }

  private StoredCheckpoint stored(long checkpoint) {
    return new StoredCheckpoint(directory.path(checkpoint), checkpoint, endpoint.codec());
  }

  private Optional<StoredCheckpoint> stored() {
    return Optional.of(number)
        .filter(last -> last > 0)
        .map(last -> opened.computeIfAbsent(last, this::stored));
  }

  public Optional<Checkpoint> last() {
    return stored().map(last -> last);
  }

  public <T> Optional<T> restore(Class<T> type) {
    Optional<StoredCheckpoint> last = stored();
    if (last.isPresent() && !last.get().shape().equals(ranks.shape())) {
      throw new CheckpointException(
          "%s was written in the shape %s, so it has no state for a rank of the shape %s; read the states of the old ranks from rank.lastCheckpoint()"
              .formatted(last.get(), last.get().shape(), ranks.shape()));
    }
    return last.map(checkpoint -> checkpoint.state(ranks.index(), type));
  }

  /**
   * Writes and commits a checkpoint together with the other ranks. A failed write also fails the
   * {@link Endpoint}, so that the other ranks stop waiting even if the user catches the exception.
   */
  public void write(Object state, Optional<FileSaver> files) {
    byte[] bytes = endpoint.codec().serialize(state);
    long next = number + 1;
    ranks.requireOwner();
    try {
      if (isRoot()) {
        staging.begin(next);
      }
      ranks.synchronize("checkpoint()");
      List<Entry> own = new ArrayList<>(List.of(staging.write(next, ranks.index(), bytes)));
      files.ifPresent(saver -> own.addAll(staging.save(next, ranks.index(), saver)));
      List<List<Entry>> all = ranks.gather(own, ROOT);
      if (isRoot()) {
        commit(new Manifest(next, ranks.shape(), worldRanks, staging.merge(next, all)));
      }
      ranks.synchronize("the commit of checkpoint()");
      number = next;
      forget(next - CheckpointDirectory.KEPT);
    } catch (RuntimeException | Error e) {
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      throw e;
    }
  }

  /**
   * Deletes the copies of an old checkpoint. Those that the function has resumed from stay, because
   * a library may go on working in them.
   */
  private void forget(long old) {
    if (old != resumed) {
      Optional.ofNullable(opened.remove(old)).ifPresent(StoredCheckpoint::deleteCopies);
    }
  }

  /** Deletes all copies of files. Call it when the job's function has ended, in any way. */
  public void deleteCopies() {
    opened.values().forEach(StoredCheckpoint::deleteCopies);
  }

  private void commit(Manifest manifest) {
    if (!hasCommitted) {
      provenance.record(staging.claim());
    }
    staging.commit(manifest);
    hasCommitted = true;
    driver.onCommitted().accept(directory.path(manifest.number()));
    report(manifest.number());
  }

  /**
   * Removes the staging area after the job's function has returned. It stays after a failure,
   * because other ranks may still be writing.
   */
  public void onReturned() {
    if (isRoot() && endpoint.fault().isEmpty()) {
      staging.remove();
    }
  }
}
