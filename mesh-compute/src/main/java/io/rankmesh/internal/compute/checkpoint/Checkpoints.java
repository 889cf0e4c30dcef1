package io.rankmesh.internal.compute.checkpoint;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.compute.checkpoint.CheckpointDirectory.Claim;
import io.rankmesh.internal.compute.checkpoint.CheckpointDirectory.Part;
import io.rankmesh.internal.compute.collective.Endpoint;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.collective.GroupCommunicator;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * Writes and restores a job's checkpoints on one rank. Each rank writes its own file, and the first
 * rank commits them.
 */
public final class Checkpoints {
  private static final int ROOT = 0;

  private final GroupCommunicator ranks;
  private final Endpoint endpoint;
  private final CheckpointDirectory directory;
  private final ProvenanceFile provenance;
  private final Driver driver;
  private final String staging;

  /** The number of the last committed checkpoint, or 0. */
  private long number;

  private Optional<Part> own;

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
   * What the first rank sends to each rank after claiming the directory: the staging directory, the
   * last checkpoint and that rank's file in it.
   */
  private record Start(String staging, long number, Optional<Part> part) {}

  private Checkpoints(
      GroupCommunicator ranks,
      Endpoint endpoint,
      CheckpointDirectory directory,
      ProvenanceFile provenance,
      Driver driver,
      Start start) {
    this.provenance = provenance;
    this.ranks = ranks;
    this.endpoint = endpoint;
    this.directory = directory;
    this.driver = driver;
    this.staging = start.staging();
    this.number = start.number();
    this.own = start.part();
  }

  /**
   * Takes over the checkpoint directory from earlier runs of the job, and finds the last
   * checkpoint. All ranks must call this together.
   */
  public static Checkpoints open(
      GroupCommunicator ranks, Endpoint endpoint, CheckpointLocation location, Driver driver) {
    CheckpointDirectory directory = new CheckpointDirectory(Path.of(location.path()));
    ProvenanceFile provenance = new ProvenanceFile(location);
    List<Start> starts = List.of();
    if (ranks.index() == ROOT) {
      location.create();
      provenance.check(false); // a job that is refused must not fence the one that is running
      Claim claim = directory.claim(ranks.size());
      provenance.check(claim.number() > 0);
      driver.known().ifPresent(known -> directory.requireLast(known, claim));
      starts = starts(claim, ranks.size());
    }
    Start start = ranks.scatter(starts, ROOT);
    directory.requireShared(start.staging());
    Checkpoints checkpoints =
        new Checkpoints(ranks, endpoint, directory, provenance, driver, start);
    if (ranks.index() == ROOT) {
      checkpoints.report(start.number());
    }
    ranks.synchronize("the check of the checkpoint directory");
    return checkpoints;
  }

  private void report(long checkpoint) {
    try {
      driver.report().apply(checkpoint).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      endpoint.fail(Fault.of(endpoint.proc(), "was interrupted while it reported a checkpoint"));
    }
  }

  private static List<Start> starts(Claim claim, int size) {
    return IntStream.range(0, size)
        .mapToObj(
            index ->
                new Start(
                    claim.staging(), claim.number(), claim.parts().map(parts -> parts.get(index))))
        .toList();
  }

  public <T> Optional<T> restore(Class<T> type) {
    return own.map(part -> directory.read(number, ranks.index(), part))
        .map(bytes -> deserialize(bytes, type));
  }

  private <T> T deserialize(byte[] bytes, Class<T> type) {
    try {
      return endpoint.codec().deserialize(bytes, type);
    } catch (IllegalArgumentException e) {
      throw new CheckpointException(
          "%s is intact, but can't be restored: %s. Use the program that wrote it, or another directory"
              .formatted(directory.file(number, ranks.index()), e.getMessage()),
          e);
    }
  }

  /**
   * Writes and commits a checkpoint together with the other ranks. A failed write also fails the
   * {@link Endpoint}, so that the other ranks stop waiting even if the user catches the exception.
   */
  public void write(Object state) {
    byte[] bytes = endpoint.codec().serialize(state);
    try {
      own = Optional.of(commit(number + 1, bytes));
      number++;
    } catch (CheckpointException e) {
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      throw e;
    }
  }

  private Part commit(long next, byte[] bytes) {
    if (ranks.index() == ROOT) {
      directory.begin(staging, next);
    }
    ranks.synchronize("checkpoint()");
    Part part = directory.write(staging, next, ranks.index(), bytes);
    List<Part> parts = ranks.gather(part, ROOT);
    if (ranks.index() == ROOT) {
      if (next == 1) {
        provenance.create();
      }
      directory.commit(staging, next, parts);
      driver.onCommitted().accept(directory.directory(next));
      report(next);
    }
    ranks.synchronize("the commit of checkpoint()");
    return part;
  }

  /**
   * Removes the staging directory after the job's function has returned. Keeps it after a fault,
   * because other ranks may still be writing.
   */
  public void close() {
    if (ranks.index() == ROOT && endpoint.fault().isEmpty()) {
      directory.release(staging);
    }
  }
}
