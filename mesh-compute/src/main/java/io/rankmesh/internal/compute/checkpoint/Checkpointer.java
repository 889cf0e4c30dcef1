package io.rankmesh.internal.compute.checkpoint;

import static java.util.Objects.requireNonNull;

import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.Checkpoint.FileSaver;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.Compute.CheckpointOption;
import io.rankmesh.internal.compute.checkpoint.Manifest.Entry;
import io.rankmesh.internal.compute.collective.Endpoint;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.collective.Group;
import io.rankmesh.internal.compute.collective.GroupCommunicator;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.topology.RankSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and restores a job's checkpoints on one rank, in one attempt. Each rank writes its own
 * files, and the first rank commits them. Create it on the thread of the job's function.
 */
public final class Checkpointer {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
  private static final int ROOT = 0;

  private final GroupCommunicator ranks;
  private final String worldRanks;
  private final Endpoint endpoint;
  private final CheckpointLocation location;
  private final CheckpointDirectory directory;
  private final ProvenanceFile provenance;
  private final Driver driver;
  private final AtomicReference<PrivateDirectory.Lock> lock = new AtomicReference<>();
  private @Nullable StagingArea staging; // null until opened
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

  /** What the first rank tells the others after it has claimed the directory. */
  private record Start(String staging, long number) {}

  public Checkpointer(Endpoint endpoint, Group group, CheckpointLocation location, Driver driver) {
    this.ranks = new GroupCommunicator(endpoint, group, Optional.of(Thread.currentThread()));
    this.worldRanks = RankSet.of(group.members().baseRanks()).toString();
    this.endpoint = endpoint;
    this.location = location;
    this.directory = new CheckpointDirectory(Path.of(location.path()));
    this.provenance = new ProvenanceFile(location);
    this.driver = driver;
  }

  /**
   * Takes over the checkpoint directory from earlier runs of the job, finds the last checkpoint and
   * checks its files. All ranks must call this together.
   */
  public void open() {
    Start start = ranks.broadcast(isRoot() ? takeOver() : new Start("", 0), ROOT);
    staging = new StagingArea(directory, start.staging());
    staging.requireShared();
    number = start.number();
    stored().ifPresent(last -> last.verifyFiles(ranks.index(), ranks.size()));
    if (isRoot()) {
      report(number);
    }
    ranks.synchronize("the check of the checkpoint directory");
  }

  private boolean isRoot() {
    return ranks.index() == ROOT;
  }

  /**
   * Claims the directory. Checks it before, so that a job that is refused does not fence the one
   * that is running, and again afterwards, when no other job can commit.
   */
  private Start takeOver() {
    location.create();
    checkLast();
    ProvenanceFile ofAttempt =
        provenance.with("the shape or slice", ranks.shape() + " " + worldRanks);
    if (driver.known().isEmpty()) { // a job that resumes was there first
      ofAttempt.requireNoOtherJob();
    }
    StagingArea claimed = directory.claim();
    ofAttempt.recordAttempt(claimed.path());
    CheckpointDirectory.lock(claimed.path()).ifPresent(lock::set);
    endpoint.whenClosed().thenRun(this::unlock); // the function may never end
    long last = checkLast();
    driver.known().ifPresent(known -> directory.requireLast(known, last));
    return new Start(claimed.name(), last);
  }

  /** Checks that this job may resume from the newest checkpoint. Returns its number, or 0. */
  private long checkLast() {
    Optional<StoredCheckpoint> last = directory.openLast(this::stored);
    if (last.isPresent() && !location.options().contains(CheckpointOption.ALLOW_OTHER_SHAPE)) {
      Manifest written = last.get().manifest();
      if (!written.shape().equals(ranks.shape()) || !written.ranks().equals(worldRanks)) {
        throw new CheckpointException(
            "%s was written in the shape %s on the ranks %s, but this job has the shape %s on the ranks %s; use the same, or another directory. If the other job has ended, and this one can redistribute the state, pass Compute.CheckpointOption.ALLOW_OTHER_SHAPE"
                .formatted(
                    last.get(), written.shape(), written.ranks(), ranks.shape(), worldRanks));
      }
    }
    provenance.check(last.isPresent());
    return last.map(Checkpoint::number).orElse(0L);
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
    return Optional.of(number).filter(last -> last > 0).map(this::stored);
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
    StagingArea area = requireNonNull(staging);
    long next = number + 1;
    ranks.requireOwner();
    try {
      if (isRoot()) {
        area.begin(next);
      }
      ranks.synchronize("checkpoint()");
      List<Entry> own = new ArrayList<>(List.of(area.write(next, ranks.index(), bytes)));
      files.ifPresent(saver -> own.addAll(area.save(next, ranks.index(), saver)));
      List<List<Entry>> all = ranks.gather(own, ROOT);
      if (isRoot()) {
        commit(area, new Manifest(next, ranks.shape(), worldRanks, area.merge(next, all)));
      }
      ranks.synchronize("the commit of checkpoint()");
      number = next;
    } catch (RuntimeException | Error e) {
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      throw e;
    }
  }

  private void commit(StagingArea area, Manifest manifest) {
    if (!hasCommitted) {
      provenance.record(area.path());
    }
    area.commit(manifest);
    hasCommitted = true;
    driver.onCommitted().accept(directory.path(manifest.number()));
    report(manifest.number());
  }

  /**
   * Ends the use of the directory. Keeps the staging area after a failure, because other ranks may
   * still be writing.
   *
   * @param hasReturned whether the job's function has returned
   */
  public void close(boolean hasReturned) {
    unlock();
    if (isRoot() && hasReturned && endpoint.fault().isEmpty()) {
      requireNonNull(staging).remove();
    }
  }

  private void unlock() {
    PrivateDirectory.Lock held = lock.getAndSet(null);
    try {
      if (held != null) {
        held.close();
      }
    } catch (IOException e) {
      LOG.warn("cannot unlock {}: {}", location.path(), e.toString());
    }
  }
}
