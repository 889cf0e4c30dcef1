package io.rankmesh.compute;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.compute.CheckpointDirectory.Claim;
import io.rankmesh.compute.CheckpointDirectory.Part;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * One rank's part in the checkpoints of one attempt of a job. Each rank writes its own file, and
 * the first rank commits them.
 */
final class Checkpoints {
  private static final int ROOT = 0;

  private final Communicator ranks;
  private final Endpoint endpoint;
  private final CheckpointDirectory directory;
  private final Consumer<Path> onCommitted;
  private final String staging;
  private long number; // of the last committed checkpoint, or 0
  private Optional<Part> own;

  /** What the first rank has found in the directory, for one rank. */
  private record Start(String staging, long number, Optional<Part> part)
      implements MeshSerializable {}

  private Checkpoints(
      Communicator ranks,
      Endpoint endpoint,
      CheckpointDirectory directory,
      Consumer<Path> onCommitted,
      Start start) {
    this.ranks = ranks;
    this.endpoint = endpoint;
    this.directory = directory;
    this.onCommitted = onCommitted;
    this.staging = start.staging();
    this.number = start.number();
    this.own = start.part();
  }

  /**
   * Takes over a directory. A collective.
   *
   * @param onCommitted gets the directory of each checkpoint after its commit, on the first rank
   */
  static Checkpoints open(
      Communicator ranks, Endpoint endpoint, Path path, Consumer<Path> onCommitted) {
    CheckpointDirectory directory = new CheckpointDirectory(path);
    ranks.synchronize("the start of the job"); // no rank is still in an earlier attempt
    List<Start> starts =
        ranks.index() == ROOT ? starts(directory.claim(ranks.size()), ranks.size()) : List.of();
    Start start = ranks.scatter(starts, ROOT);
    directory.requireShared(start.staging());
    ranks.synchronize("the check of the checkpoint directory");
    return new Checkpoints(ranks, endpoint, directory, onCommitted, start);
  }

  private static List<Start> starts(Claim claim, int size) {
    return IntStream.range(0, size)
        .mapToObj(
            index ->
                new Start(
                    claim.staging(), claim.number(), claim.parts().map(parts -> parts.get(index))))
        .toList();
  }

  <T> Optional<T> restore(Class<T> type) {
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

  /** A collective. The others can't complete it if this rank fails, even if that is caught. */
  void write(Object state) {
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
      directory.commit(staging, next, parts);
      onCommitted.accept(directory.directory(next));
    }
    ranks.synchronize("the commit of checkpoint()");
    return part;
  }

  /** Gives up the claim after the function has returned, unless other ranks may still write. */
  void close() {
    if (ranks.index() == ROOT && endpoint.fault().isEmpty()) {
      directory.release(staging);
    }
  }
}
